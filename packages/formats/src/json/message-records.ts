/** Reads a built-in source of messages, such as a Kafka topic. Their values are parsed as `jsonLines()` parses a line. */
import { isUtf8 } from "node:buffer";
import {
  FanfoldError,
  type FieldSpec,
  type MessageBatch,
  type MessageFormat,
  recordPlace,
  type SourceSpec,
  type Split,
  type Warning,
  warnJob,
} from "@fanfold/job";
import { decodeValue, type RecordBatch, type RecordSource } from "@fanfold/records";
import { columnJudge } from "../columns/optional-columns.js";
import { objectMaker } from "../columns/record-makers.js";
import { quotedStart } from "../quoted-start.js";
import type { RecordSourceLimits } from "../record-source.js";
import { sourceFailed } from "../source-errors.js";
import { isMalformed } from "../text/malformed.js";
import { exactValue, hasPlainNumbers, isPlainLine } from "../values/json-values.js";
import { absentJsonFields } from "./absent-fields.js";
import { bigintsFor, declaredValues, rounded } from "./json-lines.js";

type Problem = (reason: string, code?: "RECORD_TOO_LARGE") => FanfoldError;
type Parser = (text: string, isPlain: boolean, problem: Problem) => unknown;

export class MessageRecords implements RecordSource {
  readonly #source: SourceSpec;
  readonly #request: Pick<RecordSourceLimits, "params" | "skipsMalformed">;
  readonly #parse: Parser | undefined;

  constructor(source: SourceSpec, request: Pick<RecordSourceLimits, "params" | "skipsMalformed">) {
    this.#source = source;
    this.#request = request;
    const { json } = source.messages!;
    this.#parse = json && parserOf(json);
  }

  async *batches({ data }: Split): AsyncGenerator<RecordBatch, void, undefined> {
    const [source, context] = [this.#source, { params: this.#request.params, warn: warnJob }];
    try {
      let isFirst = true;
      for await (const batch of source.messages!.read(decodeValue(data!), context)) {
        if (isFirst) warnOfAbsent(batch, source.messages!.json?.fields);
        isFirst = false;
        yield this.#recordsOf(batch);
      }
    } catch (thrown) {
      throw sourceFailed(`read of the source ${source.name}`, thrown, source);
    }
  }

  #recordsOf({ path, bytes: given, offsets, starts, ends, recordOf }: MessageBatch): RecordBatch {
    const bytes = Buffer.from(given.buffer, given.byteOffset, given.byteLength);
    const [records, kept, malformed]: [unknown[], number[], FanfoldError[]] = [[], [], []];
    const parse = this.#parse;
    // The bytes between the values may look like anything, so this can only prove that all numbers are plain.
    const isPlain = parse !== undefined && hasPlainNumbers(bytes, bytes.length);
    let index = 0;
    const problem: Problem = (reason, code) => {
      const offset = offsets[index]!;
      const message = `the message at ${recordPlace(path, offset)}: ${reason}`;
      return new FanfoldError(code ?? "RECORD_MALFORMED", message, { details: { path, offset } });
    };
    for (; index < offsets.length; index += 1) {
      try {
        const [start, end] = [starts[index]!, ends[index]!];
        const value =
          parse && start >= 0 ? parse(textOf(bytes, start, end, problem), isPlain, problem) : undefined;
        records.push(recordOf === undefined ? value : recordOf(index, value, problem));
        kept.push(offsets[index]!);
      } catch (error) {
        // Unlike a line, a message that is too large does not hide where the next one begins.
        const isBad =
          error instanceof FanfoldError && (error.code === "RECORD_TOO_LARGE" || isMalformed(error));
        if (this.#request.skipsMalformed !== true || !isBad) throw error;
        malformed.push(error);
      }
    }
    const skipped = malformed.length > 0 && { malformed };
    return { path, records, offsetOf: (at) => kept[at]!, inputBytes: bytes.length, ...skipped };
  }
}

/** A misspelled optional field would load nulls, and its messages would count as loaded. */
function warnOfAbsent({ path, bytes, starts, ends }: MessageBatch, fields: readonly FieldSpec[] = []): void {
  if (!fields.some(({ isOptional, nested }) => isOptional || nested)) return;
  const values = starts.flatMap((start, n) => (start < 0 ? [] : [bytes.subarray(start, ends[n])]));
  const lines = Buffer.from(
    values.map((value) => String(Buffer.from(value)).replaceAll("\n", " ")).join("\n"),
  );
  const warn = Object.assign((warning: Warning) => warnJob(warning), {
    judge: columnJudge({ kind: "jsonLines" }),
  });
  const absent = absentJsonFields({ bytes: lines, length: lines.length }, fields, warn);
  if (absent !== undefined) warn({ code: "COLUMN_MISSING", topic: "fields", text: `${path}: ${absent}` });
}

function textOf(bytes: Buffer, start: number, end: number, problem: Problem): string {
  if (bytes[start] === 0 && end - start >= 5)
    throw problem(
      `it is not JSON, and may be framed by a schema registry (schema ${bytes.readUInt32BE(start + 1)}). Read it with as: "bytes", and decode it in map()`,
    );
  const text = bytes.toString("utf8", start, end);
  if (text.includes("\uFFFD") && !isUtf8(bytes.subarray(start, end))) throw problem("it is not valid UTF-8");
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text;
}

function parserOf({ fields, longNumbers }: NonNullable<MessageFormat["json"]>): Parser {
  const [rounds, bigints] = [longNumbers === "round", bigintsFor(fields ?? [])];
  const parse: Parser = (text, isPlain, problem) => {
    try {
      if (isPlain || isPlainLine(text)) return JSON.parse(text);
    } catch {
      // Python writes NaN and Infinity, which `exactValue` reads.
    }
    try {
      return exactValue(text, bigints);
    } catch {
      throw problem(`it is not a JSON value: ${quotedStart(text)}`);
    }
  };
  if (fields === undefined) return rounds ? (...given) => rounded(parse(...given)) : parse;
  const [make, valuesOf] = [objectMaker(fields), declaredValues(fields, rounds)];
  return (text, isPlain, problem) => {
    const value = parse(text, isPlain, problem);
    if (typeof value !== "object" || value === null || Array.isArray(value))
      throw problem("it is not an object, but fields are declared");
    return make(valuesOf(value as Record<string, unknown>, problem, text));
  };
}
