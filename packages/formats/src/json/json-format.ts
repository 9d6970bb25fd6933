/** The reader and writer of `jsonLines()`. */

import { RewrittenBytes } from "@fanfold/stores";
import type { FormatReader, FormatWriter, ReaderOf, WriterOf } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { openRange } from "../open-input.js";
import { textOutput } from "../output-compression.js";
import type { ReadSession } from "../text/block-batch.js";
import type { BatchParser, BlockRecords } from "../text/text-batches.js";
import { lineRecords, textReader } from "../text/text-batches.js";
import type { TextInput } from "../text/text-input.js";
import { plainInputOf, unitsOf } from "../text/text-input.js";
import { hasPlainNumbers, valueOfPart } from "../values/json-values.js";
import { isWrittenAsDouble } from "../values/whole-numbers.js";
import { arrayToLines } from "./array-at.js";
import { guessedParser } from "./guessed-records.js";
import { checkDocumentEncoding, documentToLines, isDocument } from "./json-document.js";
import { jsonFieldParser, jsonLineBatch, rounded } from "./json-lines.js";
import { JsonLinesSink } from "./json-sink.js";
import { lateParser } from "./late-lines.js";
import { type Picking, pickingParser } from "./picked-values.js";
import { unguessedFieldFinder } from "./upgrade-guesses.js";
import { isEarlierOutput } from "./upgrade-numbers.js";

type JsonSpec = ReaderOf<"jsonLines">;

export const jsonReader: FormatReader<JsonSpec> = {
  ...textReader<JsonSpec>({
    open: valueLinesOf,
    records: recordsOf,
  }),
  async cuts(spec, file, wanted) {
    if (spec.at !== undefined) return [];
    if (spec.lines) return wanted;
    using input = await openRange(file);
    return (await valueLinesOf(input, spec)).isDocument === true ? [] : wanted;
  },
  bigintAdvice: ({ fields }) =>
    fields === undefined ? 'jsonLines({ longNumbers: "round" }) gives rounded numbers instead' : undefined,
};

export const jsonWriter: FormatWriter<WriterOf<"jsonLines">> = {
  open: (spec, fileStem) => {
    const [path, compress] = textOutput(`${fileStem}.jsonl`, spec);
    return new JsonLinesSink(path, spec.dates, compress, spec.bigints);
  },
};

function recordsOf({ fields, longNumbers, guessed }: JsonSpec, session: ReadSession): BlockRecords {
  const rounds = longNumbers === "round";
  if (fields !== undefined && guessed?.sampled !== undefined)
    return lineRecords(guessedParser({ fields, guessed, rounds }, session), session);
  if (fields !== undefined) {
    const findOther = guessed && unguessedFieldFinder(fields, guessed, session.reads);
    return lineRecords(jsonFieldParser(fields, session, { rounds, findOther }), session);
  }
  let project = rounds ? (value: unknown): unknown => rounded(value) : undefined;
  let isDecided = rounds;
  const whole: BatchParser = (block, context) => jsonLineBatch(block, context, project);
  const { paths, early, unseen } = session;
  const picking: Omit<Picking, "paths"> = {
    parse: (json) => (project === undefined ? valueOfPart(json) : project(valueOfPart(json))),
    // Lines stay whole while a field may be misspelled, because its error lists the fields that a row has.
    recordsOf(objects) {
      if (unseen.size === 0) return objects;
      for (const name of unseen) if (objects.some((object) => name in object)) unseen.delete(name);
      return undefined;
    },
  };
  const usual = paths === undefined ? whole : pickingParser(whole, { ...picking, paths }, session);
  return {
    ...lineRecords(early === undefined ? usual : lateParser(whole, picking, session, early), session),
    prepare({ bytes, length }, path) {
      if (isDecided || hasPlainNumbers(bytes, length)) return undefined;
      isDecided = true;
      return isEarlierOutput(path).then((isEarlier) => {
        if (isEarlier) project = (value) => rounded(value, isWrittenAsDouble);
      });
    },
  };
}

/** Returns the text with one value per line, also if the file is a JSON document. */
async function valueLinesOf(input: OpenInput, spec: JsonSpec): Promise<TextInput> {
  const text = await plainInputOf(input, spec);
  const { path } = input.file.range;
  const [{ at: keys }, { encoding }, units] = [spec, text.form, unitsOf(text.form)];
  if (keys === undefined && (spec.lines || !(await isDocument(text, input.file.range)))) return text;
  checkDocumentEncoding(path, encoding);
  const textOf = (key: Buffer): string => encoding?.textOf(key) ?? key.toString();
  const rewrite =
    keys === undefined ? documentToLines(path, units) : arrayToLines({ path, keys, textOf }, units);
  const bytes = new RewrittenBytes(text.bytes, rewrite);
  return { ...text, bytes, isDocument: true };
}
