/** The reader of `csv()`. */

import { basename } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { CsvReaderSpec, CsvWriterSpec, InputRange } from "@fanfold/job";
import { overreadBytes, recordBytesMax } from "@fanfold/stores";
import type { FormatReader, FormatWriter, ReaderOf } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { openRange } from "../open-input.js";
import { ReadSession } from "../text/block-batch.js";
import { showBeginning, textReader } from "../text/text-batches.js";
import type { TextInput } from "../text/text-input.js";
import { plainInputOf, rulesOf } from "../text/text-input.js";
import { CsvRecords } from "./csv-records.js";
import { CsvSink } from "./csv-sink.js";
import { RowStarts } from "./row-starts.js";
export const csvReader: FormatReader<ReaderOf<"csv">> = {
  ...textReader<ReaderOf<"csv">>({
    records: (spec, session) => new CsvRecords(spec, session),
  }),
  async look(spec, input) {
    const { records } = await beginTable(spec, input);
    return { written: records.description, columns: records.columns };
  },
  cuts: async (spec, file, wanted) => (spec.isMultiline ? await rowStartsIn(spec, file, wanted) : wanted),
};

/** The name of a job's main output, which takes pairs. The output of a chain may have it too, and then has `takesRows`. */
const mainOutputName = "part";

export const csvWriter: FormatWriter<CsvWriterSpec> = {
  open: (spec, fileStem) =>
    new CsvSink(`${fileStem}.csv`, spec, basename(fileStem) === mainOutputName && !("takesRows" in spec)),
};

/** Finds the dialect of a file, and the position of its first row. */
async function beginTable(
  spec: CsvReaderSpec,
  input: OpenInput,
): Promise<{ readonly text: TextInput; readonly records: CsvRecords; readonly first: number }> {
  const text = await plainInputOf(input, spec);
  const records = new CsvRecords(spec, new ReadSession(false));
  const context = { path: input.file.range.path, decoding: rulesOf(spec, text.form), recordBytesMax };
  return { text, records, first: await showBeginning(text, records, context) };
}

/**
 * The bytes scanned per turn of the event loop. More would fall out of the CPU cache between reading and
 * scanning.
 */
const scannedAtOnce = 64 * 1024;

/**
 * Finds split points in a CSV file whose fields may contain line breaks. For each wanted position, it returns
 * the start of the next row, if that can be determined without parsing the rows.
 *
 * @param wanted positions, ascending
 */
async function rowStartsIn(
  reader: CsvReaderSpec,
  range: InputRange,
  wanted: readonly number[],
): Promise<readonly number[]> {
  using input = await openRange(range);
  const { text, records, first } = await beginTable(reader, input);
  const { encoding, endsInReturns } = text.form;
  const hasBytes = encoding === undefined || (encoding.keepsAscii && encoding.bytesPerCharacter === 1);
  if (input.isCompressed || endsInReturns || !hasBytes || !RowStarts.canTell(records.style)) return [];
  const starts = new RowStarts(records.style, first, wanted);
  input.file.willRead?.([
    { start: first, end: Math.min(range.fileBytes, (wanted.at(-1) ?? first) + 2 * overreadBytes) },
  ]);
  text.goTo(first);
  const buffer = Buffer.allocUnsafeSlow(scannedAtOnce);
  while (!starts.isDone) {
    const count = await text.bytes.read(buffer, 0, buffer.length);
    if (count === 0 || !starts.take(buffer.subarray(0, count))) break;
    await setImmediate();
  }
  return starts.found;
}
