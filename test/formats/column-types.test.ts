/** The built command has only those exports of the Arrow and Parquet libraries that the build lists, which tests of the sources cannot check. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";

it("writes and reads a column of each type in Arrow and Parquet", async () => {
  const dir = tempFolder();
  const run = async (job: string, out: string, ...inputs: string[]): Promise<void> => {
    const options = ["--out", join(dir, out), "--workers", "1"];
    const { exitCode, stderr } = await fanfold(["run", join(jobs, job), ...inputs, ...options]);
    expect(exitCode, stderr).toBe(0);
  };
  writeFileSync(join(dir, "in"), "tea\n");
  await run("write-column-types.ts", "tables", join(dir, "in"));
  const formats = ["arrow", "parquet"];
  const inputs = formats.flatMap((format) => ["--input", `${format}=${join(dir, "tables", format)}`]);
  await run("read-column-types.ts", "rows", ...inputs);
  for (const format of formats) {
    expect(outputLines(join(dir, "rows", format)).map((line) => JSON.parse(line))).toEqual([
      {
        string: "tea",
        int32: 7,
        float32: 0.10000000149011612,
        number: 0.1,
        bigint: "9007199254740993",
        boolean: true,
        date: "2024-02-29T00:00:00.000Z",
        timestamp: "2024-02-29T10:20:30.400Z",
        bytes: "AP8=",
        any: { x: 1.5 },
        vector: [0.5, -2],
      },
    ]);
  }
});
