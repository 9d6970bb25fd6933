/**
 * Makes a task write in the forms of the table that it updates. The release that began the table may have ignored an option,
 * or known fewer types. Two forms of one value would be two groups for a reader, and two folders for one partition.
 *
 * Types that depend on the rows are adjusted at publication instead (`stored-types.ts`).
 */
import { DatePattern } from "@fanfold/formats";
import {
  type ColumnSpec,
  type CompressionOption,
  type DateColumn,
  isDecimalType,
  isExactTime,
  type OutputOptions,
  type Writer,
  type WriterSpec,
} from "@fanfold/job";
import { midnight, type StoredTable, storedTable, type Update } from "./stored-table.js";

export interface WritingTask {
  readonly program: {
    readonly outputs: {
      readonly main?: WriterSpec;
      readonly named?: Readonly<Record<string, Writer>> | undefined;
      readonly rows: readonly { readonly name: string; readonly writer: WriterSpec }[];
    };
  };
}

type UpdatingJob = Update & { readonly options: Pick<OutputOptions, "mode"> };

/** A task gives `warning` when it opens a file of this writer. */
type PlannedWriter = WriterSpec & { readonly planned?: readonly ColumnSpec[]; readonly warning?: string };

const textFormats: readonly string[] = ["csv", "jsonLines", "tsv", "textLines"];
const integerText = /^-?\d+$/;
const isoText = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/;

/** The tables of the latest job, whose tasks all ask the same. */
let latest: { readonly jobId: string; readonly tables: Map<string, StoredTable | undefined> } | undefined;

export async function withEarlierForms<Task extends WritingTask>(
  task: Task,
  job: UpdatingJob,
): Promise<Task> {
  const { program } = task;
  const { main, named, rows } = program.outputs;
  const adjusted = async <Output extends Writer>(name: string, output: Output): Promise<Output> => ({
    ...output,
    writer: await writerFor(job, name, output.writer),
  });
  const others = await Promise.all(
    Object.entries(named ?? {}).map(async ([name, each]) => [name, await adjusted(name, each)]),
  );
  const outputs = {
    ...program.outputs,
    ...(main && { main: await writerFor(job, "part", main) }),
    ...(named && { named: Object.fromEntries(others) }),
    rows: await Promise.all(rows.map((each) => adjusted(each.name, each))),
  };
  return { ...task, program: { ...program, outputs } };
}

async function writerFor(job: UpdatingJob, output: string, writer: PlannedWriter): Promise<PlannedWriter> {
  const isTyped = writer.kind === "parquet" || writer.kind === "arrow";
  const dates = "dates" in writer ? writer.dates : undefined;
  // A table without partitions is replaced as a whole, so only its days keep their form, for the programs that read it.
  const keepsFiles = job.options.mode === "append" || writer.folders !== undefined;
  const planned = isTyped && keepsFiles ? (writer.planned ?? []) : [];
  const wanted = [
    ...planned.filter(({ type }) => isExactTime(type) || isDecimalType(type)),
    ...(dates?.columns ?? []).filter(
      (column) => mayDiffer(column, writer) && (keepsFiles || column.type === "date"),
    ),
  ].map(({ name }) => name);
  const { compression } = writer as CompressionOption;
  const isCompressible =
    keepsFiles && !isTyped && (compression !== undefined || textFormats.includes(writer.kind));
  const shortensDays = writer.kind === "csv" && dates?.dateFormat === undefined;
  const table =
    wanted.length > 0 || isCompressible || shortensDays
      ? await cachedTable(job, output, writer, wanted)
      : undefined;
  if (table === undefined) return writer;
  const types = planned.map((column) => typeLike(table, column));
  const forms = dates?.columns.map((column) => formLike(table.texts.get(column.name), column)) ?? [];
  // Without a type, days were written as timestamps.
  const longDays = (shortensDays ? (table.longDays ?? []) : [])
    .filter((name) => !forms.some((column) => column.name === name))
    .map((name): DateColumn => ({ name, type: "timestamp" }));
  const stored = isCompressible ? compressionOf(table.extension, writer) : compression;
  const changed = [
    ...types.filter((each, n) => each !== planned[n]),
    ...forms.filter((each, n) => each !== dates!.columns[n] && each.type !== "timestamp"),
  ];
  const kept = [
    ...(stored === compression ? [] : [`${table.extension} files`]),
    ...changed.map(({ name }) => `the form of "${name}"`),
  ];
  const warning = `the output "${output}" keeps ${kept.join(" and ")}, as in the table's earlier files; to change that, write the whole table again`;
  return {
    ...writer,
    ...(stored !== compression && { compression: stored }),
    ...(types.length > 0 && { planned: types }),
    ...((dates || longDays.length > 0) && { dates: { ...dates, columns: [...forms, ...longDays] } }),
    ...(keepsFiles && table.header !== undefined && { earlier: { output, header: table.header } }),
    ...(kept.length > 0 && { warning }),
  } as PlannedWriter;
}

async function cachedTable(...request: Parameters<typeof storedTable>): Promise<StoredTable | undefined> {
  const [{ jobId }, output, , wanted] = request;
  if (latest?.jobId !== jobId) latest = { jobId, tables: new Map() };
  const [{ tables }, key] = [latest, JSON.stringify([output, wanted])];
  if (!tables.has(key)) tables.set(key, await storedTable(...request));
  return tables.get(key);
}

function compressionOf(extension: string, writer: WriterSpec): CompressionOption["compression"] {
  // A custom format may compress its files itself.
  if ("extension" in writer && /(?:gz|zst)$/.test(String(writer.extension)))
    return /(?:\.(?:gz|zst)){2}$/.test(extension) ? (writer as CompressionOption).compression : undefined;
  return extension.endsWith(".gz") ? "gzip" : extension.endsWith(".zst") ? "zstd" : undefined;
}

/** Without its type, an exact time was written as an integer, and a decimal as text. */
function typeLike({ types, texts }: StoredTable, column: ColumnSpec): ColumnSpec {
  const stored = types.get(column.name);
  const kind = stored?.kind === "list" ? stored.item.kind : stored?.kind;
  if (isExactTime(column.type) && (kind === "bigint" || integerText.test(texts.get(column.name) ?? "")))
    return { ...column, type: "bigint" };
  return isDecimalType(column.type) && !column.isDecimal && kind === "string"
    ? { ...column, type: kind }
    : column;
}

/** Whether some release has written this column of a text file in another form. */
function mayDiffer({ name, type, dateFormat, isPlanned }: DateColumn, writer: WriterSpec): boolean {
  if (type !== undefined && isExactTime(type)) return isPlanned === true || dateFormat !== undefined;
  if (isPlanned !== true || writer.folders?.names.includes(name)) return false;
  return type === "date" || (writer.kind === "csv" && writer.decimal === ",");
}

/** Returns the column that writes its values in the form of `text`. */
function formLike(text: string | undefined, column: DateColumn): DateColumn {
  const { name, type, dateFormat, isPlanned } = column;
  if (text === undefined || type === undefined) return column;
  if (type === "date") return text.endsWith(midnight) ? { name, type: "timestamp" } : column;
  if (isDecimalType(type)) return text.includes(".") ? { name } : column;
  const pattern = dateFormat === undefined ? undefined : DatePattern.of(dateFormat);
  // A pattern may itself write digits only, or ISO 8601.
  if (pattern?.write(new Date(0))?.replace(/\d/g, "0") === text.replace(/\d/g, "0")) return column;
  if (isPlanned && integerText.test(text)) return { name };
  const isPatternUsed = (pattern?.fractionDigits ?? 0) >= (type === "timestamp_us" ? 6 : 9);
  return isPatternUsed && isoText.test(text) ? { name, type } : column;
}
