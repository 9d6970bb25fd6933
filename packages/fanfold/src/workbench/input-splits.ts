/** The splits of a job's inputs, planned in this process. */
import type { Compiled } from "@fanfold/dataflow";
import type { Split } from "@fanfold/job";
import type { JobSpec } from "@fanfold/scheduler";
import { listSplits } from "@fanfold/tables";

/**
 * With `slots`, the splits of an incremental job are combined as for that many slots.
 *
 * @throws the same errors as `listSplits`
 */
export function splitsOfInputs(
  code: Compiled,
  { inputs, reader, sources = [{ inputs, reader }], options }: JobSpec,
  {
    slots,
    ...given
  }: { readonly params: unknown; readonly excludes?: readonly string[]; readonly slots?: number },
): Promise<readonly (readonly Split[])[]> {
  const { splitBytes, keepsNumbers, incremental, tables, combinedInputs = [] } = options;
  const combining = slots === undefined ? undefined : { combinedInputs, slots };
  // Take sources from the compiled code, because those in the spec lack their functions.
  const withCode = sources.map((source, index) =>
    source.reader.kind === "source" ? { ...source, reader: code.sources[index]!.reader } : source,
  );
  return listSplits(withCode, {
    ...given,
    splitBytes,
    keepsNumbers,
    isStable: incremental,
    tables,
    combining,
  });
}
