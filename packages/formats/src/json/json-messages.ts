/** Parses the values of messages as `jsonLines()` parses a line. */
import { isUtf8 } from "node:buffer";
import type { FieldSpec, MessageBatch, MessageFormat, MessageProblem, Warn } from "@fanfold/job";
import { objectMaker } from "../columns/record-makers.js";
import { quotedStart } from "../quoted-start.js";
import { exactValue, isPlainLine } from "../values/json-values.js";
import { absentJsonFields } from "./absent-fields.js";
import { bigintsFor, declaredValues, rounded } from "./json-lines.js";

export type Parser = (text: string, isPlain: boolean, problem: MessageProblem) => unknown;

/** A misspelled optional field would load nulls, and its messages would count as loaded. */
export function warnOfAbsent(
  { path, bytes, starts, ends }: MessageBatch,
  warn: Warn,
  fields: readonly FieldSpec[] = [],
): void {
  if (!fields.some(({ isOptional, nested }) => isOptional || nested)) return;
  const values = starts.flatMap((start, n) => (start < 0 ? [] : [bytes.subarray(start, ends[n])]));
  const lines = Buffer.from(
    values.map((value) => String(Buffer.from(value)).replaceAll("\n", " ")).join("\n"),
  );
  const absent = absentJsonFields({ bytes: lines, length: lines.length }, fields, warn);
  if (absent !== undefined) warn({ code: "COLUMN_MISSING", topic: "fields", text: `${path}: ${absent}` });
}

export function textOf(bytes: Buffer, start: number, end: number, problem: MessageProblem): string {
  if (bytes[start] === 0 && end - start >= 5)
    throw problem(
      `it is not JSON, and may be framed by a schema registry (schema ${bytes.readUInt32BE(start + 1)}). Read it with format: "avro", or else with as: "bytes"`,
    );
  const text = bytes.toString("utf8", start, end);
  if (text.includes("\uFFFD") && !isUtf8(bytes.subarray(start, end))) throw problem("it is not valid UTF-8");
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text;
}

export function parserOf({ fields, longNumbers }: NonNullable<MessageFormat["json"]>): Parser {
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
