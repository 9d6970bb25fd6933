/**
 * Reads the rows of Arrow files and streams. A record batch belongs to the range that has its first byte, so files can be cut anywhere
 * before anybody has looked into them.
 */
import type { RecordBatch } from "@fanfold/dataflow";
import type { ArrowSpec } from "@fanfold/job";
import type { Table } from "@uwdata/flechette";
import { inputName } from "../../bytes/standard-input.js";
import type { StoredCells } from "../columns/table-columns.js";
import { batchRows, TableRows } from "../columns/table-rows.js";
import { corrupt, unsupported } from "../file-errors.js";
import type { FileLook, ReadContext } from "../format.js";
import type { OpenInput } from "../open-input.js";
import type { Warn } from "../reader-warning.js";
import { type ArrowInput, type Message, openArrow } from "./arrow-input.js";
import { type ArrowLibrary, arrowLibrary, loadZstdReader } from "./arrow-library.js";
import { rawValues, storedColumnsOf } from "./arrow-values.js";

/**
 * The offset of a record is the number of its row in the file.
 *
 * @throws `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `RECORD_MALFORMED`
 */
export async function* arrowBatches(
  spec: ArrowSpec,
  input: OpenInput,
  context: ReadContext,
): AsyncGenerator<RecordBatch, void, undefined> {
  const { file } = input;
  const { path } = file.range;
  const warn: Warn = (kind, reason) => context.warn(kind, `${inputName(path)}: ${reason}`);
  try {
    const { library, opened, rows } = await openTable(spec, input, warn);
    let row = await opened.rowsBefore();
    for await (const table of tablesOf(opened, library)) {
      for (const [batch, count] of table.counts.entries()) {
        for (let at = 0; at < count; at += batchRows) {
          const to = Math.min(count, at + batchRows);
          const place = { from: row + at, to: row + to, inputBytes: file.takeBytesRead() };
          const cellsOf = (column: number): StoredCells => ({
            values: table.columns[column]!.data[batch]!.slice(at, to),
          });
          yield rows.rows(cellsOf, place, context.session.keepsGoing);
        }
        row += count;
      }
    }
  } catch (error) {
    throw corrupt(file.range, error);
  }
  // Also where no batch begins: all ranges add up to the size of the file.
  yield { path, records: [], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

/** Says what a file has. @throws as `arrowBatches` does before the first row. */
export async function describeArrow(spec: ArrowSpec, input: OpenInput): Promise<FileLook> {
  try {
    const { opened, rows } = await openTable(spec, input, () => undefined);
    const count = opened.batchCount;
    const batches = count === undefined ? "a stream" : `${count} record batch${count === 1 ? "" : "es"}`;
    return { written: `${rows.description} in ${batches}`, columns: rows.names };
  } catch (error) {
    throw corrupt(input.file.range, error);
  }
}

async function openTable(
  spec: ArrowSpec,
  input: OpenInput,
  warn: Warn,
): Promise<{ readonly library: ArrowLibrary; readonly opened: ArrowInput; readonly rows: TableRows }> {
  const { path } = input.file.range;
  const opened = await openArrow(input);
  const library = await arrowLibrary();
  const { schema } = library.tableFromIPC([opened.schema]);
  if (schema.endianness) throw unsupported(path, "is big-endian; write it again on a little-endian machine");
  const columns = storedColumnsOf(schema.fields, library, path);
  return {
    library,
    opened,
    rows: new TableRows(spec, { path, columns, hasRows: opened.batchCount !== 0 }, warn),
  };
}

/** Some record batches, decoded. */
interface DecodedBatches {
  readonly columns: Table["children"];
  /** The rows of each batch. */
  readonly counts: readonly number[];
}

/** Small batches are decoded together, up to this size. */
const groupBytesMin = 256 * 1024;

/**
 * Flechette decodes the schema and all dictionaries again for each group of batches. A group is at least as large as those, so that the
 * time stays linear.
 */
async function* tablesOf(
  input: ArrowInput,
  library: ArrowLibrary,
): AsyncGenerator<DecodedBatches, void, undefined> {
  let dictionaries: Message[] = [];
  let group: Message[] = [];
  let bytesLacking = Math.max(groupBytesMin, input.schema.length);
  const decoded = (): DecodedBatches => {
    const { children } = library.tableFromIPC([input.schema, ...group.map(({ bytes }) => bytes)], rawValues);
    const counts = group.flatMap(({ type, rows }) => (type === "batch" ? rows : []));
    if (children.some(({ data }) => data.some(({ length }, batch) => length !== counts[batch])))
      throw new Error("the columns of a batch differ in length");
    return { columns: children, counts };
  };
  for await (const message of input.messages()) {
    const { type, dictionary } = message;
    if (type === "schema")
      throw new Error("it has a second schema; pass concatenated streams as separate files");
    if (message.isZstd) await loadZstdReader();
    if (dictionary?.isDelta === false)
      dictionaries = dictionaries.filter((other) => other.dictionary?.id !== dictionary.id);
    if (dictionary !== undefined) dictionaries.push(message);
    group.push(message);
    bytesLacking -= message.bytes.length;
    if (type !== "batch" || bytesLacking > 0) continue;
    yield decoded();
    group = [...dictionaries];
    bytesLacking = Math.max(
      groupBytesMin,
      group.reduce((sum, { bytes }) => sum + bytes.length, input.schema.length),
    );
  }
  if (group.some(({ type }) => type === "batch")) yield decoded();
}
