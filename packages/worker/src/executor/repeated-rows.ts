/** Finds out whether two runs of an appending schedule would add the same rows, as when it runs twice a day and its path names the day. */
import { isDeepStrictEqual } from "node:util";
import { bundleParts, compileAccepted } from "@fanfold/dataflow";
import { type AnyPipeline, extensionOf, FanfoldError } from "@fanfold/job";
import { hashOfSteps } from "@fanfold/reuse";
import type { JobSource } from "@fanfold/scheduler";
import { inputsOfRun } from "./run-inputs.js";

export interface DueRun {
  /** Its due time or period, for the message. */
  readonly name: string;
  /** Its parameters, as the job's schema has resolved them. */
  readonly params: unknown;
}

/** A function can also get the due time from the `params` of its context, which no hash shows. */
const readsContext = /\.params\b|[{,]\s*params\s*[,}:]/;

/** Whether an input may have other rows each time that it is read. */
export function isLive({ reader, inputs }: Pick<JobSource, "reader" | "inputs">): boolean {
  return reader.kind === "source" || inputs.some((each) => /^https?:/i.test(each));
}

/** @throws `USAGE` if both runs read the same files, and their steps are proven to be the same */
export function assertOtherRows(
  pipeline: AnyPipeline,
  { sources, code }: { readonly sources: readonly JobSource[]; readonly code: Uint8Array },
  runs: readonly [DueRun, DueRun],
): void {
  if (sources.some(isLive)) return;
  const [one, other] = runs.map(
    ({ params }) => inputsOfRun(pipeline, { sources, params, code, withConditions: false }).sources,
  );
  if (!isDeepStrictEqual(one, other)) return;
  const bundle = new TextDecoder().decode(code);
  if (readsContext.test(bundleParts(bundle).users)) return;
  const [first, second] = runs.map(({ params }) => {
    const compiled = compileAccepted(pipeline, params);
    // A call may get other answers, and a custom sink may well replace or merge its rows.
    const isOpen =
      compiled.plan().stages.some(({ makesCalls }) => makesCalls) ||
      Object.values(compiled.sinks).some((sink) => !extensionOf(sink));
    return isOpen ? undefined : hashOfSteps(compiled, bundle);
  });
  if (first === undefined || first !== second) return;
  throw new FanfoldError(
    "USAGE",
    `The runs for ${runs[0].name} and ${runs[1].name} read the same files in the same way, so the schedule would append their rows twice. Let it run only once for each path, give each run a path or a filter of its own, or read only new files with newFiles().`,
    { details: { retry: "never" } },
  );
}
