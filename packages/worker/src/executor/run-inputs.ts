/**
 * Binds the inputs of a schedule to one run: their paths, their `only` and the conditions of their filters. These decide
 * only which files are listed, so all runs still share one plan.
 *
 * The job's code is asked twice in this process: for the run, and for the parameters of the submission. A difference between
 * the two answers comes from the due time. A difference between the second and what was submitted has another cause.
 */
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  bundleParts,
  type ChainInput,
  chainBindingOf,
  chainInputsOf,
  compileAccepted,
  listingConditions,
} from "@fanfold/dataflow";
import { type AnyPipeline, FanfoldError, type FolderSpec, type InputSpec, withoutQuery } from "@fanfold/job";
import type { JobSource } from "@fanfold/scheduler";
import { attachedReader, isRelativeLocation, resolveLocation } from "@fanfold/stores";

interface Run {
  /** The inputs as they were submitted. */
  readonly sources: readonly JobSource[];
  /** The run's parameters, as the job's schema has resolved them. */
  readonly params: unknown;
  /** The job's bundle. */
  readonly code: Uint8Array;
  readonly withConditions: boolean;
  /** Set if the paths in `sources` are already those of the run. */
  readonly keepsPaths?: boolean;
}

export interface RunInputs {
  readonly sources: readonly JobSource[];
}

/** The files that the code names for one input. It has no `paths` if the submission has replaced them. */
interface Choice {
  readonly paths: readonly string[] | undefined;
  readonly only: FolderSpec["only"];
}

/** @throws `PLAN_DIFFERS` if the run's files cannot be known here, or their path is made from the clock; `USAGE` for `newFiles()` of such files */
export function inputsOfRun(pipeline: AnyPipeline, run: Run): RunInputs {
  const bundle = new TextDecoder().decode(run.code);
  const steps = compileAccepted(pipeline, run.params).pipeline!;
  const conditions = run.withConditions ? listingConditions(steps, { bundle }) : [];
  const sources = filesOfRun(pipeline, run, bundle);
  return {
    sources: sources.map((source, index) => {
      const where = conditions[index] ?? [];
      // Files that were sent with the job are not listed again.
      return where.length === 0 || isAttached(source) ? source : { ...source, where };
    }),
  };
}

function filesOfRun(pipeline: AnyPipeline, run: Run, bundle: string): readonly JobSource[] {
  const { base, inputs = [], params } = chainBindingOf(run.code) ?? {};
  if (base === undefined) return run.sources;
  const [first, now] = [params, run.params].map((each) =>
    chainInputsOf(pipeline, each).map((input, index) =>
      choiceOf(input, inputs[index]!.paths === undefined || run.keepsPaths ? undefined : base),
    ),
  );
  return run.sources.map((source, index) => {
    const { name, paths } = inputs[index]!;
    const [again, own] = [first![index]!, now![index]!];
    const only = isAttached(source) ? again.only : onlyOf(source.reader);
    const submitted = { paths: again.paths && paths, only };
    const [was, is] = [textOf(submitted), textOf(again)];
    if (!isDeepStrictEqual(again, own) || "followsDueTime" in source.reader) {
      if (was !== is || isAttached(source)) throw notBindable(name, was, is);
      return withChoice(name, source, own);
    }
    if (was !== is && !isExpected(was, is, bundleParts(bundle).users))
      throw new FanfoldError(
        "PLAN_DIFFERS",
        `Every run would read ${was}, as when the schedule was submitted, although the job now names ${is}. To read another path in each run, make it from dueTime instead of the clock, as in export default ({ dueTime }) => from(…).`,
        { details: { retry: "never" } },
      );
    return source;
  });
}

function choiceOf(input: ChainInput, base: string | undefined): Choice {
  if (input.type !== "files") return { paths: undefined, only: undefined };
  const located = (path: string): string => {
    try {
      return resolveLocation(isRelativeLocation(path) ? resolve(base!, path) : path);
    } catch {
      // A variable that this machine lacks may make nonsense of a path that is not needed here.
      return path;
    }
  };
  return {
    paths: base === undefined ? undefined : input.paths.map(located),
    only: input.format && onlyOf(input.format.reader),
  };
}

function withChoice(name: string, source: JobSource, { paths, only }: Choice): JobSource {
  const { reader } = source;
  if (reader.kind === "source") return source;
  if (reader.newFiles !== undefined)
    throw new FanfoldError(
      "USAGE",
      `The files of the input ${name} depend on dueTime, so newFiles() would never load those that arrive after their run. Give newFiles() the folder of all days, or leave it out.`,
    );
  const { only: _, ...others } = reader.folders ?? { names: [] };
  const folders = reader.folders && { folders: { ...others, ...(only && { only }) } };
  return {
    ...source,
    inputs: paths ?? source.inputs,
    reader: { ...reader, ...folders, followsDueTime: true },
  };
}

function onlyOf(reader: InputSpec): Choice["only"] {
  return reader.kind === "source" ? undefined : reader.folders?.only;
}

function isAttached({ reader }: JobSource): boolean {
  return isDeepStrictEqual(reader, attachedReader);
}

/** The query of a URL may be a credential, and a signature may differ each time. */
function textOf({ paths = [], only }: Choice): string {
  return [
    ...paths.map((path) => withoutQuery(path)),
    ...(only === undefined ? [] : [`only ${JSON.stringify(only)}`]),
  ].join(", ");
}

/**
 * Whether a path may differ because this is another machine, with other variables and folders. It does not if the code
 * reads the clock and the dates in the path differ.
 */
function isExpected(was: string, is: string, code: string): boolean {
  const datesIn = (text: string): string | undefined => /(?<![\dA-Za-z])20\d\d.*/.exec(text)?.[0];
  const [before, after] = [was, is].map(datesIn);
  const readsClock = /\bnew Date\(\)|\bDate\.now\b|\bTemporal\.Now\b/.test(code);
  if (readsClock && before !== undefined && after !== undefined && before !== after) return false;
  return /\b(?:process|fanfoldRoot)\b|["'](?:node:)?(?:fs|os|path)\b/.test(code);
}

function notBindable(name: string, was: string, is: string): FanfoldError {
  const cause =
    was === is
      ? "but the workers could not access them, so those of the first run were stored with the schedule. Use a shared folder or an s3:// path"
      : `and on something else, such as an environment variable, the time zone or the clock. For the first due time, they were ${was} at submission, and are now ${is}. Pass that value as a parameter or with --secret`;
  return new FanfoldError("PLAN_DIFFERS", `The files of the input ${name} depend on dueTime, ${cause}.`, {
    details: { retry: "never" },
  });
}
