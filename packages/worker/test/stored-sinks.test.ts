import { type LoadingTransaction, sinkExtension, syncMayDelete } from "@fanfold/job";
import { expect, it } from "vitest";
import { runSinkStep, type SinkCode } from "../src/executor/sink-step.js";

it.each([
  ["in stored code of 0.10.0 deletes nothing after a skipped record", {}, false],
  ["with keepIfSkipped: false still deletes", { keepsSkipped: true }, true],
])("a sync %s", async (_, extension, deletes) => {
  const decisions: boolean[] = [];
  const sink = {
    [sinkExtension]: extension,
    // This rule was the default of 0.10.0.
    prepare: ({ skipped }: LoadingTransaction) => void decisions.push(syncMayDelete(skipped, false)),
  };
  const code = { sinks: { rows: sink }, sources: [] } as unknown as SinkCode;
  const transaction = { jobId: "j", jobName: "j", output: "rows", params: {} };
  for (const skipped of [undefined, { records: 2, files: 0 }])
    await runSinkStep(code, transaction, { sinkStep: "prepare", paths: [], skipped, warn: () => undefined });
  expect(decisions).toEqual([true, deletes]);
});
