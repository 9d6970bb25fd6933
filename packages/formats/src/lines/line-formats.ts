/** Plain text: `textLines()`, `words()`, `splitFields()`, `wholeFiles()` and `tsv()`. */

import type { RecordBatch } from "@fanfold/records";
import type { FormatReader, FormatWriter, ReaderOf, WriterOf } from "../format.js";
import { textOutput } from "../output-compression.js";
import { isMalformed } from "../text/malformed.js";
import { lineRecords, textReader } from "../text/text-batches.js";
import { textLineBatch } from "../text/text-lines.js";
import { LinesSink, TsvSink } from "./line-sinks.js";
import { splitFieldsParser } from "./split-fields.js";
import { wholeFileBatch } from "./whole-file.js";
import { wordParser } from "./word-records.js";
export const textLinesReader: FormatReader<ReaderOf<"textLines">> = textReader({
  records: (_, session) => lineRecords(textLineBatch, session),
});

export const wordsReader: FormatReader<ReaderOf<"words">> = textReader({
  records: (spec, session) => lineRecords(wordParser(spec, session), session),
});

export const splitFieldsReader: FormatReader<ReaderOf<"splitFields">> = textReader({
  records: (spec, session) => lineRecords(splitFieldsParser(spec, session), session),
});

export const wholeFilesReader: FormatReader<ReaderOf<"wholeFiles">> = {
  async *read(spec, { bytes, file, isCompressed }, { session, recordBytesMax, warn }) {
    const { path, fileBytes } = file.range;
    const context = { path, spec, recordBytesMax, warn };
    yield await wholeFileBatch(bytes, isCompressed ? 0 : fileBytes, context, file).catch(
      (error: unknown): RecordBatch => {
        if (!session.skipsMalformed || !isMalformed(error)) throw error;
        return { path, records: [], offsetOf: () => 0, malformed: [error], inputBytes: file.takeBytesRead() };
      },
    );
  },
};

export const textLinesWriter: FormatWriter<WriterOf<"textLines">> = {
  open: (spec, fileStem) => new LinesSink(...textOutput(`${fileStem}.txt`, spec)),
};

export const tsvWriter: FormatWriter<WriterOf<"tsv">> = {
  open: (spec, fileStem) => new TsvSink(...textOutput(`${fileStem}.tsv`, spec)),
};
