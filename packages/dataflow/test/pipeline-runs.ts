/** Runs a pipeline's stages one after the other, with inputs and outputs in memory. */
import { type AnyPipeline, cutOf, type Plan, type Split, WarningList } from "@fanfold/job";
import { planOf, type Rule } from "@fanfold/planner";
import type { RecordBatch } from "@fanfold/records";
import { compile, PlanRun, type TaskOutcome } from "../src/index.js";
import { attemptSettings, MemorySinks } from "./memory-ports.js";
import type { ModelInputs } from "./plain-interpreter.js";

export interface PipelineRunOptions {
  readonly partitions: number;
  /** Records per split. */
  readonly splitRecords: number;
  readonly memoryBytes?: number;
  /** The limit for a side value or a broadcast table in memory. */
  readonly sideBytes?: number;
  /** So many tasks read each partition that may be cut. */
  readonly pieces?: number;
  /** Whether a task merges two partitions, where the plan allows it. */
  readonly coalesces?: boolean;
  readonly skipBadRecords?: number;
  readonly skipsRecords?: boolean;
  readonly recomputesAll?: boolean;
  readonly isInTest?: boolean;
  readonly sourceBytes?: readonly number[];
  /** A stored plan, which takes the place of a new one. */
  readonly plan?: Plan;
  readonly rules?: readonly Rule[];
  /** Default: a batch for each record. */
  readonly batchesOf?: (rows: ModelInputs[string]) => AsyncIterable<RecordBatch>;
  /** Told of each row that is written, also of skipped ones. */
  readonly onRow?: (name: string, row: unknown) => void;
  readonly onWarning?: (text: string) => void;
  /** Told how each task has ended. */
  readonly onOutcome?: (outcome: TaskOutcome) => void;
  /** Told of each file of an output, and of the format that it is written in. */
  readonly onOpen?: (name: string, format: string) => void;
}

/** Rows of each output, in the order of its files. */
export async function runPipeline(
  pipeline: AnyPipeline,
  inputs: ModelInputs,
  root: string,
  given: PipelineRunOptions,
): Promise<Record<string, unknown[]>> {
  const { partitions, splitRecords, memoryBytes, pieces = 1, skipBadRecords, onOpen, onOutcome } = given;
  const code = compile(pipeline, {});
  const steps = code.pipeline!;
  const records = steps.sources.flatMap(({ name }, source) => splitsOf(inputs[name]!, source, splitRecords));
  const splits: Split[] = records.map(({ source }, n) => ({
    ranges: [{ path: `/in/${n}`, start: 0, end: 0, fileBytes: 0, modifiedMs: 0 }],
    source,
  }));
  const outputs: Record<string, unknown[]> = Object.fromEntries(steps.outputs.map(({ name }) => [name, []]));
  const plan =
    given.plan ?? (given.rules === undefined ? code.plan(given) : planOf(steps, given, given.rules));
  const divisions = plan.stages.map((stage) => {
    if (given.coalesces && stage.coalesces)
      return { pieces: Array.from({ length: partitions }, (_, at) => 1 - (at % 2)), isCoalesced: true };
    return pieces > 1 && cutOf(stage) ? { pieces: Array.from({ length: partitions }, () => pieces) } : {};
  });
  const warnings = new WarningList();
  const run = new PlanRun(
    { plan, splits, partitions, code, divisions },
    {
      attempt: (stage, task) => {
        const own = attemptSettings(`${root}/${stage.id}`, stage.kind, task);
        const options = { ...own, skipBadRecords, isInTest: given.isInTest };
        if (given.sideBytes) return { ...options, limits: { bytesMax: { sideValue: given.sideBytes } } };
        return memoryBytes === undefined
          ? options
          : { ...options, memoryBytes, limits: { memoryBytesMin: 0 } };
      },
      onWarning: (warning) => warnings.add(warning) && given.onWarning?.(warning.text),
      onOutcome: (_stage, _task, outcome) => onOutcome?.(outcome),
      ports: (_task, _stage, split) => {
        const sinks = new MemorySinks();
        const open = sinks.open.bind(sinks);
        sinks.open = (writer, stem) => {
          const sink = open(writer, stem);
          const name = stem.slice(stem.lastIndexOf("/") + 1);
          onOpen?.(name, writer.kind);
          const writeValue = (value: unknown): void => {
            given.onRow?.(name, value);
            outputs[name]?.push(structuredClone(value));
          };
          const before = outputs[name]?.length ?? 0;
          const abort = (): void => void outputs[name]?.splice(before);
          return { ...sink, abort, writeValue, writePair: (...pair) => writeValue(pair) };
        };
        return {
          source: {
            batches: () => (given.batchesOf ?? batchesOf)(split === undefined ? [] : records[split]!.rows),
          },
          sinks,
        };
      },
    },
  );
  await run.all();
  return outputs;
}

type Records = ModelInputs[string];

function splitsOf(
  rows: Records,
  source: number,
  size: number,
): { readonly source: number; readonly rows: Records }[] {
  const splits = [];
  for (let from = 0; from < rows.length; from += size)
    splits.push({ source, rows: rows.slice(from, from + size) });
  return splits;
}

async function* batchesOf(rows: Records): AsyncGenerator<RecordBatch> {
  for (const [path, record] of rows) {
    yield { path, records: [record], offsetOf: () => 0, inputBytes: 10 };
  }
}
