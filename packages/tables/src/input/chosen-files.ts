/** Lists the files of an input, without the partition folders that its `only` option or a job's conditions rule out. */

import { folderChoice, folderMayMatch, folderNulls, folderValues } from "@fanfold/formats";
import { FanfoldError, type ReaderSpec, type ScanRequest, withoutQuery } from "@fanfold/job";
import type { ListOptions, PlannedFile } from "./file-finder.js";
import { listInputFiles } from "./input-files.js";
import { hasMarker, lateError } from "./late-inputs.js";

export async function chosenFiles(
  {
    inputs,
    reader,
    where = [],
  }: { readonly inputs: readonly string[]; readonly reader: ReaderSpec } & Pick<ScanRequest, "where">,
  options: ListOptions,
): Promise<PlannedFile[]> {
  const { folders, waitsFor } = reader;
  // The marker comes first, because the listing of a folder that is still being filled lacks files.
  for (const input of waitsFor === undefined ? [] : inputs)
    if (!(await hasMarker(input, waitsFor!))) throw lateError(input, waitsFor!);
  const isInOnly = folders?.only && folderChoice(folders, (name) => folderNulls(reader, name));
  // The search tests some files as if they were folders, so test each by its own path too.
  const list = async (isChosen: ListOptions["isChosen"]): Promise<PlannedFile[]> =>
    (
      await listInputFiles(inputs, {
        ...options,
        isChosen,
        omitsDocs: reader.omitsDocs,
        needsFiles: waitsFor === undefined,
      })
    ).filter(({ path }) => isChosen?.(path) !== false);
  if (folders !== undefined && where.length > 0) {
    const mayMatch = folderMayMatch(reader, where);
    let matching = await list((path) => isInOnly?.(path) !== false && mayMatch(path));
    // A file outside the partitions may be one that was skipped, found again through a link such as `latest`. Only a
    // full listing can tell, because it keeps the first path of each file.
    const isOutside = ({ path }: PlannedFile): boolean =>
      !folders.names.every((name) => folderValues(path).has(name));
    if (matching.some((file) => file.inode !== undefined && file.bytes > 0 && isOutside(file)))
      matching = (await list(isInOnly)).filter(({ path }) => mayMatch(path));
    if (matching.some(({ bytes }) => bytes > 0)) return matching;
    // If the conditions rule out all files, read one anyway, and let the filter drop its rows. Without a
    // task, the outputs would not get their empty files.
    const first = (await list(isInOnly)).find(({ bytes }) => bytes > 0);
    if (first !== undefined) return [first];
  }
  const files = await list(isInOnly);
  // The partition may be late, and an empty result would replace the last one.
  if (isInOnly !== undefined && files.length === 0 && options.selection === undefined)
    throw new FanfoldError(
      "INPUT_NOT_FOUND",
      `${inputs.map((path) => withoutQuery(path)).join(", ")} has no files in the folders that "only" selects: ${JSON.stringify(folders?.only)}`,
    );
  return files;
}
