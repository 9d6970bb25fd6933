/** Finds what a run does to its outputs, so that a cluster can tell which retries and backfills are harmless. */
import type { Compiled } from "@fanfold/dataflow";
import { extensionOf, isInCatalog, isMergeOutput, type OutputOptions, type WriterSpec } from "@fanfold/job";
import type { OutputEffect, SpecOptions } from "@fanfold/scheduler";

export function outputEffectsIn(
  { job, pipeline, sinks }: Compiled,
  options: OutputOptions,
): Pick<SpecOptions, "outputEffects" | "dependsOnOrder"> {
  const outputs = pipeline?.outputs.filter(
    ({ name, sink }) => sink === undefined && !isMergeOutput(name),
  ) ?? [
    { writer: job?.output?.writer, isWrittenByCalls: false },
    ...Object.entries(job?.outputs ?? {}).flatMap(([name, { writer }]) =>
      name in sinks ? [] : { writer, isWrittenByCalls: false },
    ),
  ];
  const effects = new Set<OutputEffect>([
    ...outputs.flatMap(({ writer, isWrittenByCalls }): OutputEffect[] =>
      isWrittenByCalls ? ["adds", "writesEarly"] : effectsOfFiles(writer, options),
    ),
    ...Object.values(sinks).flatMap((sink): OutputEffect[] => {
      const { replacesAll, isKeyed, upsert } = extensionOf(sink) ?? {};
      if (upsert?.combine) return ["adds"];
      return replacesAll ? ["replacesAll"] : isKeyed || options.partition ? [] : ["adds"];
    }),
  ]);
  // A load takes each file or key once, whatever its due time.
  if ((options.loading ?? options.once) !== undefined && !effects.has("writesEarly")) effects.delete("adds");
  const merges = [
    ...outputs.flatMap(({ writer }) => writer?.table?.upsert ?? []),
    ...Object.values(sinks).flatMap((sink) => (extensionOf(sink)?.isKeyed ? extensionOf(sink)!.upsert! : [])),
  ];
  const dependsOnOrder = merges.some(({ newer }) => newer === undefined);
  return { outputEffects: [...effects], ...(dependsOnOrder && { dependsOnOrder }) };
}

function effectsOfFiles(writer: WriterSpec | undefined, { mode }: OutputOptions): OutputEffect[] {
  const upsert = writer?.table?.upsert;
  if (mode === undefined || (upsert?.mode === "sync" && upsert.within === undefined)) return ["replacesAll"];
  if (upsert !== undefined) return upsert.combine ? ["adds"] : [];
  if (mode === "append") return ["adds"];
  return writer?.folders === undefined && !isInCatalog(writer) ? ["replacesAll"] : [];
}
