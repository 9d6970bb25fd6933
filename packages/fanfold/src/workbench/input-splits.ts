/** The splits of a job's inputs, planned in this process. */
import type { Compiled } from "@fanfold/dataflow";
import { fileReaderOf, type Split } from "@fanfold/job";
import type { JobSpec } from "@fanfold/scheduler";
import { planSplits, splitsOfSource } from "@fanfold/storage";

/**
 * Lists the files of each input, or asks the source for its splits.
 *
 * @param excludes paths to leave out, as for `planSplits`
 * @throws as `planSplits` and `splitsOfSource`
 */
export async function splitsOfInputs(
  code: Compiled,
  { inputs, reader, sources = [{ inputs, reader }], options }: JobSpec,
  { params, excludes = [] }: { readonly params: unknown; readonly excludes?: readonly string[] },
): Promise<readonly (readonly Split[])[]> {
  const { splitBytes, keepsNumbers } = options;
  const splits: (readonly Split[])[] = [];
  for (const [index, given] of sources.entries()) {
    const { reader } = code.sources[index]!;
    splits.push(
      reader.kind === "source"
        ? await splitsOfSource(reader, { params, splitBytes })
        : await planSplits({
            inputs: given.inputs,
            reader: fileReaderOf(given.reader),
            splitBytes,
            keepsNumbers,
            excludes,
          }),
    );
  }
  return splits;
}
