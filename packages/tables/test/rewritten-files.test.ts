import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { parquet } from "@fanfold/job";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { withWarnings } from "../../formats/test/warnings.js";
import { tablesOnDisk, withSharedSchemas } from "../src/output/shared-schema.js";
import { finishedJob } from "./finished-job.js";

const folder = temporaryFolder();

test("giving an output's files one schema prints no advice for readers", async () => {
  const [sinks, { writer }] = [createSinkFactory(), parquet()];
  await sinks.load?.([writer]);
  const tasks = [{ serial: 2n ** 60n }, { serial: 7n, note: "late" }].map((row, index) => {
    const sink = sinks.open(
      { ...writer, notesSchema: true } as unknown as typeof writer,
      join(folder, `part-${index}`),
    );
    sink.writeValue(row);
    return { stage: "map", index, attempt: 1, outputs: [{ ...sink.close(), name: "part" }] } as const;
  });
  const { result, warnings } = await withWarnings(() =>
    withSharedSchemas(
      finishedJob({ tasks }),
      tablesOnDisk(folder, () => undefined),
    ),
  );
  expect([result.tasks[0]!.outputs[0]!.path, warnings]).toEqual([expect.stringContaining("rewritten-"), ""]);
});
