/** Schemas of the reports with which attempts end. */
import type { AttemptReport, BatchWriter, Replan } from "@fanfold/scheduler";
import * as s from "./schemas.js";

export const replan: s.SchemaOf<Replan> = s.record<Replan>({
  replaces: s.digest,
  plan: s.plan,
  writers: s.list(s.record<BatchWriter>({ name: s.text, isRepeatable: s.flag })),
});

export const attemptReport: s.SchemaOf<AttemptReport> = s.variant<AttemptReport>("type", [
  s.record<Extract<AttemptReport, { type: "finished" }>>({
    type: s.literal("finished"),
    attempt: s.attemptId,
    inputsVersion: s.whole,
    result: s.taskResult,
  }),
  s.record<Extract<AttemptReport, { type: "failed" | "exited" }>>({
    type: s.oneOf(["failed", "exited"]),
    attempt: s.attemptId,
    inputsVersion: s.optional(s.whole),
    error: s.errorReport,
    replan: s.optional(replan),
  }),
  s.record<Extract<AttemptReport, { type: "fetchFailed" }>>({
    type: s.literal("fetchFailed"),
    attempt: s.attemptId,
    inputsVersion: s.optional(s.whole),
    error: s.errorReport,
    missing: s.mapOutputRefs,
  }),
  s.record<Extract<AttemptReport, { type: "stopped" }>>({ type: s.literal("stopped"), attempt: s.attemptId }),
]);
