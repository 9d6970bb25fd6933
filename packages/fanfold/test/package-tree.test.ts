import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { ArchiveBuilder, abiMark, ownPlatform, unpackArchive } from "@fanfold/worker";
import { afterEach, beforeEach, expect, it } from "vitest";
import { answerQuestion } from "../../worker/src/daemon/client-questions.js";
import { PackageTree } from "../src/submission/package-tree.js";
import { copyAddon } from "./native-addon.js";

let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-packages-"));
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

function install(path: string, manifest: object, files: Readonly<Record<string, string>>): string {
  const folder = join(dir, "project/node_modules", path);
  for (const [name, text] of Object.entries({ "package.json": JSON.stringify(manifest), ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function treeFor(platform: string): [PackageTree, ArchiveBuilder] {
  const archive = new ArchiveBuilder({ bytes: 0, files: 0 });
  return [new PackageTree(archive, { platforms: [platform], project: dir, dir }), archive];
}

it("gives each package the versions that it has here, also in a circle", async () => {
  const [needs, main] = [
    (...names: string[]) => ({ dependencies: Object.fromEntries(names.map((name) => [name, "*"])) }),
    (code: string) => ({ "index.js": `module.exports = ${code};` }),
  ];
  const top = install(
    "top",
    needs("@scope/middle", "leaf"),
    main('[require("leaf"), require("@scope/middle")]'),
  );
  install("leaf", {}, main("1"));
  install("@scope/middle", needs("leaf", "top"), main('require("leaf")'));
  install("@scope/middle/node_modules/leaf", {}, main("2"));
  const [tree, archive] = treeFor(ownPlatform());
  const path = await tree.add("top", top, false);
  const parts = await archive.pack();
  const fetch = (wanted: string): Promise<Uint8Array> =>
    parts.find(({ digest }) => digest === wanted)!.code();
  await unpackArchive({ parts: parts.map(({ digest }) => digest) }, join(dir, "worker"), { fetch });
  rmSync(join(dir, "project"), { recursive: true });
  expect(createRequire(import.meta.url)(join(dir, "worker", path!))).toEqual([1, 2]);
});

it("refuses an addon that was compiled here for another platform, unless it has a prebuilt one or is optional", async () => {
  const add = (folder: string, isOptional = false) =>
    treeFor("linux-riscv64-glibc")[0].add("addon", folder, isOptional);
  const compiled = install("compiled", { version: "1.2.3" }, { "build/Release/addon.node": "" });
  await expect(add(compiled)).rejects.toThrow(
    /addon 1\.2\.3 cannot be sent to workers on linux-riscv64-glibc: it has to be compiled/,
  );
  expect(await add(compiled, true)).toBeUndefined();
  expect(await add(install("prebuilt", {}, { "prebuilds/linux-riscv64/addon.node": "" }))).toBeDefined();
});

async function warningsFor(platform: string, folder: string): Promise<string> {
  const [tree] = treeFor(platform);
  expect(await tree.add("addon", folder, false)).toBeDefined();
  return tree.warnings.join("\n");
}

it("warns of an addon for another processor, although its package allows the system", async () => {
  const files = { "build/Release/addon.node": "" };
  const of = (manifest: object) => warningsFor("linux-riscv64-glibc", install("a", manifest, files));
  expect(await of({ os: ["linux", process.platform] })).toContain(
    "cannot be loaded by workers on linux-riscv64",
  );
  expect(await of({ os: ["linux"], cpu: ["riscv64"] })).toBe("");
});

it("warns of an addon for another version of Node, unless it uses Node-API or has a build for that version", async () => {
  const [own, other] = [process.versions.modules, "999"].map((abi) => ownPlatform() + abiMark + abi) as [
    string,
    string,
  ];
  for (const symbol of [`node_register_module_v${process.versions.modules}`, "node_module_register"]) {
    const folder = install(symbol, {}, { "build/Release/a.node": `\0${symbol}\0` });
    expect(await warningsFor(other, folder)).toContain("workers with another (ABI 999)");
    expect([await warningsFor(own, folder), await warningsFor(ownPlatform(), folder)]).toEqual(["", ""]);
    expect(
      await warningsFor(other, install(symbol, {}, { "node.abi999.node": "node_module_register" })),
    ).toBe("");
  }
  const portable = install("portable", {}, {});
  copyAddon(join(portable, "a.node"));
  expect(await warningsFor(other, portable)).toBe("");
});

it("learns a worker's platform with its ABI, unless it knows that one", async () => {
  const answerTo = async (...except: string[]): Promise<string | undefined> => {
    const question = { type: "findPackages", packages: [], state: "any", except };
    return (await answerQuestion({ question } as never, {} as never, {} as never)).bytes?.toString();
  };
  const full = ownPlatform() + abiMark + process.versions.modules;
  expect([await answerTo(abiMark), await answerTo(abiMark, full)]).toEqual([full, undefined]);
});
