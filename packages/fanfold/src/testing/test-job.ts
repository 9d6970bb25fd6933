/** `testJob`: runs a job on a few records in this process, for unit tests. */
import {
  type AnyJob,
  type AnyPipeline,
  checkOptions,
  type OptionNames,
  type OutputOf,
  type OutputPair,
  type Outputs,
  textsOf,
  WarningList,
} from "@fanfold/job";
import { runTasks } from "../laws/arranged-run.js";
import type { Arrangement } from "../laws/arrangement.js";
import type { RecordOf, RecordsOf } from "../laws/check-laws.js";
import { type ChainExport, type ChainRecords, testedJob } from "../laws/tested-job.js";
import { warnOnce } from "../process-warnings.js";

export interface TestOptions<J> {
  /** The input records for `map`. */
  readonly records: readonly RecordOf<J>[];
  /** The job's parameters, as for `runJob`. */
  readonly params?: Readonly<Record<string, unknown>>;
}

const testOptions: OptionNames<TestOptions<AnyJob>> = { records: ["input"], params: ["parameters"] };

export interface PipelineTestOptions<P extends AnyPipeline, R = RecordsOf<P>> {
  /** The records of each input, by name: `{ orders: […], customers: […] }`. An input that is left out is empty. */
  readonly records: R;
  /** The job's parameters, as for `runJob`. */
  readonly params?: Readonly<Record<string, unknown>>;
}

export interface TestedPipeline<P extends AnyPipeline> {
  /** The rows of each output, by name. */
  readonly outputs: { readonly [N in keyof ReturnType<P["plan"]>]: readonly OutputOf<P, N>[] };
  readonly counters: Readonly<Record<string, number>>;
  /** The warnings that a run would show; absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface TestedJob<J> {
  /** The main output, in key order; without a `reduce`, in the order of the records. */
  readonly output: readonly OutputPair<J>[];
  /** The values written to named outputs, by name. Sinks are not called. */
  readonly outputs: Readonly<Record<string, readonly unknown[]>>;
  readonly counters: Readonly<Record<string, number>>;
  /** The warnings that a run would show; absent if there are none. */
  readonly warnings?: readonly string[];
}

/** A single chain has the output `result`. */
type ChainOutputs<C> = C extends (params: never) => infer R
  ? ChainOutputs<R>
  : C extends Outputs
    ? C
    : { readonly result: C };

interface TestedChains<C> extends Omit<TestedPipeline<AnyPipeline>, "outputs"> {
  readonly outputs: {
    readonly [N in keyof ChainOutputs<C>]: readonly OutputOf<{ plan(): ChainOutputs<C> }, N>[];
  };
}

/** One map task and one reduce task, so that the output has one order. */
const inOrder: Arrangement = {
  splits: 1,
  reducers: 1,
  orderSeed: undefined,
  attempt: 1,
  combiner: "on",
};

/**
 * Runs a job or pipeline on the given records, without files or a cluster. It uses the same task code as a real run.
 * It also takes the default export of a job of chains, whose inputs have the names of their files.
 *
 * @throws any error from the job's code; `PARAMS_INVALID`.
 * @example
 * const job = defineJob({ name: "word-count", input: words(), map: countEach(), reduce: count() });
 * const { output } = await testJob(job, { records: ["to", "be", "to"] });
 * if (String(output) !== "be,1,to,2") throw new Error(String(output));
 */
export function testJob<P extends AnyPipeline>(
  pipeline: P,
  options: PipelineTestOptions<P, Partial<RecordsOf<P>>>,
): Promise<TestedPipeline<P>>;
export function testJob<C extends ChainExport>(
  chains: C,
  options: PipelineTestOptions<AnyPipeline, ChainRecords>,
): Promise<TestedChains<C>>;
// `Parameters<typeof testJob>` gives the last overload, so this one must stay last.
export function testJob<J extends AnyJob>(job: J, options: TestOptions<J>): Promise<TestedJob<J>>;
export async function testJob(
  job: AnyJob | AnyPipeline | ChainExport,
  options: { readonly records: unknown; readonly params?: Readonly<Record<string, unknown>> },
): Promise<object> {
  checkOptions("testJob", options, testOptions, "USAGE");
  const input = await testedJob(job, options);
  const output: OutputPair<AnyJob>[] = [];
  const outputs: Record<string, unknown[]> = {};
  const warnings = new WarningList();
  const counters = await runTasks(input, inOrder, {
    addPair: (key, value) => output.push([key, value] as OutputPair<AnyJob>),
    addOutput: (name) => {
      outputs[name] = [];
    },
    addNamed: (name, value) => {
      outputs[name] ??= [];
      outputs[name].push(value);
    },
    addWarning: (warning) => {
      if (warnings.add(warning)) warnOnce(warning);
    },
  });
  return {
    output,
    outputs,
    counters: Object.fromEntries(counters),
    ...(warnings.shown.length === 0 ? {} : { warnings: textsOf(warnings.shown).warnings }),
  };
}
