import { systemSurroundings } from "@fanfold/transport";
import { expect, test } from "vitest";
import { JobOpenings } from "../src/executor/job-opening.js";

/** Opens a job whose code is missing, with a clock on which every time limit has passed at once. */
function open(files: readonly string[]): Promise<unknown> {
  const { clock } = systemSurroundings;
  const openings = new JobOpenings(
    { clock: { ...clock, after: (_, call) => clock.after(0, call) } },
    {} as never,
  );
  const order = {
    jobId: "j",
    sources: [],
    code: { bundle: "b", jobName: "a job", params: new Uint8Array() },
  };
  return openings.run(order as never, Promise.resolve({ bundlePath: "/absent.mjs" }), {
    files,
    onProgress: () => undefined,
  });
}

test("the start of a job is limited to ten minutes, unless it runs a query", async () => {
  await expect(open([])).rejects.toThrow("took over 10 minutes");
  await expect(open(["/result.parquet"])).rejects.toMatchObject({ code: "JOB_LOAD_FAILED" });
});
