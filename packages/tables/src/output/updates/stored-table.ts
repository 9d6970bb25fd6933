/** Finds out how the table that a job updates stores its rows: its files' extension, and the types and texts of its columns. */
import {
  ColumnNames,
  type ColumnType,
  fileRecords,
  folderValues,
  lookIntoFile,
  type StoredPart,
  type StoredType,
} from "@fanfold/formats";
import {
  FanfoldError,
  ownField,
  type ReaderSpec,
  type Split,
  textLines,
  type WriterSpec,
} from "@fanfold/job";
import { filesAt, manifestName } from "@fanfold/stores";
import { planSplits } from "../../input/plan-splits.js";
import type { PublishRequest } from "../publish-request.js";
import { extensionOf } from "../published-names.js";
import { filesOf, tableOf } from "../short-manifest.js";

export type Update = Pick<PublishRequest, "out" | "jobId">;

export interface StoredTable {
  /** Such as `.csv.gz`. */
  readonly extension: string;
  /** The first line of the first CSV file. */
  header?: string | undefined;
  /** The columns of Parquet or Arrow files. */
  readonly types: Map<string, ColumnType>;
  /** The nested types of the first Parquet or Arrow file, if it has any. */
  parts?: Map<string, Omit<StoredPart, "name">>;
  /** The columns of the first CSV file whose first rows have a day as a timestamp, if there are any. */
  longDays?: readonly string[];
  /** The first value of each wanted column that is stored as text, in a file or in a folder's name. */
  readonly texts: Map<string, string>;
}

/** The number of files in which a value of each wanted column is searched. */
const filesMax = 32;
/** The number of files after which the search for some that still exist ends. It is one page of a store's listing. */
const listedMax = 1_000;

/** Looks at the output's first file, and at further ones until each `wanted` column has had a value. Undefined if it has no rows. */
export function storedTable(
  update: Update,
  output: string,
  writer: { readonly kind: string },
  wanted: readonly string[] = [],
): Promise<StoredTable | undefined> {
  return fromEarlierFiles(update, output, async (paths, isCurrent) => {
    const open = new Set(wanted);
    let [table, files]: [StoredTable | undefined, number] = [undefined, 0];
    let existing: ReadonlySet<string> | undefined;
    for await (const path of paths) {
      if (existing?.has(path) === false) continue;
      table ??= { extension: extensionOf(path), types: new Map(), texts: new Map() };
      for (const [name, text] of folderValues(path.slice(update.out.length)))
        if (text !== null && open.delete(name)) table.texts.set(name, text);
      if (!table.extension.startsWith(writer.kind === "jsonLines" ? ".jsonl" : `.${writer.kind}`)) break;
      try {
        await lookInto(path, writer, { table, open, isFirst: files === 0 });
      } catch (error) {
        if (!(error instanceof FanfoldError && error.code === "INPUT_NOT_FOUND") || !(await isCurrent()))
          throw error;
        // Retention deletes the files that come first, and there may be too many to try each.
        existing ??= await someFilesLike(update.out, path);
        continue;
      }
      if (open.size === 0 || ++files === filesMax) break;
    }
    return table;
  });
}

async function lookInto(
  path: string,
  writer: { readonly kind: string },
  { table, open, isFirst }: { table: StoredTable; open: Set<string>; isFirst: boolean },
): Promise<void> {
  if (writer.kind === "csv" && table.header === undefined) {
    const lines = await firstRecordsOf(path, textLines().reader as ReaderSpec);
    table.header = lines[0] as string | undefined;
    if (lines.some((line) => String(line).includes(midnight)))
      table.longDays = await longDaysIn(path, writer as WriterSpec);
  }
  if (writer.kind === "parquet" || writer.kind === "arrow") {
    for (const [name, { declared, nested }] of (await typesIn(path, writer.kind)) ?? []) {
      const type = typeOf(declared);
      if ((type.kind !== "nothing" && open.delete(name)) || isFirst) table.types.set(name, type);
      if (nested !== undefined && isFirst) table.parts = (table.parts ?? new Map()).set(name, nested);
    }
  } else if (open.size > 0) await findTexts(path, writer as WriterSpec, open, table.texts);
}

/** Returns the paths of some existing files of the table that `path` belongs to. */
async function someFilesLike(out: string, path: string): Promise<ReadonlySet<string>> {
  const [prefix = ""] = /^[^=]*=|^[^/]*\/|^[^-]*-/.exec(path.slice(out.length + 1)) ?? [];
  const paths = new Set<string>();
  let pages = 0;
  for await (const page of (await filesAt(out)).list(prefix)) {
    for (const { name } of page) if (paths.add(`${out}/${name}`).size === listedMax) return paths;
    // A store with folders has a page for each partition.
    if (page.length > 0 && ++pages === filesMax) break;
  }
  return paths;
}

async function firstRecordsOf(path: string, reader: ReaderSpec): Promise<readonly unknown[]> {
  const split = await splitOfFile(path, reader);
  if (split === undefined) return [];
  for await (const { records } of fileRecords(reader, { skipsMalformed: true, isQuiet: true }).batches(split))
    if (records.length > 0) return records;
  return [];
}

export const midnight = "T00:00:00.000Z";

async function longDaysIn(path: string, writer: WriterSpec): Promise<readonly string[]> {
  const cells = (await firstRecordsOf(path, textReaderOf(writer))).flatMap((row) =>
    Object.entries(row as object),
  );
  return [
    ...new Set(
      cells.flatMap(([name, text]) => (String(text).slice("2026-03-02".length) === midnight ? name : [])),
    ),
  ];
}

function textReaderOf(writer: WriterSpec): ReaderSpec {
  if (writer.kind !== "csv") return { kind: "jsonLines", lines: true } as ReaderSpec;
  const { delimiter, quote, escape: escaping } = writer;
  return { kind: "csv", header: true, isMultiline: true, delimiter, quote, escape: escaping } as ReaderSpec;
}

/** Moves the `open` columns that have a value in a CSV or JSON file to `texts`. */
async function findTexts(
  path: string,
  writer: WriterSpec,
  open: Set<string>,
  texts: Map<string, string>,
): Promise<void> {
  const reader = textReaderOf(writer);
  const split = await splitOfFile(path, reader);
  if (split === undefined) return;
  for await (const { records } of fileRecords(reader, { skipsMalformed: true, isQuiet: true }).batches(
    split,
  )) {
    const header = writer.kind === "csv" ? new ColumnNames(Object.keys(Object(records[0]))) : undefined;
    for (const row of records.map(Object))
      for (const name of open) {
        // A CSV row would warn the user of a column that it lacks.
        if (header?.indexOf(name) === -1) continue;
        // JSON has the fields of a pair within its value.
        const text = String(ownField(row, name) ?? ownField(Object(row.value), name) ?? "");
        // A text without digits stands for a missing value.
        if (/\d/.test(text) && open.delete(name)) texts.set(name, text);
      }
    if (open.size === 0) return;
  }
}

/** Calls `read` with the files of an output that have rows, except the job's own. Returns `undefined` if there is no such table. */
async function fromEarlierFiles<T>(
  { out, jobId }: Update,
  output: string,
  read: (paths: AsyncIterable<string>, isCurrent: () => Promise<boolean>) => Promise<T>,
): Promise<T | undefined> {
  const files = await filesAt(out);
  async function* paths(): AsyncGenerator<string> {
    for await (const file of filesOf(files.parts(manifestName)))
      if (tableOf(file.name) === output && file.records > 0 && file.jobId !== jobId)
        yield `${out}/${file.name}`;
  }
  for (let head = await files.head(manifestName); head !== undefined;) {
    const before = head.jobId;
    try {
      return await read(paths(), async () => (await files.head(manifestName))?.jobId === before);
    } catch (error) {
      // Retry if another job has replaced the manifest or the file meanwhile.
      head = await files.head(manifestName);
      if (head?.jobId !== before) continue;
      // A damaged old file is no reason to refuse new ones.
      const damage = /^(INPUT_(NOT_FOUND|CORRUPT|UNSUPPORTED|ENCODING)|RECORD_\w+)$/;
      if (error instanceof FanfoldError && damage.test(error.code)) break;
      throw error;
    }
  }
  return undefined;
}

async function splitOfFile(path: string, reader: ReaderSpec): Promise<Split | undefined> {
  return (await planSplits({ inputs: [path], reader, splitBytes: undefined, warn: () => undefined }))[0];
}

async function typesIn(path: string, kind: string): Promise<ReadonlyMap<string, StoredType> | undefined> {
  const reader = { kind } as ReaderSpec;
  const range = (await splitOfFile(path, reader))?.ranges[0];
  const { columns, types } = range === undefined ? {} : await lookIntoFile(reader, range);
  return types && new Map(types.map((type, index) => [columns!.names[index]!, type]));
}

/**
 * Converts a declared type to a column type. `any` becomes the null type, because that is how a column
 * without a type is reported. A column of objects is reported as `any` too, but keeps the job's type in any
 * case.
 */
function typeOf(declared: string): ColumnType {
  const item = /^(.*?)\??\[\]$/.exec(declared)?.[1];
  if (item !== undefined) return { kind: "list", item: typeOf(item) };
  return { kind: declared === "any" ? "nothing" : declared } as ColumnType;
}
