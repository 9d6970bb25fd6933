import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

const built: string = fileURLToPath(new URL("../../packages/cli/dist/bundle", import.meta.url));
const executor: string = fileURLToPath(new URL("../../packages/worker/dist/bundle", import.meta.url));

describe("a built program", () => {
  let dir = "";
  beforeEach(() => {
    // Where its packages are found too.
    dir = mkdtempSync(join(dirname(built), "try-"));
    cpSync(built, dir, { recursive: true });
  });
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  const run = (): string => {
    const script = join(dir, "main.cjs");
    const ended = spawnSync(process.execPath, [script, "--version"], { encoding: "utf8", cwd: tmpdir() });
    return `${ended.stdout}${ended.stderr}`.trim();
  };
  const codeFile = (): string => join(dir, readdirSync(dir).find((name) => name.endsWith(".code"))!);

  it("has its compiled code beside it, for the Node that built it", () => {
    expect(codeFile()).toContain(`.cjs.${process.version}-${process.arch}.code`);
    expect(run()).toMatch(/^\d+\.\d+\.\d+$/);
  });

  it.each([
    [built, ".code", []],
    [executor, ".code", []],
    [executor, ".no-flush.code", ["--no-flush-bytecode"]],
  ])("has code that V8 takes: %s, %s", (programs, ending, flags) => {
    const file = readdirSync(programs).find((name) => name.endsWith(`${process.arch}${ending}`))!;
    const program = join(programs, file.slice(0, file.indexOf(".cjs") + 4));
    const load = `const { readFileSync } = require("node:fs");
      const source = require("node:module").wrap(readFileSync(process.argv[1], "latin1"));
      const options = { filename: process.argv[1], cachedData: readFileSync(process.argv[2]) };
      console.log(new (require("node:vm").Script)(source, options).cachedDataRejected);`;
    const args = [...flags, "--eval", load, program, join(programs, file)];
    expect(spawnSync(process.execPath, args, { encoding: "utf8" }).stdout).toBe("false\n");
  });

  it("keeps the code of all recorded jobs, which is more than that of the one job recorded for a daemon", () => {
    const bytesOf = (ending: string): number =>
      statSync(join(executor, readdirSync(executor).find((name) => name.endsWith(ending))!)).size;
    expect(bytesOf(`${process.arch}.code`)).toBeGreaterThan(bytesOf(".no-flush.code"));
  });

  it("runs without the code, and with code that is none", () => {
    const file = codeFile();
    writeFileSync(file, "not what V8 has made");
    expect(run()).toMatch(/^\d+\.\d+\.\d+$/);
    rmSync(file);
    expect(run()).toMatch(/^\d+\.\d+\.\d+$/);
  });
});
