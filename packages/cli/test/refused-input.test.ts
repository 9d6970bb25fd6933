/** Command lines and settings files that the caller cannot have meant. */
import {
  chmodSync,
  chownSync,
  lchownSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command } from "commander";
import { describe, expect, it, onTestFinished } from "vitest";
import { createProgram } from "../src/program.js";
import { findProjectFile } from "../src/settings/setting-files.js";

function commandsOf(command: Command): Command[] {
  return [command.configureOutput({ writeErr: () => undefined }), ...command.commands.flatMap(commandsOf)];
}

describe("an option with a value", () => {
  it("takes no next word that begins with --, in any command", () => {
    for (const command of commandsOf(createProgram()))
      for (const { required, long, short } of command.options)
        for (const word of required ? [long!, short ?? long!] : [])
          expect(() => command.parseOptions([word, "--set=key=hunter2"])).toThrow(
            `${word} needs a value, but is followed by --set. If the value begins with --, write ${long}=VALUE`,
          );
  });

  it("takes such a value after =, takes one with a single dash, and leaves the words after -- alone", () => {
    const run = createProgram("run").commands[0]!;
    const line = "job.ts --once=--late --out - --force --quiet -- --once --json";
    expect(run.parseOptions(line.split(" ")).operands).toEqual(["job.ts", "--once", "--json"]);
    expect(run.opts()).toMatchObject({ once: "--late", out: "-", force: true, quiet: true });
  });
});

describe.skipIf(process.geteuid?.() !== 0)("a settings file in a parent folder", () => {
  const [root, ann, ben] = [0, 4001, 4002];

  function placed(owner: number, folderOwner: number, mode: number): { path: string; below: string } {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-settings-"));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const [path, below] = [join(dir, "fanfold.config.json"), join(dir, "below")];
    mkdirSync(below);
    writeFileSync(path, "{}");
    chownSync(path, owner, owner);
    chownSync(dir, folderOwner, folderOwner);
    chmodSync(dir, mode);
    return { path, below };
  }

  it.each([
    ["that all can write to", ann, root, 0o1777],
    ["of its owner that all can write to", ann, ann, 0o777],
    ["that a group shares", ann, ben, 0o2775],
  ])("is refused if it is another user's, in a folder %s", (_, owner, folderOwner, mode) => {
    const { path, below } = placed(owner, folderOwner, mode);
    expect(() => findProjectFile(below)).toThrow(`${path} belongs to another user`);
    writeFileSync(join(below, "fanfold.config.json"), "{}");
    expect(findProjectFile(below)).toBe(join(below, "fanfold.config.json"));
  });

  it("is refused if it is another user's link to one's own file", () => {
    const { path, below } = placed(root, root, 0o1777);
    const link = path.replace(/json$/, "ts");
    symlinkSync(path, link);
    lchownSync(link, ann, ann);
    expect(() => findProjectFile(below)).toThrow("belongs to another user");
  });

  it.each([
    ["one's own, in a folder that all can write to", root, root, 0o1777],
    ["in another user's project, as in a container", ann, ann, 0o755],
    ["in a project that was made under a umask of 002", ann, ann, 0o775],
  ])("is used if it is %s", (_, owner, folderOwner, mode) => {
    const { path, below } = placed(owner, folderOwner, mode);
    expect(findProjectFile(below)).toBe(path);
  });
});
