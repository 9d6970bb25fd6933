/** The reader of `csv()`. */

import { basename } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { CsvReaderSpec, CsvWriterSpec, InputRange, Warn } from "@fanfold/job";
import { bytesAt, overreadBytes, recordBytesMax } from "@fanfold/stores";
import type { FormatReader, FormatWriter, ReaderOf } from "../format.js";
import type { OpenableRange, OpenInput } from "../open-input.js";
import { openRange } from "../open-input.js";
import { ReadSession } from "../text/block-batch.js";
import { showBeginning, textReader } from "../text/text-batches.js";
import type { TextInput } from "../text/text-input.js";
import { plainInputOf, rulesOf } from "../text/text-input.js";
import { CsvRecords } from "./csv-records.js";
import { CsvSink } from "./csv-sink.js";
import { type CsvFile, tailBytes } from "./csv-totals.js";
import { RowStarts } from "./row-starts.js";
export const csvReader: FormatReader<ReaderOf<"csv">> = {
  ...textReader<ReaderOf<"csv">>({
    records: (spec, session, input) => new CsvRecords(spec, session, fileOf(input)),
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

function fileOf(input: OpenInput): CsvFile {
  const { range } = input.file;
  return {
    input,
    async *rows(spec) {
      using whole = await openRange({ ...range, start: 0, end: range.fileBytes });
      const [session, warn] = [new ReadSession(true), (): void => undefined];
      const context = { session, warn, recordBytesMax, blockBytes: undefined, memory: undefined };
      for await (const { records } of csvReader.read(spec, whole, context)) yield records as string[][];
    },
  };
}

/** Warns of the row of totals that a task would find only after all other rows. It skips files whose end is costly to reach. */
export async function lookAtEnd(spec: CsvReaderSpec, range: OpenableRange, warn: Warn): Promise<void> {
  if (range.open !== undefined || spec.totals !== undefined) return;
  using input = await openRange(range);
  if (input.isCompressed) return;
  const { text, records, first } = await beginTable(spec, input, warn);
  const start = Math.max(first, range.fileBytes - tailBytes);
  if (text.form.endsInReturns || text.form.encoding?.keepsAscii === false) return;
  const tail = await bytesAt(input.file, start, range.fileBytes - start);
  const bytes = start === first ? tail : tail.subarray(tail.indexOf(10) + 1);
  const offset = range.fileBytes - bytes.length;
  const block = { bytes, length: bytes.length, offset, isLast: true, putBack: () => undefined };
  await records.prepare(block, range.path, text.form);
}

/** Finds the dialect of a file, and the position of its first row. */
async function beginTable(
  spec: CsvReaderSpec,
  input: OpenInput,
  warn?: Warn,
): Promise<{ readonly text: TextInput; readonly records: CsvRecords; readonly first: number }> {
  const text = await plainInputOf(input, spec);
  const records = new CsvRecords(spec, new ReadSession(false), fileOf(input));
  const context = {
    path: input.file.range.path,
    decoding: rulesOf(spec, text.form),
    recordBytesMax,
    ...(warn && { warn }),
  };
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
