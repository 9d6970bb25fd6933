/** Finds the options that a job's tables and its inputs of `newFiles()` and `newRows()` give its output, and refuses what cannot be committed safely. */
import type { Compiled } from "@fanfold/dataflow";
import {
  extensionOf,
  FanfoldError,
  isInCatalog,
  isLoadedOnce,
  isMergeOutput,
  loaderOf,
  type OutputMode,
  type OutputOptions,
  syncOfNewFilesProblem,
  type UpsertSpec,
  type WriterSpec,
  withFlags,
} from "@fanfold/job";
import { type PipelineSteps, usedBy } from "@fanfold/planner";
import { resolveLocation } from "@fanfold/stores";
import { fileList } from "./given-inputs.js";

interface Given {
  readonly folders?: object;
  readonly mode?: OutputMode;
  readonly force?: boolean;
  readonly incremental?: boolean;
  readonly reload?: string | readonly string[];
}

/** Returns the job's outputs, if any is a table with a transaction log, such as a Delta table. @throws `JOB_INVALID`, `USAGE` */
export function outputTablesOf(
  { job, pipeline, sources }: Compiled,
  given: Given,
): Pick<OutputOptions, "tables"> {
  const named = Object.entries(job?.outputs ?? {}).filter(([name]) => job?.sinks?.[name] === undefined);
  const outputs: readonly { readonly name?: string; readonly writer: WriterSpec | undefined }[] =
    pipeline?.outputs.filter(({ name, sink }) => sink === undefined && !isMergeOutput(name)) ?? [
      { writer: job?.output?.writer },
      ...named.map(([name, { writer }]) => ({ name, writer })),
    ];
  const kind = outputs.find(({ writer }) => writer?.table !== undefined)?.writer?.table?.kind;
  if (kind === undefined) return {};
  if (job !== undefined && named.length + Object.keys(given.folders ?? {}).length > 0)
    throw new FanfoldError(
      "JOB_INVALID",
      `${kind}() must be the only file output of a job. A pipeline can write several tables.`,
    );
  for (const { kind, upsert } of outputs.flatMap(({ writer }) => writer?.table ?? [])) {
    if (upsert === undefined) continue;
    checkUpsert(kind, upsert, { ...given, isJob: job !== undefined });
    if (upsert.mode === "sync" && upsert.within === undefined && isLoad(sources))
      throw new FanfoldError("JOB_INVALID", `${kind}(): ${syncOfNewFilesProblem}.`);
  }
  const listed = outputs.find(({ writer }) => isInCatalog(writer))?.writer?.table?.kind;
  if (listed !== undefined && given.incremental === true)
    throw new FanfoldError(
      "USAGE",
      `--incremental cannot write ${listed}(). To read only what is new, use newFiles() or newRows().`,
    );
  const plain = outputs.find(({ writer }) => writer?.table === undefined);
  if (plain !== undefined && given.incremental === true && given.mode === undefined && given.force !== true)
    throw new FanfoldError(
      "USAGE",
      `With --incremental, the plain files of ${plain.name} can stand beside a ${kind}() table only with --force or --mode replace-partitions.`,
    );
  return {
    tables: outputs.map(({ name, writer }) => ({
      ...(name !== undefined && name !== "part" && { name }),
      // A custom writer has functions, which cannot be logged.
      writer: writer!.table === undefined ? ({ kind: writer!.kind } as WriterSpec) : writer!,
    })),
  };
}

function isLoad(sources: Compiled["sources"]): boolean {
  return sources.some(({ reader }) => isLoadedOnce(reader));
}

function checkUpsert(
  kind: string,
  upsert: UpsertSpec,
  { mode, incremental, isJob }: Given & { isJob: boolean },
): void {
  const option = upsert.mode ?? "upsert";
  if (isJob)
    throw new FanfoldError(
      "JOB_INVALID",
      `${kind}() with ${option} adds stages to a plan, so it needs a pipeline: use definePipeline() and write().`,
    );
  const instead =
    option === "sync"
      ? withFlags`to keep the other partitions, leave out --mode and name the partition columns in within, as in within: "day"`
      : withFlags`use --mode append`;
  if (mode === "replace-partitions" || incremental === true)
    throw new FanfoldError(
      "USAGE",
      `${kind}() with ${option} cannot be used with ${incremental ? "--incremental; to read only new files, use newFiles()" : withFlags`--mode replace-partitions; ${instead}`}.`,
    );
}

/** @throws `USAGE` if a repeat of the run would add its rows to the stored totals again */
export function checkCombining(
  { pipeline, sinks }: Compiled,
  { loading, once, mode, force }: OutputOptions,
): void {
  const combines =
    Object.values(sinks).some((sink) => extensionOf(sink)?.upsert?.combine) ||
    (mode === "append" && !force && pipeline?.outputs.some(({ writer }) => writer.table?.upsert?.combine));
  if (!combines) return;
  if ((loading ?? once) === undefined)
    throw new FanfoldError(
      "USAGE",
      withFlags`combine would add the rows again if the run were repeated. Read the input with newFiles() or newRows(), or give the run a key with --once.`,
    );
  if (loading?.reload.length)
    throw new FanfoldError(
      "USAGE",
      withFlags`--reload would add a file's rows to the totals of combine a second time. Load all files into a new table.`,
    );
}

/** @throws `JOB_INVALID` if an output could not take each new file exactly once, `USAGE` */
export function loadingOf(
  { name, sources, sinks, pipeline }: Compiled,
  given: Given,
): Pick<OutputOptions, "loading"> {
  const reload = fileList(given.reload ?? []).map((glob) => resolveLocation(glob));
  if (reload.length > 0 && !sources.some(({ reader }) => "newFiles" in reader))
    throw new FanfoldError("USAGE", withFlags`--reload is for an input of newFiles(), and ${name} has none.`);
  if (!isLoad(sources)) return {};
  const loader = loaderOf(sources);
  const custom = Object.keys(sinks).find((output) => extensionOf(sinks[output]) === undefined);
  if (custom !== undefined)
    throw new FanfoldError(
      "JOB_INVALID",
      `The sink of the output ${custom} cannot record what it has loaded, so ${loader} could load rows twice. Write to delta(), iceberg(), postgresSink() or files.`,
    );
  if (given.incremental === true)
    throw new FanfoldError(
      "USAGE",
      `--incremental gives the result over all input, so it cannot be used with ${loader}.`,
    );
  const checks = pipeline === undefined ? [] : checksOfNewRows(pipeline);
  return { loading: { name, reload, ...(checks.length > 0 && { checks }) } };
}

/** Returns the checks with a minimum of rows that depend on an input of `newFiles()`. */
function checksOfNewRows({ steps, sources }: PipelineSteps): readonly string[] {
  const isNew: boolean[] = [];
  for (const step of steps)
    isNew.push(
      step.type === "input" ? isLoad([sources[step.source]!]) : usedBy(step).some((id) => isNew[id]),
    );
  return steps.flatMap((step, id) =>
    step.type === "verdict" && step.min > 0 && isNew[id] ? step.label : [],
  );
}
