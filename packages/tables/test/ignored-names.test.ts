import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { fileOf, temporaryFolder } from "../../formats/test/files.js";
import { storesVariable } from "../../stores/src/places/object-place.js";
import type { ListOptions } from "../src/input/file-finder.js";
import { listInputFiles } from "../src/input/input-files.js";

const folder = temporaryFolder();
const names = [
  ...[
    "a.html",
    "__main__.html",
    ".draft.html",
    "_notes.txt",
    "_static/b.html",
    "_static/c.html",
    ".old/d.html",
  ].map((name) => `site/${name}`),
  ...[
    "part-0.csv",
    "_SUCCESS",
    ".part-0.csv.crc",
    "_temporary/0/x",
    "_committed_17",
    ".DS_Store",
    ".git/HEAD",
  ].map((name) => `marked/${name}`),
  ...Array.from({ length: 40 }, (_, n) => `scans/_${n + 10}.tif`),
  "scans/index.txt",
].sort();

/** Lists every key, like S3, or leaves out unwanted folders, like HDFS. */
const store = `export default { scheme: "named", open: (bucket) => ({
  find: async (key) => ${JSON.stringify(names)}.includes(key) ? { key, bytes: 1, version: "1", modifiedMs: 0 } : undefined,
  read: async () => new Uint8Array([120]),
  async *list(prefix, isWanted) {
    const isReached = (key) => bucket === "flat" ||
      [...key.matchAll(/\\//g)].every(({ index }) => index < prefix.length || isWanted(key.slice(0, index + 1)));
    yield ${JSON.stringify(names)}.filter((key) => key.startsWith(prefix) && isReached(key))
      .map((key) => ({ key, bytes: 1, version: "1", modifiedMs: 0 }));
  },
}) };`;

beforeAll(() => {
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    fileOf(folder, name, "x");
  }
  vi.stubEnv(storesVariable, fileOf(folder, "store.mjs", store));
});
afterAll(() => vi.unstubAllEnvs());

async function listed(root: string, inputs: readonly string[], options: ListOptions = {}) {
  const warnings: string[] = [];
  const warn = ({ text }: { text: string }): void => void warnings.push(text.replaceAll(`${root}/`, ""));
  const files = await listInputFiles(
    inputs.map((input) => `${root}/${input}`),
    { ...options, warn },
  );
  return { read: files.map(({ path }) => path.slice(root.length + 1)), warnings };
}

const naming = (start: string): unknown[] => [expect.stringContaining(`${start} not read`)];

describe.each([
  ["a disk", folder],
  ["a store without folders", "named://flat"],
  ["a store with folders", "named://tree"],
])("on %s", (_, root) => {
  test("the ignored files with the extension of the data get one warning", async () => {
    expect(await listed(root, ["site"])).toEqual({
      read: ["site/a.html"],
      warnings: naming("site/.draft.html, site/__main__.html are"),
    });
  });

  test("a glob warns only about the names that it would match", async () => {
    expect((await listed(root, ["site/*.html"])).warnings).toEqual(
      naming("site/.draft.html, site/__main__.html are"),
    );
    expect((await listed(root, ["site/**/[a-d].html"])).warnings).toEqual(
      naming("site/.old, site/_static are"),
    );
    expect(await listed(root, ["site/[^._]*"])).toEqual({ read: ["site/a.html"], warnings: [] });
  });

  test("markers cause no warning", async () => {
    for (const input of ["marked", "marked/*", "marked/**"])
      expect(await listed(root, [input])).toEqual({ read: ["marked/part-0.csv"], warnings: [] });
  });

  test("the advised input reads the files, and ends the warning", async () => {
    const { warnings } = await listed(root, ["scans"]);
    expect(warnings).toEqual(naming("scans/_10.tif, scans/_11.tif, scans/_12.tif and 37 more are"));
    const advised = await listed(root, ["scans", /such as "(.*)"$/.exec(warnings[0]!)![1]!]);
    expect([advised.read.length, advised.warnings]).toEqual([41, []]);
    const all = await listed(root, ["site", "site/**/_*", "site/.*"]);
    expect([all.read.length, all.warnings]).toEqual([7, []]);
  });

  test("a glob that matches only ignored names says so", async () => {
    await expect(listed(root, ["scans/*.tif"])).rejects.toThrow(/No file matches.*_10\.tif.*are ignored/);
  });

  test("the job's own output and names that are not chosen cause no warning", async () => {
    const options = {
      excludes: [`${root}/site/_static`],
      isChosen: (path: string) => !/\.old|draft|__main__/.test(path),
    };
    expect((await listed(root, ["site"], options)).warnings).toEqual([]);
  });
});

test("a glob warns about names behind a link", async () => {
  mkdirSync(join(folder, "links"));
  symlinkSync(join(folder, "site"), join(folder, "links", "live"));
  expect((await listed(folder, ["links/*/*.html"])).warnings).toEqual(
    naming("links/live/.draft.html, links/live/__main__.html are"),
  );
});
