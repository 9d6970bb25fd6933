/** Jobs that depend on how their files are split, how often they are tried, and what an empty output leaves. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

/** Returns the paths of a job file and its input, and of a folder for the output. */
function filesOf(definition: string, text: string): { job: string; input: string; out: string } {
  const dir = tempFolder();
  const [job, input] = [join(dir, "job.ts"), join(dir, "input")];
  writeFileSync(job, `import * as f from "fanfold";\n${definition}`);
  writeFileSync(input, text);
  return { job, input, out: join(dir, "out") };
}

it("code that throws quickly gets its fourth attempt", async () => {
  const { job, input } = filesOf(
    `export default f.defineJob({ name: "late", input: f.textLines(), output: f.tsv(), map(line, emit, { task }) {
      if (task.attempt < 4) throw new Error("not yet");
      emit(line, task.attempt);
    } });`,
    "a\n",
  );
  expect(await fanfold(["run", job, input, "--out", "-"])).toMatchObject({ exitCode: 0, stdout: "a\t4\n" });
});

it("a job with teardown reads a large CSV file in one task unless it asks for splits, and explain says so", async () => {
  const { job, input } = filesOf(
    `export default f.defineJob({ name: "stateful", input: f.csv(), map(row, emit) { emit(row.a, 1); }, teardown() {} });`,
    `a\n${`${"x".repeat(999)}\n`.repeat(9000)}`,
  );
  const { stdout } = await fanfold(["explain", job, input]);
  expect(stdout).toMatch(/: 1 split of.*one task reads each CSV file/s);
  const run = await fanfold(["run", job, input, "--out", `${input}.out`, "--split-size", "4M"]);
  expect(
    readdirSync(`${input}.out`).filter((name) => name.startsWith("part")),
    run.stderr,
  ).toHaveLength(3);
});

it("each output of a pipeline has a folder, although no task wrote to it", async () => {
  const { job, input, out } = filesOf(
    `export default f.definePipeline({ name: "empty", inputs: { a: f.jsonLines() },
      plan: ({ a }) => ({ plain: a, table: a.sortBy("all", () => 1).write(f.csv()) }) });`,
    "",
  );
  expect((await fanfold(["run", job, input, "--out", out])).exitCode).toBe(0);
  expect(readdirSync(out, { recursive: true }).sort()).toEqual(["_SUCCESS", "plain", "table"]);
});

it("a sort that would put a number before a smaller bigint is refused", async () => {
  const { job, input, out } = filesOf(
    `export default f.definePipeline({ name: "ids", inputs: { a: f.jsonLines() }, plan: ({ a }) => ({ sorted: a.sortBy("by id", (id) => id) }) });`,
    "7\n-12345678901234567891\n",
  );
  const { exitCode, stderr } = await fanfold(["run", job, input, "--out", out]);
  expect(stderr).toContain("would put the number 7 before the bigint -12345678901234567891");
  expect(exitCode).toBe(1);
});
