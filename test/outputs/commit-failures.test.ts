/** A commit that fails has the same effects, and the same error, however the job runs. */
import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { from, saveAll } from "fanfold";
import { describe, expect, it } from "vitest";
import { type EngineCommand, ownWorkers, standIn } from "../engines/engine-runs.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { itEach } from "../tags.js";

/** Each sink leaves a file for its commit. The second one runs `fault` before each step. */
const sinksWith = (dir: string, fault: string) => `import * as fs from "node:fs";
const dir = ${JSON.stringify(dir)};
const sink = (name, before) => Object.fromEntries(["prepare", "commit", "abort"].map((step) => [step, () => {
  before(step);
  if (step === "commit") fs.writeFileSync(dir + "/committed/" + name, "");
}]));
export const first = sink("first", () => {});
export const second = sink("second", (step) => { ${fault} });`;

const job = `import { from, jsonLines } from "fanfold";
import { first, second } from "./sinks.mjs";
const rows = from("in.jsonl", jsonLines());
export default { rows, first: rows.write(first), second: rows.write(second) };`;

async function byCommand(dir: string, { args, env }: EngineCommand) {
  const line = ["run", "job.ts", "--out", "out", "--json", "--quiet", ...args];
  return JSON.parse((await fanfold(line, { cwd: dir, env: { ...env } })).stdout).error ?? undefined;
}

/** Each returns the error of the run. */
const drivers = {
  job: (dir: string) => byCommand(dir, ownWorkers),
  hadoop: (dir: string) => byCommand(dir, standIn()),
  async script(dir: string) {
    const { first, second } = await import(pathToFileURL(join(dir, "sinks.mjs")).href);
    const rows = from(join(dir, "in.jsonl"));
    const outputs = { rows, first: rows.write(first), second: rows.write(second) };
    return await saveAll(join(dir, "out"), outputs).then(
      () => undefined,
      (error) => error,
    );
  },
};

itEach(
  [
    {
      when: "a sink refuses to prepare",
      fault: 'if (step === "prepare") throw new Error("full")',
      committed: [],
      message: /^prepare of sink "second" threw Error: full/,
    },
    {
      when: "a commit fails once",
      fault:
        'if (step === "commit" && fs.mkdirSync(dir + "/tried", { recursive: true })) throw new Error("busy")',
      committed: ["first", "second"],
    },
    {
      when: "a commit keeps failing",
      fault: 'if (step === "commit") throw new Error("gone")',
      committed: ["first"],
      message: /second could not be published in 8 tries: .*gone; published: first/,
    },
    {
      when: "the folder is taken after the sinks have committed",
      fault: 'if (step === "commit") fs.cpSync(dir + "/in.jsonl", dir + "/out/theirs")',
      committed: ["first", "second"],
      message: /out could not be published.*; published: first, second/s,
      isBreadth: true,
    },
  ],
  ({ isBreadth }) => isBreadth === true,
)("$when", async ({ fault, committed, message }) => {
  const runs = Object.entries(drivers).map(async ([driver, run]) => {
    const dir = tempFolder();
    mkdirSync(join(dir, "committed"));
    const files = { "in.jsonl": '{"n":1}\n', "job.ts": job, "sinks.mjs": sinksWith(dir, fault) };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
    const error = await run(dir);
    expect(error?.message, driver).toEqual(message && expect.stringMatching(message));
    expect(readdirSync(join(dir, "committed")).sort(), driver).toEqual(committed);
    expect(existsSync(join(dir, "out", "_SUCCESS")), driver).toBe(message === undefined);
    if (message) expect(error.details?.isPartlyPublished === true, driver).toBe(committed.length > 0);
  });
  await Promise.all(runs);
});

describe("single files", () => {
  it("are named if a later one cannot be published", async () => {
    const dir = tempFolder();
    const [a, b] = [join(dir, "a.csv"), join(dir, "b.csv")];
    const rows = from([1]).map((n) => {
      writeFileSync(b, "theirs");
      return { n };
    });
    await expect(saveAll({ [a]: rows, [b]: rows })).rejects.toThrow(`already published: ${a}`);
  });

  it("are left out if a glob or a folder would read them again, but not if they are named", async () => {
    const dir = tempFolder();
    const total = join(dir, "weeks", "total.jsonl");
    await from([{ n: 1 }]).save(join(dir, "weeks", "1.jsonl"));
    symlinkSync("weeks", join(dir, "link"));
    for (const input of ["weeks/*.jsonl", "weeks/*.jsonl", "link", "weeks/total.jsonl"])
      expect(await from(join(dir, input)).save(total, { force: true }), input).toMatchObject({
        rows: 1,
        warnings: [],
      });
  });
});
