/** Turns `once`, `partition`, `maxDeleted` and `recover` into options of a job's outputs, and refuses them where an output could not honour them. */
import type { Compiled } from "@fanfold/dataflow";
import {
  extensionOf,
  FanfoldError,
  isInCatalog,
  isMergeOutput,
  type OutputOptions,
  shownOption,
  type WriterSpec,
  withFlags,
} from "@fanfold/job";

interface Given extends Pick<OutputOptions, "mode" | "loading"> {
  readonly once?: string | undefined;
  readonly partition?: Readonly<Record<string, string | number>> | undefined;
  readonly maxDeleted?: number | undefined;
  readonly recover?: string | readonly string[] | undefined;
  readonly incremental?: boolean | undefined;
  readonly skipBadFiles?: number | undefined;
}

interface FileOutput {
  readonly name: string;
  readonly writer: WriterSpec | undefined;
}

const usage = (message: string): FanfoldError => new FanfoldError("USAGE", message);

/** @throws `USAGE` */
export function identityOf(
  code: Compiled,
  given: Given,
): Pick<OutputOptions, "once" | "partition" | "maxDeleted" | "recover" | "loading"> {
  const { loading } = given;
  const folders = fileOutputsOf(code).some(({ name }) => name === "part") ? [""] : foldersOf(code);
  const limit = {
    ...limitOf(given),
    ...recoveryOf(given),
    ...(loading && { loading: { ...loading, folders } }),
  };
  if (given.once === undefined && given.partition === undefined) return limit;
  const flag = given.once === undefined ? withFlags`--partition` : withFlags`--once`;
  if (code.pipeline?.outputs.some(({ isWrittenByCalls }) => isWrittenByCalls))
    throw usage(`${flag} cannot be used with writeBatches(), which writes before the commit.`);
  if (given.loading !== undefined)
    throw usage(
      `A key, partition or period cannot be used with newFiles(), which already loads each file once.`,
    );
  for (const [name, sink] of Object.entries(code.sinks))
    for (const option of ["once", "partition"] as const)
      if (given[option] !== undefined && !extensionOf(sink)?.knowsRuns && !sink.honors?.includes(option))
        throw usage(
          `The sink${name === "part" ? "" : ` of the output ${name}`} does not say that it acts on ${option}, so it could take rows twice. Make it use transaction.${option}, and give it honors: ["${option}"]. For a built-in sink, upgrade Fanfold in the job's project.`,
        );
  return {
    ...limit,
    ...(given.once !== undefined && { once: onceOf(code, given) }),
    ...(given.partition !== undefined && { partition: partitionOf(code, given) }),
  };
}

function recoveryOf({ recover }: Given): Pick<OutputOptions, "recover"> {
  if (recover === undefined) return {};
  const answers = [recover].flat();
  const unknown = answers.findIndex(
    (each) => !/^(?:all|ignore|missing|repeat|list=\d+|(?:name|finish|undo)=[\w.-]+)$/.test(each),
  );
  if (unknown < 0) return { recover: answers };
  throw usage(`To recover, give the answer that a refusal has shown, not ${shownOption(answers[unknown])}.`);
}

function limitOf({ maxDeleted, mode, partition }: Given): Pick<OutputOptions, "maxDeleted"> {
  if (maxDeleted === undefined) return {};
  if (typeof maxDeleted !== "number" || !(maxDeleted >= 0 && maxDeleted <= 1))
    throw usage(withFlags`--max-deleted takes a share from 0 to 1, not ${shownOption(maxDeleted)}.`);
  if (mode !== "replace-partitions")
    throw usage(
      withFlags`--max-deleted needs --mode replace-partitions. The limit of a sync is an option of its writer.`,
    );
  if (partition !== undefined)
    throw usage(
      withFlags`--max-deleted cannot be used with --partition, which replaces its partition even by no rows.`,
    );
  return { maxDeleted };
}

function onceOf(code: Compiled, { once: key, mode, incremental }: Given): NonNullable<OutputOptions["once"]> {
  // An empty key is usually a variable that was not set.
  if (typeof key !== "string" || !/^[^\p{Cc}\p{Cs}]{1,200}$/u.test(key))
    throw usage(withFlags`--once takes a text of 1 to 200 printable characters, not ${shownOption(key)}.`);
  if (incremental === true) throw usage("--once cannot be used with --incremental.");
  const hasFiles = fileOutputsOf(code).length > 0;
  if (hasFiles && mode === undefined)
    throw usage(
      withFlags`--once needs --mode append or --mode replace-partitions, because an output that is replaced as a whole forgets its keys.`,
    );
  const hasCustom = Object.values(code.sinks).some((sink) => extensionOf(sink) === undefined);
  const knownBy = hasFiles || (hasCustom && mode !== undefined) ? "folder" : hasCustom ? "nobody" : "sinks";
  const folders = foldersOf(code);
  return { name: code.name, key, knownBy, ...(folders.length > 0 && { folders }) };
}

/** Returns the subfolders of plain files. */
function foldersOf(code: Compiled): readonly string[] {
  return (code.pipeline ? fileOutputsOf(code) : []).flatMap(({ name, writer }) =>
    writer?.table || name === "part" ? [] : name,
  );
}

function partitionOf(
  code: Compiled,
  { partition, mode, skipBadFiles }: Given,
): NonNullable<OutputOptions["partition"]> {
  const entries =
    typeof partition === "object" && !Array.isArray(partition) ? Object.entries(partition ?? {}) : [];
  if (entries.length === 0) throw usage('partition takes columns with values, as in { day: "2026-03-01" }.');
  if (mode !== "replace-partitions") throw usage(withFlags`--partition needs --mode replace-partitions.`);
  if (skipBadFiles)
    throw usage(
      withFlags`--partition cannot be used in a run that may skip bad files, because their stored rows would be deleted.`,
    );
  const outputs = fileOutputsOf(code);
  if (code.job !== undefined && outputs.length > 1)
    throw usage("--partition cannot be used with the named file outputs of defineJob(). Use a pipeline.");
  for (const [column, value] of entries) {
    if (typeof value === "string" ? value === "" : !Number.isFinite(value))
      throw usage(
        `The partition ${column} needs a text or a number as its value, not ${shownOption(value)}.`,
      );
    // Only its catalog knows how a table is partitioned.
    const unfit = outputs.find(
      ({ writer }) => !isInCatalog(writer) && !writer?.folders?.names.includes(column),
    );
    if (unfit !== undefined)
      throw usage(
        `The output${unfit.name === "part" ? "" : ` ${unfit.name}`} is not partitioned by ${column}. Write it with inFolders() or partitionBy.`,
      );
  }
  return Object.fromEntries(entries.map(([column, value]) => [column, String(value)]));
}

function fileOutputsOf({ job, pipeline, sinks }: Compiled): readonly FileOutput[] {
  return (
    pipeline?.outputs.filter(({ name, sink }) => sink === undefined && !isMergeOutput(name)) ?? [
      { name: "part", writer: job?.output?.writer },
      ...Object.entries(job?.outputs ?? {}).flatMap(([name, { writer }]) =>
        name in sinks ? [] : { name, writer },
      ),
    ]
  );
}
