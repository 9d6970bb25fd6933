/**
 * Job definitions and `defineJob`. Types are inferred from `input` to `map`, and from `map`'s `emit` to
 * `combine`, `reduce`, `partitioner` and `groupBy`.
 */
import type { Aggregator, Combiner } from "./aggregators/aggregator.js";
import { FanfoldError } from "./errors/fanfold-error.js";
import { type AnyOptionNames, nearestName, type OptionNames } from "./errors/option-names.js";
import type { Reader, Source, Writer } from "./formats/format.js";
import type { AnyBuiltInMapper, KeyEmitted, ValueEmitted } from "./mappers.js";
import type { Partitioner } from "./partitioners.js";
import type { StandardSchema } from "./standard-schema.js";
import type { TransactionalSink } from "./transactional-sink.js";
import type { Emit, Key } from "./values/key.js";

/**
 * The platform's `AbortSignal` if its types are available, and otherwise the subset that every platform has.
 */
export type JobSignal = typeof globalThis extends { AbortSignal: { prototype: infer Platform } }
  ? Platform
  : { readonly aborted: boolean; readonly reason: unknown; throwIfAborted(): void };

export interface JobLog {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** The context of the running attempt, which is passed to the job's functions. */
export interface TaskContext<P, N extends string = string> {
  /** The job's parameters. With a `params` schema they are validated; otherwise they are strings by name. */
  readonly params: P;
  readonly counters: {
    /** Adds `n` (default 1) to a counter of the job. Only the winning attempt of each task counts. */
    add(name: string, n?: number): void;
  };
  readonly log: JobLog;
  /** Aborted when the attempt must stop because its job was cancelled, or another attempt won. */
  readonly signal: JobSignal;
  readonly job: { readonly id: string; readonly name: string };
  readonly task: { readonly stage: "map" | "reduce"; readonly index: number; readonly attempt: number };
  /** Returns a named output of the job. Its files, `<name>-00000…`, are published together with the main output. */
  output(name: N): { write(value: unknown): void };
}

/** The context of `map`, which also has the position of the current record. */
export interface MapContext<P, N extends string = string> extends TaskContext<P, N> {
  readonly split: {
    /** Absolute path of the file that the record was read from. */
    readonly path: string;
    /** Byte offset of the record in the (uncompressed) file. */
    readonly offset: number;
  };
}

export type MapFunction<I, K, V, P, N extends string> = (
  record: I,
  emit: Emit<K, V>,
  context: MapContext<P, N>,
) => void | Promise<void>;

export type CombineFunction<K, V> = (key: K, values: Iterable<V>) => V;

export type ReduceFunction<G, V, K2, V2, P, N extends string> = (
  key: G,
  values: Iterable<V>,
  emit: Emit<K2, V2>,
  context: TaskContext<P, N>,
) => void | Promise<void>;

/**
 * A MapReduce job.
 *
 * `I` is the type of a record, `K` and `V` are the key and value that `map` emits, and `G` is the key that `reduce`
 * receives (`K`, unless `groupBy` is set). `K2` and `V2` are the key and value that `reduce` emits, `P` is the type of the
 * parameters, and `N` the names of the named outputs.
 */
export interface JobDefinition<I, K extends Key, V, G, K2, V2, P, N extends string> {
  /** The job's name: at most 100 letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  readonly input: Reader<I> | Source<I>;
  /** A Standard Schema (zod, valibot, arktype …) for the run's parameters. */
  readonly params?: StandardSchema<unknown, P>;
  /** Called for every record. A returned promise is awaited before the next record. */
  readonly map: MapFunction<I, K, V, P, N>;
  /** Combines some of a key's values into one value of the same type, before the shuffle. Must be associative. */
  readonly combine?: Combiner<V> | CombineFunction<K, V>;
  /** Called once per key, in key order. Without it, the job is map-only, and the pairs that `map` emits are the output. */
  readonly reduce?: Aggregator<V, V2> | ReduceFunction<G, V, K2, V2, P, N>;
  /**
   * For a secondary sort: returns the prefix of a tuple key that defines a `reduce` group. Values then arrive in the order
   * of the whole key, and the partition is chosen by the group.
   */
  readonly groupBy?: (key: K) => G & Key;
  /** Chooses the partition of a key. Default: a stable hash of the encoded key. */
  readonly partitioner?: Partitioner<K>;
  /** The number of partitions. Default: twice the cluster's slots, or more for a large input. `--reducers` overrides it. */
  readonly reducers?: number;
  /** The format of the main output. Default: `jsonLines()`. */
  readonly output?: Writer;
  /** Writers of the named outputs. If it is omitted, any name may be used, and the output is written with `jsonLines()`. */
  readonly outputs?: Readonly<Record<N, Writer>>;
  /**
   * Destinations for named outputs other than files, such as a database or a queue, by output name. They take part in the
   * atomic commit: either all of the job's output appears, or none does.
   */
  readonly sinks?: Readonly<Record<string, TransactionalSink>>;
  /** Called once per attempt, before its first record or key. */
  readonly setup?: (context: TaskContext<P, N>) => void | Promise<void>;
  /** Called after the last record or key of each attempt that did not fail. It may still write to named outputs. */
  readonly teardown?: (context: TaskContext<P, N>) => void | Promise<void>;
}

/**
 * A job with a built-in mapper. The key and value types are derived from the record type. If the mapper names
 * a field that the record lacks, the type of `map` is `never`.
 */
export type BuiltInJob<I, M, G, K2, V2, P, N extends string> = Omit<
  JobDefinition<I, KeyEmitted<I, M>, ValueEmitted<I, M>, G, K2, V2, P, N>,
  "map"
> & { readonly map: [KeyEmitted<I, M>] extends [never] ? never : M };

/** A job of any types. */
// biome-ignore lint/suspicious/noExplicitAny: the one place where a job's types are forgotten; `unknown` would refuse every job, since functions take their types contravariantly.
export type AnyJob = JobDefinition<any, any, any, any, any, any, any, any>;

/** The parameters of a job without a schema: the strings given by `--set name=value`. */
export type PlainParams = Readonly<Record<string, string>>;

/**
 * Validates a job's definition and returns it, with its types inferred. A job is one `map` and one `reduce` over key-value pairs.
 *
 * `map`, `reduce`, `setup` and `teardown` may be `async`, and a task awaits one call at a time. Await every promise that leads to an
 * `emit`, because emitting after the last record or key fails the job. To detect this, a task waits up to ten seconds for open
 * timers and connections. A `map` that returns its pairs instead of emitting them fails the job too.
 * Lower level: prefer `definePipeline` for rows with fields, or for more steps.
 *
 * @throws `JOB_INVALID` naming the field that is wrong.
 * @example
 * export default defineJob({
 *   name: "word-count",
 *   input: textLines(),
 *   map(line, emit: Emit<string, number>) {
 *     for (const word of line.match(/\p{L}+/gu) ?? []) emit(word, 1);
 *   },
 *   combine: sum(),
 *   reduce: sum(),
 * });
 */
export function defineJob<
  I,
  M extends AnyBuiltInMapper,
  G = KeyEmitted<I, M>,
  K2 = unknown,
  V2 = unknown,
  P = PlainParams,
  N extends string = string,
>(
  definition: BuiltInJob<I, M, G, K2, V2, P, N>,
): JobDefinition<I, KeyEmitted<I, M>, ValueEmitted<I, M>, G, K2, V2, P, N>;
export function defineJob<
  I,
  K extends Key,
  V,
  G = K,
  K2 = unknown,
  V2 = unknown,
  P = PlainParams,
  N extends string = string,
>(definition: JobDefinition<I, K, V, G, K2, V2, P, N>): JobDefinition<I, K, V, G, K2, V2, P, N>;
export function defineJob(definition: object): object {
  return Object.freeze(checkJob(definition as AnyJob));
}

/**
 * The type of a job's output pairs. These are the pairs that `reduce` emits, or the key and the result if
 * `reduce` is an aggregator. Without `reduce`, they are the pairs that `map` emits.
 */
export type OutputPair<J> =
  J extends JobDefinition<infer _I, infer _K, infer V, infer G, infer K2, infer V2, infer _P, infer _N>
    ? [key: unknown extends K2 ? G : K2, value: unknown extends V2 ? V : V2]
    : never;

/** The parameters that a job takes. */
export type ParamsOf<J> =
  J extends JobDefinition<infer _I, infer _K, infer _V, infer _G, infer _K2, infer _V2, infer P, infer _N>
    ? P
    : never;

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/;
const fields: OptionNames<AnyJob> = {
  name: [],
  input: ["reader"],
  params: ["schema"],
  map: ["mapper"],
  combine: ["combiner"],
  reduce: ["reducer"],
  groupBy: [],
  partitioner: ["partition"],
  reducers: ["partitions"],
  output: ["writer"],
  outputs: [],
  sinks: [],
  setup: [],
  teardown: [],
};
/**
 * The maximum number of partitions, because file names have five digits for the partition number.
 * @internal
 */
export const reducersMax = 99_999;

/**
 * Throws unless the definition is well formed. Called by `defineJob`, and again when a bundle is loaded.
 * @internal
 */
export function checkJob<J extends AnyJob>(definition: J): J {
  if (typeof definition !== "object" || definition === null) {
    throw invalid("a job must be an object; export default defineJob({ … })");
  }
  const job: Readonly<Record<string, unknown>> = definition as never;
  checkDefinition("job", definition, fields);
  if (!hasObject(job["input"], "reader")) throw invalid('"input" must be a reader such as textLines()');
  if (typeof job["map"] !== "function") throw invalid('"map" must be a function');
  checkFunctions(job);
  checkOutputs(job);
  checkSinks(job["sinks"]);
  return definition;
}

/** Checks the parts that jobs and pipelines share. @internal */
export function checkDefinition(kind: "job" | "pipeline", definition: object, known: AnyOptionNames): void {
  const unknown = Object.keys(definition).find((field) => !Object.hasOwn(known, field));
  if (unknown !== undefined) {
    const meant = nearestName(unknown, known);
    const question = meant === undefined ? "" : `; did you mean "${meant}"?`;
    throw invalid(`"${unknown}" is not a field of a ${kind}${question}`, kind);
  }
  const { name, reducers = 1 } = definition as { readonly name?: unknown; readonly reducers?: number };
  if (typeof name !== "string" || !isPortableName(name))
    throw invalid(
      '"name" must be 1 to 100 letters, digits, ".", "_" or "-", starting with a letter or digit',
      kind,
    );
  if (!(Number.isSafeInteger(reducers) && reducers >= 1 && reducers <= reducersMax))
    throw invalid(`"reducers" must be a whole number from 1 to ${reducersMax}`, kind);
}

/** Whether a name can be used in file names, URLs and logs without escaping. @internal */
export function isPortableName(name: string): boolean {
  return namePattern.test(name);
}

function checkFunctions(job: Readonly<Record<string, unknown>>): void {
  for (const field of ["groupBy", "setup", "teardown"]) {
    if (job[field] !== undefined && typeof job[field] !== "function")
      throw invalid(`"${field}" must be a function`);
  }
  const combine = job["combine"];
  if (combine !== undefined && typeof combine !== "function" && !isCombiner(combine)) {
    throw invalid('"combine" must be a function or a combinable aggregator: sum, min, max or first');
  }
  const reduce = job["reduce"];
  if (reduce !== undefined && typeof reduce !== "function" && !isAggregator(reduce)) {
    throw invalid('"reduce" must be a function or an aggregator such as sum()');
  }
  if (reduce === undefined) {
    for (const field of ["combine", "groupBy", "partitioner", "reducers"]) {
      if (job[field] !== undefined)
        throw invalid(`"${field}" needs a "reduce": without one the job is map-only`);
    }
  }
  const partitioner = job["partitioner"];
  const isRange = typeof partitioner === "object" && partitioner !== null && "kind" in partitioner;
  if (partitioner !== undefined && typeof partitioner !== "function" && !isRange) {
    throw invalid('"partitioner" must be a function or rangePartitioner()');
  }
}

function checkOutputs(job: Readonly<Record<string, unknown>>): void {
  if (job["output"] !== undefined && !hasObject(job["output"], "writer")) {
    throw invalid('"output" must be a writer such as tsv()');
  }
  if (job["outputs"] === undefined) return;
  if (typeof job["outputs"] !== "object" || job["outputs"] === null)
    throw invalid('"outputs" must be an object of writers');
  for (const [name, writer] of Object.entries(job["outputs"])) {
    if (!isOutputName(name)) throw invalid(`"${name}" is not a valid output name`);
    if (!hasObject(writer, "writer")) throw invalid(`output "${name}" must be a writer such as jsonLines()`);
  }
}

function checkSinks(sinks: unknown): void {
  if (sinks === undefined) return;
  if (typeof sinks !== "object" || sinks === null) throw invalid('"sinks" must be an object of sinks');
  for (const [name, sink] of Object.entries(sinks as Readonly<Record<string, unknown>>)) {
    if (!isOutputName(name)) throw invalid(`"${name}" is not a valid output name`);
    if (!isSink(sink)) throw invalid(`sink "${name}" must have the functions prepare, commit and abort`);
  }
}

export function isSink(given: unknown): given is TransactionalSink {
  const steps = given as Readonly<Record<string, unknown>> | null | undefined;
  return ["prepare", "commit", "abort"].every((step) => typeof steps?.[step] === "function");
}

/**
 * Whether a name can be used for a named output. Such outputs share a folder with `part-…` and `_SUCCESS`, so
 * those names are excluded.
 * @internal
 */
export function isOutputName(name: string): boolean {
  return isPortableName(name) && name !== "part" && !name.startsWith("_");
}

function isAggregator(value: unknown): boolean {
  return hasObject({ value }, "value") && typeof (value as { add?: unknown }).add === "function";
}

function isCombiner(value: unknown): boolean {
  return isAggregator(value) && (value as { combinable?: unknown }).combinable === true;
}

function hasObject(value: unknown, field: string): boolean {
  if (typeof value !== "object" || value === null) return false;
  const inner = (value as Readonly<Record<string, unknown>>)[field];
  return typeof inner === "object" && inner !== null;
}

function invalid(message: string, kind = "job"): FanfoldError {
  return new FanfoldError("JOB_INVALID", `Not a ${kind}: ${message}${message.endsWith("?") ? "" : "."}`);
}
