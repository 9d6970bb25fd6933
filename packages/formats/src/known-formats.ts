/**
 * The registry of file formats, and the only place that selects one by its kind. A new kind does not compile until
 * it is listed here.
 */

import type { ReaderSpec } from "@fanfold/job";
import type { InternalWriterSpec } from "@fanfold/records";
import { arrowReader, arrowWriter } from "./arrow/arrow-format.js";
import { avroReader } from "./avro/avro-format.js";
import { fixedRecordsReader, fixedRecordsWriter, recordsWriter } from "./binary/binary-formats.js";
import { csvReader, csvWriter } from "./csv/csv-format.js";
import { wholeFilesWriter } from "./folders/whole-file-sink.js";
import type { FormatReader, FormatWriter, ReaderOf } from "./format.js";
import { jsonReader, jsonWriter } from "./json/json-format.js";
import {
  splitFieldsReader,
  textLinesReader,
  textLinesWriter,
  tsvWriter,
  wholeFilesReader,
  wordsReader,
} from "./lines/line-formats.js";
import { listedFileBatch } from "./listed-files.js";
import { ownReader, ownWriter } from "./own/own-format.js";
import { parquetReader, parquetWriter } from "./parquet/parquet-format.js";
import { xlsxReader, xlsxWriter } from "./xlsx/xlsx-format.js";

type InternalWriterOf<Kind> = Extract<InternalWriterSpec, { readonly kind: Kind }>;

const readers: { readonly [Kind in ReaderSpec["kind"]]: FormatReader<ReaderOf<Kind>> } = {
  textLines: textLinesReader,
  words: wordsReader,
  splitFields: splitFieldsReader,
  wholeFiles: wholeFilesReader,
  csv: csvReader,
  jsonLines: jsonReader,
  parquet: parquetReader,
  arrow: arrowReader,
  avro: avroReader,
  xlsx: xlsxReader,
  fixedRecords: fixedRecordsReader,
  own: ownReader,
  files: {
    read: async function* (_, { file }) {
      yield listedFileBatch(file.range);
    },
  },
};

const writers: { readonly [Kind in InternalWriterSpec["kind"]]: FormatWriter<InternalWriterOf<Kind>> } = {
  textLines: textLinesWriter,
  tsv: tsvWriter,
  wholeFiles: wholeFilesWriter,
  csv: csvWriter,
  jsonLines: jsonWriter,
  parquet: parquetWriter,
  arrow: arrowWriter,
  xlsx: xlsxWriter,
  fixedRecords: fixedRecordsWriter,
  records: recordsWriter,
  own: ownWriter,
};

export function formatReader({ kind }: ReaderSpec): FormatReader<ReaderSpec> {
  return readers[kind];
}

export function formatWriter({ kind }: InternalWriterSpec): FormatWriter<InternalWriterSpec> {
  return writers[kind];
}
