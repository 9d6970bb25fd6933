/** The reader and writer of `jsonLines()`. */

import { RewrittenBytes } from "../../bytes/rewritten-bytes.js";
import type { FormatReader, FormatWriter, ReaderOf, WriterOf } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { openRange } from "../open-input.js";
import type { ReadSession } from "../text/block-batch.js";
import type { BatchParser } from "../text/text-batches.js";
import { lineRecords, textReader } from "../text/text-batches.js";
import type { TextInput } from "../text/text-input.js";
import { plainInputOf, unitsOf } from "../text/text-input.js";
import { documentToLines, isDocument, isJsonDocument } from "./json-document.js";
import { jsonFieldParser, jsonLineBatch, rounded } from "./json-lines.js";
import { JsonLinesSink } from "./json-sink.js";

type JsonSpec = ReaderOf<"jsonLines">;

export const jsonReader: FormatReader<JsonSpec> = {
  ...textReader<JsonSpec>({
    open: valueLinesOf,
    records: (spec, session) => lineRecords(parserOf(spec, session), session),
    // A JSON document cannot be shortened to a sample, because its beginning is not valid without its end.
    wholeRecordsIn: (lines) => (isJsonDocument(lines.toString(), false) === true ? 0 : lines.length),
  }),
  async cuts(spec, file, wanted) {
    if (spec.lines) return wanted;
    const input = await openRange(file);
    try {
      return (await valueLinesOf(input, spec)).isDocument === true ? [] : wanted;
    } finally {
      input.close();
    }
  },
  bigintAdvice: ({ fields }) =>
    fields === undefined ? 'jsonLines({ longNumbers: "round" }) gives rounded numbers instead' : undefined,
};

export const jsonWriter: FormatWriter<WriterOf<"jsonLines">> = {
  open: ({ dates }, fileStem) => new JsonLinesSink(`${fileStem}.jsonl`, dates),
};

function parserOf({ fields, longNumbers }: JsonSpec, session: ReadSession): BatchParser {
  const rounds = longNumbers === "round";
  if (fields !== undefined) return jsonFieldParser(fields, session, rounds);
  return (block, context) => jsonLineBatch(block, context, rounds ? rounded : undefined);
}

/** Returns the text with one value per line, also if the file is a JSON document. */
async function valueLinesOf(input: OpenInput, spec: JsonSpec): Promise<TextInput> {
  const text = await plainInputOf(input, spec);
  const { path } = input.file.range;
  if (spec.lines || !(await isDocument(path, text.peek, text.form.encoding))) return text;
  const bytes = new RewrittenBytes(text.bytes, documentToLines(path, unitsOf(text.form)));
  return { ...text, bytes, isDocument: true };
}
