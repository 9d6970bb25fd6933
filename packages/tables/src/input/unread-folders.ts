/**
 * Detects a partitioned table that is read without `inFolders`, so that its rows lack the partition columns.
 */

import { beginningOf, declaredFields, folderValues, lookIntoFile } from "@fanfold/formats";
import type { InputRange, ReaderSpec, ScanRequest } from "@fanfold/job";
import { readerFacts } from "@fanfold/job";

const headBytes = 64 * 1024;

/**
 * Returns a warning if the folders above `file` name columns that the file lacks, and that the job would get
 * with `inFolders` and may use.
 */
export async function unreadFoldersWarning(
  {
    reader,
    inputs,
    columns,
  }: { reader: ReaderSpec; inputs: readonly string[] } & Pick<ScanRequest, "columns">,
  file: InputRange,
): Promise<string | undefined> {
  const { kind, folders } = reader;
  if (!readerFacts[kind].hasColumns) return undefined;
  const declared = declaredFields(reader)?.map(({ name }) => name);
  // Do not warn about a partition column that is part of the input's own path, because the user already knows its value.
  const isNamed = (name: string): boolean =>
    inputs.some((input) => file.path.startsWith(input) && folderValues(`${input}/`).has(name));
  const wanted = [...folderValues(file.path).keys()].filter(
    (name) =>
      columns?.includes(name) !== false &&
      folders?.names.includes(name) !== true &&
      (declared?.includes(name) ?? !isNamed(name)),
  );
  if (wanted.length === 0) return undefined;
  const isInFile = await columnTest(reader, file).catch(() => () => true);
  const lacking = wanted.filter((name) => !isInFile(name));
  if (lacking.length === 0) return undefined;
  const names = JSON.stringify([...(folders?.names ?? []), ...lacking]);
  return `the rows of ${file.path} lack ${lacking.map((name) => `"${name}"`).join(" and ")}, which is in the names of its folders; read the table with inFolders(${names}, ${kind}(…))`;
}

/**
 * Returns a test for whether the file has a column. @throws if the file is malformed, which its reader
 * reports later
 */
async function columnTest(reader: ReaderSpec, file: InputRange): Promise<(name: string) => boolean> {
  const { columns } = await lookIntoFile({ ...reader, fields: undefined } as unknown as ReaderSpec, file);
  if (columns !== undefined) return (name) => columns.indexOf(name) >= 0;
  const head = await beginningOf(file, headBytes);
  return (name) => head.includes(JSON.stringify(name));
}
