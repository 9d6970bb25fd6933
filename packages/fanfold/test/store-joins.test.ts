import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { SimulatedS3 } from "../../../scripts/s3/simulated-s3.js";
import { runJob } from "../src/index.js";

const s3 = await SimulatedS3.start();
const dir = mkdtempSync(join(tmpdir(), "fanfold-joins-"));
afterAll(async () => {
  await s3.close();
  rmSync(dir, { recursive: true });
});

test("a join of inputs in a store gives a file for each partition that the job asks for", async () => {
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  s3.put("lake/lines.csv", "line,town\nU1,Ulm\n");
  for (let n = 0; n < 3; n++)
    s3.put(`lake/trips/${n}.csv`, `line,note\n${`U1,${"x".repeat(999)}\n`.repeat(500)}`);
  const file = join(dir, "job.mjs");
  writeFileSync(
    file,
    'import { from } from "fanfold"; export default from("s3://lake/trips").joinOn(from("s3://lake/lines.csv"), "line");',
  );
  const rowsByFile = async (name: string, options: object): Promise<number[]> => {
    const run = await runJob(file, { out: join(dir, name), workers: 1, splitBytes: 600_000, ...options });
    await run.result().finally(() => run.close());
    const folder = join(dir, name, "result");
    return readdirSync(folder).map((part) => readFileSync(join(folder, part), "utf8").split("\n").length - 1);
  };
  expect(await rowsByFile("one", { reducers: 1 })).toEqual([1_500]);
  expect(await rowsByFile("broadcast", {})).toEqual([500, 500, 500]);
});
