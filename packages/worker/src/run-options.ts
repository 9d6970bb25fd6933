/** Hands a run's key and partition to its folder and its sinks. */
import { type OutputOptions, outputOptionsOf, type SinkTransaction } from "@fanfold/job";

/** Returns the options for the output folder, which gets no key if it only stages the rows of sinks. */
export function folderOptionsOf(options: OutputOptions): OutputOptions {
  const { once, ...others } = outputOptionsOf(options);
  return once?.knownBy === "folder" ? { ...others, once } : others;
}

/** Returns the fields of a `SinkTransaction` that say which run it belongs to. */
export function runOfSinks(
  jobName: string,
  { once, partition }: { readonly [Name in "once" | "partition"]?: OutputOptions[Name] | undefined },
): Pick<SinkTransaction, "jobName" | "once" | "partition"> {
  return { jobName: once?.name ?? jobName, ...(once && { once: once.key }), ...(partition && { partition }) };
}
