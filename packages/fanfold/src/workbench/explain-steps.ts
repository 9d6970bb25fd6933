/** Describes the steps of a job's tasks. */
import {
  aggregationOf,
  type PathOptions,
  programOfJob,
  recordPathOf,
  type Shuffle,
  type TaskPath,
} from "@fanfold/dataflow";
import { type AnyJob, aggregatorText, formatName, isIdentity, mapperSpecOf, type Stage } from "@fanfold/job";

export interface ExplainedStep {
  readonly what: string;
  /** `builtIn`: the engine's own code. `user`: a function of the job. */
  readonly runs: "builtIn" | "user";
}

export function stepsOf(kind: Stage["kind"], job: AnyJob, options: PathOptions): readonly ExplainedStep[] {
  const path = recordPathOf(job, options);
  const { reader } = job.input;
  const read = (reader.kind === "source" ? user : builtIn)(`read ${formatName(reader)}`);
  const write = builtIn(`write ${job.output === undefined ? "jsonLines" : formatName(job.output.writer)}`);
  if (kind === "sample") return [read, mapStep(job, { kind: "records" }), builtIn("sample keys")];
  if (kind === "reduce")
    return [builtIn("fetch segments"), builtIn("merge by key"), reduceStep(job, path), write];
  if (job.reduce === undefined) return [read, mapStep(job, path.map), write];
  const rest = [builtIn("sort by key"), builtIn("write segment")];
  return [read, mapStep(job, path.map), ...combineSteps(programOfJob(job, "map").exchanges[0]!), ...rest];
}

export function mapStep({ map }: Pick<AnyJob, "map">, path: TaskPath["map"]): ExplainedStep {
  const spec = mapperSpecOf(map);
  if (spec === undefined && path.kind === "records") return user("map");
  const where = {
    words: "on the bytes of the input, word by word",
    fields: "on the bytes of the input, field by field",
    pairs: "on the bytes of the input, field by field",
    fixedRecords: "on whole blocks of records",
    records: "on each record",
  }[path.kind];
  return builtIn(
    `${spec === undefined ? "emit the fields that map names" : `map by ${spec.kind}()`} ${where}`,
  );
}

export function reduceStep({ reduce }: Shuffle, path: TaskPath): ExplainedStep {
  if (isIdentity(reduce))
    return builtIn(`pass pairs through${path.reduce === "undecoded" ? " as bytes" : ""}`);
  if (typeof reduce !== "object") return user("reduce");
  return builtIn(
    `reduce by ${aggregatorText(reduce) || "key"}${path.reduce === "numbers" ? " in a flat table" : ""}`,
  );
}

/** @param name the name of the step that reads the shuffle */
export function combineSteps(shuffle: Shuffle, name?: string): readonly ExplainedStep[] {
  const what = name === undefined ? "" : ` "${name}"`;
  const { combine } = shuffle;
  const { begun, keeps } = aggregationOf(shuffle);
  const table = keeps === "numbers" ? " in a flat table, while values are numbers" : "";
  if (begun?.kind === "count" && keeps === "numbers")
    return [builtIn(`pre-aggregate${what} by count() in a flat table`)];
  if (begun !== undefined)
    return [builtIn(`pre-aggregate${what} by ${aggregatorText(begun) || "key"}${table}`)];
  if (combine === undefined) return [];
  if (typeof combine === "function") return [user("combine")];
  return [builtIn(`combine${what} by ${combine.kind}()${table}`)];
}

export function builtIn(what: string): ExplainedStep {
  return { what, runs: "builtIn" };
}

export function user(what: string): ExplainedStep {
  return { what, runs: "user" };
}
