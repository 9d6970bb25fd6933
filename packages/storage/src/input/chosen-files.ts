/** Lists the files of an input, without the partition folders that its `only` option or a job's conditions rule out. */
import { dirname } from "node:path";
import type { ReaderSpec, ScanRequest } from "@fanfold/job";
import { folderMayMatch, folderNulls } from "../formats/folders/folder-columns.js";
import { folderChoice } from "../formats/folders/folder-names.js";
import type { ListOptions, PlannedFile } from "./file-finder.js";
import { listInputFiles } from "./input-files.js";

export async function chosenFiles(
  {
    inputs,
    reader,
    where = [],
  }: { readonly inputs: readonly string[]; readonly reader: ReaderSpec } & Pick<ScanRequest, "where">,
  options: ListOptions,
): Promise<PlannedFile[]> {
  const { folders } = reader;
  const isInOnly = folders?.only && folderChoice(folders, (name) => folderNulls(reader, name));
  const list = (isChosen: ListOptions["isChosen"]): Promise<PlannedFile[]> =>
    listInputFiles(inputs, { ...options, isChosen });
  if (folders !== undefined && where.length > 0) {
    const mayMatch = folderMayMatch(reader, where);
    const isWanted = (path: string): boolean => {
      // A file name may look like a partition folder (`name=value`), but it does not define a partition value.
      const isLikeFile = /=.*\.[A-Za-z]\w*$/.test(path.slice(dirname(path).length));
      return mayMatch(isLikeFile ? dirname(path) : path);
    };
    const matching = await list((path) => isInOnly?.(path) !== false && isWanted(path));
    if (matching.some(({ bytes }) => bytes > 0)) return matching;
    // If the conditions rule out all files, read one anyway, and let the filter drop its rows. Without a
    // task, the outputs would not get their empty files.
    const first = (await list(isInOnly)).find(({ bytes }) => bytes > 0);
    if (first !== undefined) return [first];
  }
  const files = await list(isInOnly);
  if (isInOnly !== undefined && files.length === 0)
    options.warn?.(
      `inFolders: the "only" option selects no files by ${Object.keys(folders?.only ?? {}).join(" and ")}`,
    );
  return files;
}
