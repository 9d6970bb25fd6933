/** Runs a pipeline of one input on a few records, in three splits. */
import { join } from "node:path";
import { type AnyPipeline, definePipeline, type Input, jsonLines, type PlanTools } from "@fanfold/job";
import { afterAll } from "vitest";
import type { TaskOutcome } from "../src/index.js";
import { makeFolder } from "./memory-ports.js";
import { type PipelineRunOptions, runPipeline } from "./pipeline-runs.js";

export const folder = makeFolder();
afterAll(() => folder.remove());
let runs = 0;

export type Plan<T> = (rows: Input<T>, tools: PlanTools<unknown>) => Record<string, unknown>;

export const pipelineOf = <T>(plan: Plan<T>): AnyPipeline =>
  definePipeline({
    name: "p",
    inputs: { rows: jsonLines<T>() },
    plan: ({ rows }, tools) => plan(rows as Input<T>, tools) as never,
  });

export async function run<T>(
  records: readonly T[],
  plan: Plan<T>,
  options: Partial<PipelineRunOptions> = {},
) {
  const warnings: string[] = [];
  const outcomes: TaskOutcome[] = [];
  const rows = records.map((record) => ["/in/a", structuredClone(record)] as const);
  const outputs = await runPipeline(pipelineOf(plan), { rows }, join(folder.path, String(runs++)), {
    partitions: 2,
    splitRecords: Math.ceil(records.length / 3),
    onWarning: (text) => warnings.push(text),
    onOutcome: (outcome) => outcomes.push(outcome),
    ...options,
  });
  return { outputs, warnings, outcomes };
}

export const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
export const ascending = (rows: unknown): number[] => (rows as number[]).toSorted((a, b) => a - b);
