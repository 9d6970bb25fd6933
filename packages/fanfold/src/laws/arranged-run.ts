/**
 * Runs a job's tasks in this process with the real task code. An `Arrangement` sets the splits, the order of
 * records and the use of the combiner.
 */

import { basename, join } from "node:path";
import { type AttemptPorts, type Compiled, compile, localAttempts, PlanRun } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  type CombineFunction,
  copyOf,
  hasDecimal,
  isMergeOutput,
  type Split,
  type Warning,
} from "@fanfold/job";
import { planWarnings } from "@fanfold/planner";
import type { RecordBatch, RecordSink } from "@fanfold/records";
import { temporaryFolder } from "@fanfold/tables";
import { type Answer, AnswerBuilder } from "./answer.js";
import type { Arrangement } from "./arrangement.js";

export interface LawInput {
  readonly job: AnyJob | AnyPipeline;
  readonly records: readonly GivenRecord[];
  readonly params: unknown;
  /** Compiled code to run instead of the job's own. */
  readonly code?: Compiled;
}

export interface GivenRecord {
  readonly record: unknown;
  /** The index of the pipeline input that the record belongs to, in the order of the inputs' names; 0 for a job. */
  readonly source: number;
}

interface Placed extends GivenRecord {
  /** The record's original position in the input, which shuffling does not change. */
  readonly offset: number;
}

const inputPath = "/laws/input";

/** Receives the job's output. */
export interface Receiver {
  addPair(key: unknown, value: unknown): void;
  addNamed(output: string, value: unknown): void;
  /** Called first, for each output of a pipeline. */
  addOutput?(name: string): void;
  addWarning?(warning: Warning): void;
}

/** @throws what the job's code throws. */
export async function runArranged(input: LawInput, arrangement: Arrangement): Promise<Answer> {
  const answer = new AnswerBuilder();
  await runTasks(input, arrangement, answer);
  return answer.build();
}

/** Returns the job's counters. @throws what the job's code throws. */
export async function runTasks(
  input: LawInput,
  arrangement: Arrangement,
  receiver: Receiver,
): Promise<ReadonlyMap<string, number>> {
  using temporary = temporaryFolder("fanfold-laws-");
  const dir = temporary.path;
  return await new ArrangedRun(input, arrangement, { dir, receiver }).all();
}

class ArrangedRun {
  readonly #code: Compiled;
  readonly #params: unknown;
  readonly #arrangement: Arrangement;
  readonly #dir: string;
  readonly #parts: readonly { readonly source: number; readonly part: readonly Placed[] }[];
  readonly #receiver: Receiver;

  constructor(
    { job, records, params, code }: LawInput,
    arrangement: Arrangement,
    { dir, receiver }: { readonly dir: string; readonly receiver: Receiver },
  ) {
    this.#code = code ?? compile("combine" in job ? combinerOf(job, arrangement) : job, params);
    this.#params = params;
    this.#arrangement = arrangement;
    this.#dir = dir;
    this.#receiver = receiver;
    const placed = records.map((given, offset): Placed => ({ ...given, offset }));
    const sources = [...this.#code.sources.keys()];
    this.#parts = sources.flatMap((source) => {
      const own = placed.filter((each) => each.source === source);
      return cut(ordered(own, arrangement.orderSeed), arrangement.splits).map((part) => ({ source, part }));
    });
  }

  async all(): Promise<ReadonlyMap<string, number>> {
    const code = this.#code;
    const plan = code.plan();
    for (const { name } of code.pipeline?.outputs ?? [])
      if (!isMergeOutput(name)) this.#receiver.addOutput?.(name);
    // A few records waste nothing.
    for (const warning of code.pipeline ? planWarnings(code.pipeline) : [])
      if (warning.code !== "WORK_WASTED") this.#receiver.addWarning?.(warning);
    const hasShuffle = plan.stages.some(({ output }) => output.type === "shuffle");
    const job = {
      plan,
      splits: this.#parts.map(({ source, part }) => ({ ...splitOf(part), source })),
      partitions: hasShuffle ? this.#arrangement.reducers : 0,
      code,
    };
    const run = new PlanRun(job, {
      attempt: localAttempts({
        jobId: "laws",
        isInTest: true,
        params: this.#params,
        workDir: this.#dir,
        attempt: this.#arrangement.attempt,
        // Use the smallest possible buffers.
        memoryBytes: 0,
      }),
      ports: (_task, _stage, split) =>
        this.#ports(split === undefined ? [] : (this.#parts[split]?.part ?? [])),
      // The second attempt runs the tasks in reverse order, which reveals state that leaks between them.
      order: (tasks) => (this.#arrangement.attempt === 1 ? tasks : tasks.toReversed()),
      onWarning: (warning) => this.#receiver.addWarning?.(warning),
    });
    await run.all();
    return run.counters;
  }

  #ports(part: readonly Placed[]): AttemptPorts {
    return { source: sourceOf(part), sinks: { open: (_writer, fileStem) => this.#sink(basename(fileStem)) } };
  }

  #sink(name: string): RecordSink {
    let records = 0;
    return {
      writePair: (key, value) => {
        records += 1;
        // User code may change or reuse what it has written.
        if (this.#code.job !== undefined) this.#receiver.addPair(copyOf(key), copyOf(value));
        else this.#receiver.addNamed(name, copyOf([key, value]));
      },
      writeValue: (value) => {
        records += 1;
        this.#receiver.addNamed(name, copyOf(value));
      },
      close: () => ({ path: join(this.#dir, name), bytes: 0, records, sha256: "" }),
      abort: () => undefined,
    };
  }
}

function combinerOf(job: AnyJob, { combiner }: Arrangement): AnyJob {
  const { combine, ...rest } = job;
  if (combine === undefined || combiner === "on") return job;
  if (combiner === "off") return rest;
  // Only a user's `combine` function is tested on halves of the values. Built-in combiners are known to be associative.
  return typeof combine === "function" ? { ...rest, combine: inHalves(combine) } : job;
}

function inHalves(combine: CombineFunction<unknown, unknown>): CombineFunction<unknown, unknown> {
  return (key, values) => {
    const all = [...values];
    const middle = Math.ceil(all.length / 2);
    const halves = [all.slice(0, middle), all.slice(middle)].filter((half) => half.length > 0);
    return combine(
      key,
      halves.map((half) => combine(key, half)),
    );
  };
}

function sourceOf(part: readonly Placed[]): AttemptPorts["source"] {
  return {
    async *batches(): AsyncGenerator<RecordBatch> {
      if (part.length === 0) return;
      yield {
        path: inputPath,
        // Each run gets a copy, because `map` may modify its record.
        records: part.map(({ record }) => (hasDecimal(record) ? copyOf(record) : structuredClone(record))),
        offsetOf: (index) => part[index]?.offset ?? 0,
        inputBytes: part.length,
      };
    },
  };
}

function splitOf(part: readonly Placed[]): Split {
  const bytes = part.length;
  return { ranges: [{ path: inputPath, start: 0, end: bytes, fileBytes: bytes, modifiedMs: 0 }] };
}

function cut(records: readonly Placed[], splits: number): Placed[][] {
  const size = Math.max(1, Math.ceil(records.length / splits));
  return Array.from({ length: splits }, (_, index) => records.slice(index * size, (index + 1) * size));
}

/** A Fisher–Yates shuffle with a linear congruential generator. The order only has to be repeatable. */
function ordered(records: readonly Placed[], seed: number | undefined): readonly Placed[] {
  if (seed === undefined) return records;
  const shuffled = [...records];
  let state = Math.imul(seed, 0x9e3779b1) >>> 0;
  for (let last = shuffled.length - 1; last > 0; last -= 1) {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    const at = Math.floor((state / 2 ** 32) * (last + 1));
    const moved = shuffled[last] as Placed;
    shuffled[last] = shuffled[at] as Placed;
    shuffled[at] = moved;
  }
  return shuffled;
}
