/**
 * Reads the rows of Arrow files and streams. A record batch belongs to the range that contains its first
 * byte, so files can be split anywhere without opening them.
 */

import { type ArrowSpec, type Warn, withPrefix } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { inputName } from "@fanfold/stores";
import type { Table } from "@uwdata/flechette";
import type { ArrowLibrary } from "../columns/arrow-types.js";
import { pandasIndexOf, rowNumbers } from "../columns/pandas-index.js";
import type { StoredCells } from "../columns/table-columns.js";
import { batchRows, TableRows } from "../columns/table-rows.js";
import { corrupt, unsupported } from "../file-errors.js";
import type { FileLook, ReadContext } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { type ArrowInput, type Message, openArrow } from "./arrow-input.js";
import { arrowLibrary } from "./arrow-library.js";
import { type ArrowSchema, schemaOf } from "./arrow-schema.js";
import { rawValues, storedColumnsOf } from "./arrow-values.js";
import { BatchChecks } from "./batch-checks.js";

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
  const warn = withPrefix(`${inputName(path)}: `, context.warn);
  const reservation = context.memory?.open();
  try {
    const { rows, ...source } = await openTable(spec, input, { warn });
    let row = await source.opened.rowsBefore();
    for await (const table of tablesOf(source)) {
      // The library decodes only whole batches, so there is no way to do with less.
      reservation?.resize(table.storedBytes);
      for (const [batch, count] of table.counts.entries()) {
        for (let at = 0; at < count; at += batchRows) {
          const to = Math.min(count, at + batchRows);
          const place = { from: row + at, to: row + to, inputBytes: file.takeBytesRead() };
          const cellsOf = (column: number): StoredCells => ({
            values: table.columns[column]?.data[batch]?.slice(at, to) ?? rowNumbers(place.from, place.to),
          });
          yield rows.rows(cellsOf, place, context.session.skipsMalformed);
        }
        row += count;
      }
    }
  } catch (error) {
    throw corrupt(file.range, error);
  } finally {
    reservation?.resize(0);
  }
  // Yield even if no batch begins in this range, so that the bytes of all ranges add up to the file's size.
  yield { path, records: [], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

/** Describes a file's columns and batches. @throws the same errors as `arrowBatches` does before the first row */
export async function describeArrow(spec: ArrowSpec, input: OpenInput): Promise<FileLook> {
  try {
    const { opened, rows } = await openTable(spec, input, "describe");
    const count = opened.batchCount;
    const batches = count === undefined ? "a stream" : `${count} record batch${count === 1 ? "" : "es"}`;
    return { written: `${rows.description} in ${batches}`, columns: rows.names, types: rows.types };
  } catch (error) {
    throw corrupt(input.file.range, error);
  }
}

interface BatchSource {
  readonly library: ArrowLibrary;
  readonly opened: ArrowInput;
  readonly schema: ArrowSchema;
}

async function openTable(
  spec: ArrowSpec,
  input: OpenInput,
  purpose: "describe" | { readonly warn: Warn },
): Promise<BatchSource & { readonly rows: TableRows }> {
  const { path } = input.file.range;
  const warn = purpose === "describe" ? () => undefined : purpose.warn;
  const opened = await openArrow(input);
  const library = await arrowLibrary();
  const schema = schemaOf(opened.schema, library);
  if (schema.endianness) throw unsupported(path, "is big-endian; write it again on a little-endian machine");
  const stored = storedColumnsOf(schema.fields, library, path);
  const index = pandasIndexOf(schema.metadata?.get("pandas"), stored);
  // Counting rows is slow, so it is skipped when the file is only described.
  const hasIndex =
    index !== undefined && (purpose === "describe" || index.rows === (await opened.rowCount()));
  const columns = hasIndex ? [...stored, index.column] : stored;
  const rows = new TableRows(spec, { path, columns, hasRows: opened.batchCount !== 0 }, warn);
  return { library, opened, schema, rows };
}

/** The decoded columns of several consecutive record batches. */
interface DecodedBatches {
  readonly columns: Table["children"];
  /** The number of rows in each batch. */
  readonly counts: readonly number[];
  readonly storedBytes: number;
}

/** Small batches are decoded together, up to this size. */
const groupBytesMin = 256 * 1024;

/**
 * Flechette decodes the schema and all dictionaries again for each group of batches. A group is at least as large as those, so that the
 * time stays linear.
 */
async function* tablesOf({
  opened,
  schema,
  library,
}: BatchSource): AsyncGenerator<DecodedBatches, void, undefined> {
  const checks = new BatchChecks(schema, library);
  let dictionaries: Message[] = [];
  let group: Message[] = [];
  let bytesLacking = Math.max(groupBytesMin, schema.message.length);
  const decoded = (): DecodedBatches => {
    const { children } = library.tableFromIPC(
      [schema.message, ...group.map(({ bytes }) => bytes)],
      rawValues,
    );
    const counts = group.flatMap(({ type, rows }) => (type === "batch" ? rows : []));
    return {
      columns: children,
      counts,
      storedBytes: group.reduce((sum, { bytes }) => sum + bytes.length, 0),
    };
  };
  for await (const message of opened.messages()) {
    const { type, dictionary } = message;
    if (type === "schema")
      throw new Error("it has a second schema; pass concatenated streams as separate files");
    checks.check(message);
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
      group.reduce((sum, { bytes }) => sum + bytes.length, schema.message.length),
    );
  }
  if (group.some(({ type }) => type === "batch")) yield decoded();
}
