/**
 * Checks that a job's result does not depend on splits, record order, repeated tasks or its combiner. A job
 * that breaks one of these laws can give the right result on a small input by luck.
 */

import { compile } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  checkOptions,
  FanfoldError,
  isPipeline,
  type JobDefinition,
  type OptionNames,
  type RecordIn,
} from "@fanfold/job";
import { type Answer, type Difference, firstDifference, textOf } from "./answer.js";
import { type GivenRecord, type LawInput, runArranged } from "./arranged-run.js";
import { type Arrangement, comparisons, describeArrangement, type Law, lawTexts } from "./arrangement.js";
import { differingStep } from "./differing-step.js";
import { type ChainExport, type ChainRecords, testedJob } from "./tested-job.js";

/** The record that a job's `map` takes. */
export type RecordOf<J> =
  J extends JobDefinition<infer I, infer _K, infer _V, infer _G, infer _K2, infer _V2, infer _P, infer _N>
    ? I
    : never;

/** Records by the names of a pipeline's inputs. */
export type RecordsOf<P extends AnyPipeline> = {
  readonly [N in keyof P["inputs"]]: readonly RecordIn<P["inputs"][N]>[];
};

export interface LawOptions<J> extends HowToCheck {
  /** A small input, as records for `map`. A few dozen records with some repeated keys reveal most mistakes. */
  readonly records: readonly RecordOf<J>[];
}

const lawOptions: OptionNames<LawOptions<AnyJob>> = {
  records: ["input"],
  params: ["parameters"],
  except: [],
  tolerance: [],
};

export interface PipelineLawOptions<P extends AnyPipeline, R = RecordsOf<P>> extends HowToCheck {
  /** A small sample of each input, by name: `{ orders: […], customers: […] }`. An input that is left out is empty. */
  readonly records: R;
}

interface HowToCheck {
  /** The job's parameters, as for `runJob`. */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * Laws that the job is not meant to obey, such as `recordOrder` for one that collects values in input
   * order.
   */
  readonly except?: readonly Law[];
  /**
   * The allowed relative difference between numbers. Default 0. Use about 1e-9 if the job's own code adds up
   * fractions.
   */
  readonly tolerance?: number;
}

/** The maximum number of runs that are spent on shrinking a failing input. */
const shrinkRunsMax = 200;
/** The maximum number of records in a message. */
const shownRecordsMax = 10;

/**
 * Runs the job, pipeline or chain on the records in several different ways, in this process, and checks that the result is
 * always the same.
 *
 * @throws `LAW_BROKEN` naming the law, the first key that differs with both its values, and the smallest input found that
 * shows it; any error from the job's code; `PARAMS_INVALID`.
 * @example
 * const job = defineJob({ name: "words", input: words(), map: countEach(), combine: sum(), reduce: sum() });
 * await checkLaws(job, { records: ["a", "b", "a"] });
 */
export function checkLaws<P extends AnyPipeline>(
  pipeline: P,
  options: PipelineLawOptions<P, Partial<RecordsOf<P>>>,
): Promise<void>;
export function checkLaws(
  chains: ChainExport,
  options: HowToCheck & { readonly records: ChainRecords },
): Promise<void>;
// `Parameters<typeof checkLaws>` gives the last overload, so this one must stay last.
export function checkLaws<J extends AnyJob>(job: J, options: LawOptions<J>): Promise<void>;
export async function checkLaws(
  given: AnyJob | AnyPipeline | ChainExport,
  options: HowToCheck & { readonly records: unknown },
): Promise<void> {
  checkOptions("checkLaws", options, lawOptions, "USAGE");
  const { except = [], tolerance = 0 } = options;
  const input = await testedJob(given, options);
  const { job, records, params } = input;
  const answers = new Map<string, Answer>();
  const own = compile(job, params).job;
  const [hasReduce, hasCombine] = [own === undefined || own.reduce !== undefined, own?.combine !== undefined];
  for (const comparison of comparisons(hasReduce, hasCombine)) {
    if (except.includes(comparison.law)) continue;
    const { one, other } = comparison;
    const compare = async (tried: LawInput): Promise<Difference | undefined> =>
      firstDifference(await runArranged(tried, one), await runArranged(tried, other), tolerance);
    const first = firstDifference(
      await answerOf(answers, input, one),
      await answerOf(answers, input, other),
      tolerance,
    );
    if (first === undefined) continue;
    const smallest = await shrink(records, first, (some) => compare({ ...input, records: some }));
    const step = await differingStep({ ...input, records: smallest.records }, compare);
    throw brokenLaw(job, comparison.law, describeArrangement(comparison), { ...smallest, step });
  }
}

async function answerOf(
  answers: Map<string, Answer>,
  input: LawInput,
  arrangement: Arrangement,
): Promise<Answer> {
  const name = JSON.stringify(arrangement);
  const known = answers.get(name);
  if (known !== undefined) return known;
  const answer = await runArranged(input, arrangement);
  answers.set(name, answer);
  return answer;
}

interface Smallest {
  readonly records: readonly GivenRecord[];
  readonly difference: Difference;
}

/**
 * Removes ever smaller chunks of records while the law stays broken (Zeller and Hildebrandt, "Simplifying and
 * Isolating Failure-Inducing Input", 2002, without the complements).
 */
async function shrink(
  records: readonly GivenRecord[],
  difference: Difference,
  isBroken: (records: readonly GivenRecord[]) => Promise<Difference | undefined>,
): Promise<Smallest> {
  let smallest: Smallest = { records, difference };
  let runs = 0;
  for (let size = Math.ceil(records.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < smallest.records.length && runs < shrinkRunsMax;) {
      const fewer = [...smallest.records.slice(0, at), ...smallest.records.slice(at + size)];
      runs += 1;
      const still = fewer.length === 0 ? undefined : await isBroken(fewer);
      if (still === undefined) at += size;
      else smallest = { records: fewer, difference: still };
    }
  }
  return smallest;
}

function brokenLaw(
  job: AnyJob | AnyPipeline,
  law: Law,
  [oneWay, otherWay]: readonly [string, string],
  { records, difference, step }: Smallest & { readonly step: string | undefined },
): FanfoldError {
  const { key, one, other } = difference;
  const inputs = isPipeline(job) ? Object.keys(job.inputs) : [];
  const shown = records.slice(0, shownRecordsMax).map(({ record, source }) => {
    return `    ${inputs.length > 1 ? `${inputs[source]}: ` : ""}${textOf(record)}`;
  });
  const more = records.length > shownRecordsMax ? [`    … and ${records.length - shownRecordsMax} more`] : [];
  const message = [
    `${isPipeline(job) ? "Pipeline" : "Job"} "${job.name}" breaks the law "${law}": ${lawTexts[law]}.`,
    `  ${key}`,
    `    with ${oneWay}: ${one}`,
    `    with ${otherWay}: ${other}`,
    ...(step === undefined ? [] : [`  ${step}`]),
    `  the smallest input found that shows it (${records.length} of the records):`,
    ...shown,
    ...more,
  ].join("\n");
  return new FanfoldError("LAW_BROKEN", message, {
    details: { law, key, one, other, records: records.length },
  });
}
