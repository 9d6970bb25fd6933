/**
 * Finds a job's outputs that are tables with a transaction log, such as Delta tables. They are committed
 * differently from plain files.
 */
import type { Compiled } from "@fanfold/dataflow";
import { FanfoldError, type OutputOptions, type WriterSpec } from "@fanfold/job";

/**
 * Returns the job's outputs that are such tables. @throws `JOB_INVALID` if the job also writes plain files, because
 * replacing their folder would remove the tables
 */
export function outputTablesOf(
  { job, pipeline }: Compiled,
  folders: object = {},
): Pick<OutputOptions, "tables"> {
  const named = Object.entries(job?.outputs ?? {}).filter(([name]) => job?.sinks?.[name] === undefined);
  const outputs: readonly { readonly name?: string; readonly writer: WriterSpec | undefined }[] =
    pipeline?.outputs.filter(({ sink }) => sink === undefined) ?? [
      { writer: job?.output?.writer },
      ...named.map(([name, { writer }]) => ({ name, writer })),
    ];
  const kind = outputs.find(({ writer }) => writer?.table !== undefined)?.writer?.table?.kind;
  if (kind === undefined) return {};
  if (job !== undefined && named.length + Object.keys(folders).length > 0)
    throw new FanfoldError(
      "JOB_INVALID",
      `${kind}() must be the only file output of a job. A pipeline can write several tables.`,
    );
  const plain = outputs.find(({ writer }) => writer?.table?.kind !== kind);
  if (plain !== undefined)
    throw new FanfoldError(
      "JOB_INVALID",
      `The output ${plain.name} is plain files, which cannot share the output folder with a ${kind}() table. Write it with ${kind}() too, or to a sink.`,
    );
  return {
    tables: outputs.map(({ name, writer }) => ({ ...(name !== undefined && { name }), writer: writer! })),
  };
}
