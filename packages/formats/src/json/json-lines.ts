/** Parses JSON values (RFC 8259), usually one per line. Blank lines are skipped. */

import {
  FanfoldError,
  type FieldSpec,
  isDecimalType,
  isErrorObject,
  isExactTime,
  leavesOf,
  withNumbersAsText,
} from "@fanfold/job";
import { fitsScanner, type RecordBatch } from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import { objectMaker } from "../columns/record-makers.js";
import { type BlockFormat, blockBatch, type ReadSession } from "../text/block-batch.js";
import { ColumnRecords } from "../text/column-records.js";
import { skippingMalformed } from "../text/malformed.js";
import type { BatchParser } from "../text/text-batches.js";
import { type BlockContext, linesOf } from "../text/text-lines.js";
import {
  type Bigints,
  exactValue,
  hasPlainNumbers,
  isPlainLine,
  severalValues,
  valueOfPart,
} from "../values/json-values.js";
import { absentJsonFields } from "./absent-fields.js";
import { jsonField, nestedJsonField, valueAt } from "./json-field.js";
import { type Picking, pickingParser } from "./picked-values.js";

interface FieldOptions {
  readonly rounds: boolean;
  /** Set if a field that is not declared makes a record malformed. */
  readonly findOther?: ((record: unknown) => string | undefined) | undefined;
}

/**
 * Returns a parser that reads the declared fields of one object per line. The parser throws as
 * `jsonLineBatch` does.
 */
export function jsonFieldParser(
  fields: readonly FieldSpec[],
  session: ReadSession,
  { rounds, findOther }: FieldOptions,
): (block: LineBlock, context: BlockContext) => RecordBatch {
  const make = objectMaker(fields);
  const bigints = bigintsFor(fields);
  const valuesOf = declaredValues(fields, rounds);
  const project: Projection = (value, problem, text) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      throw problem("it is not an object, but fields are declared");
    }
    const other = findOther?.(value);
    if (other !== undefined)
      throw problem(`it has the further field ${JSON.stringify(other)}; submit the job again to read it`);
    return make(valuesOf(value as Record<string, unknown>, problem, text));
  };
  const parse = projectingParser({ fields, project, bigints }, session);
  return (block, context) => {
    const absent =
      block.offset === 0 && context.warn ? absentJsonFields(block, fields, context.warn) : undefined;
    if (absent !== undefined)
      context.warn?.({ code: "COLUMN_MISSING", topic: "fields", text: `${context.path}: ${absent}` });
    return findOther === undefined ? parse(block, context) : jsonLineBatch(block, context, project, bigints);
  };
}

export function bigintsFor(fields: readonly FieldSpec[]): Bigints {
  return fields.flatMap(leavesOf).some(({ type }) => type === "bigint" || isExactTime(type))
    ? "all"
    : "needed";
}

function hasDecimals(fields: readonly FieldSpec[]): boolean {
  return fields.flatMap(leavesOf).some(({ type }) => isDecimalType(type));
}

/** Returns a function that checks and converts the declared fields of a record. */
export function declaredValues(
  fields: readonly FieldSpec[],
  rounds: boolean,
): Projection<Record<string, unknown>, unknown[]> {
  const needsDigits = hasDecimals(fields);
  return (record, problem, text) => {
    // Parse again with numbers as text if a double may have lost digits of a long decimal.
    const spelled = needsDigits && /[\d.]{16}/.test(text) ? withNumbersAsText(text) : undefined;
    return fields.map((field) => {
      if (field.nested !== undefined) {
        const numbers = {
          spelled: spelled && valueAt(spelled, field),
          rounded: rounds ? rounded : undefined,
        };
        return nestedJsonField(valueAt(record, field), field, problem, numbers);
      }
      const own = valueAt(spelled !== undefined && isDecimalType(field.type) ? spelled : record, field);
      return jsonField(rounds && field.type === "number" ? rounded(own) : own, field, problem);
    });
  };
}

interface Projecting {
  readonly fields: readonly FieldSpec[];
  /** Makes the records that no kernel makes. It may get objects that have only `fields`. */
  readonly project: Projection;
  readonly bigints: Bigints;
  /** Set if `project` must see all members. */
  readonly isWhole?: boolean;
}

/** Returns a parser that reads some fields, with a kernel where it can. */
export function projectingParser(
  { fields, project, bigints, isWhole }: Projecting,
  session: ReadSession,
): BatchParser {
  const layout = { kind: "json", fields, ...(isWhole && { stopsAtOthers: true }) } as const;
  const columns = new ColumnRecords(layout, "object", session.reads);
  const format: BlockFormat = {
    layout,
    fallback: (block, context) => jsonLineBatch(block, context, project, bigints),
    skipping: skippingMalformed((block, context) => format.fallback(block, context)),
    make: (block, numberer) => columns.read(block, numberer),
    parts: (block, numberer, whole) => columns.parts(block, numberer, whole),
  };
  // A decimal may need the text of its line.
  return isWhole || fitsScanner(layout) || hasDecimals(fields)
    ? (block, context) => blockBatch(format, block, context, session)
    : pickingParser(format.fallback, declaredPicking(fields, project, bigints), session);
}

/** A line that does not fit the declarations is parsed again whole, for its error. */
function declaredPicking(fields: readonly FieldSpec[], project: Projection, bigints: Bigints): Picking {
  const problem = (reason: string): FanfoldError => new FanfoldError("RECORD_MALFORMED", reason);
  return {
    paths: fields.map(({ name, path }) => path ?? [name]),
    parse: (json) => valueOfPart(json, bigints),
    recordsOf(objects) {
      try {
        return objects.map((object) => project(object, problem, ""));
      } catch {
        return undefined;
      }
    },
  };
}

/** Returns the value with the nearest double in place of each bigint, or of those whose digits pass `isChosen`. */
export function rounded(value: unknown, isChosen?: (digits: string) => boolean): unknown {
  if (typeof value === "bigint") return isChosen?.(String(value)) === false ? value : Number(value);
  const open = [value];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    if (typeof next !== "object" || next === null) continue;
    for (const [name, inner] of Object.entries(next)) {
      if (typeof inner === "bigint") (next as Record<string, unknown>)[name] = rounded(inner, isChosen);
      else open.push(inner);
    }
  }
  return value;
}

/** Converts a parsed JSON value to a record. */
export type Projection<From = unknown, To = unknown> = (
  value: From,
  problem: (reason: string) => FanfoldError,
  text: string,
) => To;

/** @throws `RECORD_MALFORMED` with the parser's reason, and what `linesOf` throws. */
export function jsonLineBatch(
  block: LineBlock,
  context: BlockContext,
  project?: Projection,
  bigints: Bigints = "needed",
): RecordBatch {
  const { path, inputBytes } = context;
  const lines = linesOf(block, context);
  const isPlain = hasPlainNumbers(block.bytes, block.length);
  const records: unknown[] = [];
  /**
   * The line number of each record. The array is created at the first line that does not hold exactly one
   * record.
   */
  let lineOfRecord: number[] | undefined;
  const recordOf = (value: unknown, line: number, text: string): unknown =>
    project === undefined
      ? value
      : project(value, (reason) => malformed(path, lines.offsetOf(line), reason), text);
  // A closure within the loop would make V8 allocate a context for every line.
  const offsetAt = (line: number) => (): number => lines.offsetOf(line);
  for (let i = 0; i < lines.lines.length; i += 1) {
    const line = lines.lines[i]!;
    const value = isBlank(line) ? noValue : parsed(line, isPlain, bigints);
    if (value !== noValue) {
      records.push(project === undefined ? value : recordOf(value, i, line));
      lineOfRecord?.push(i);
      continue;
    }
    lineOfRecord ??= Array.from(records, (_, index) => index);
    for (const [each, text] of severalOf(line, bigints, path, offsetAt(i))) {
      records.push(recordOf(each, i, text));
      lineOfRecord.push(i);
    }
  }
  const offsetOf = (index: number): number => lines.offsetOf(lineOfRecord?.[index] ?? index);
  return { path, records, offsetOf, inputBytes };
}

/** Whether a line has only whitespace. Most lines are decided by their first character. */
function isBlank(line: string): boolean {
  return line.length === 0 || (line.charCodeAt(0) <= 32 && /^[ \t\r]*$/.test(line));
}

/** The result of `parsed` for a line that is not exactly one JSON value. */
const noValue = Symbol("no value");

function parsed(line: string, isPlain: boolean, bigints: Bigints): unknown {
  try {
    return isPlain || isPlainLine(line) ? JSON.parse(line) : exactValue(line, bigints);
  } catch {
    return noValue;
  }
}

/**
 * Parses a line that holds no JSON value, or several. @throws `RECORD_MALFORMED` for a line that is not JSON.
 */
function severalOf(
  line: string,
  bigints: Bigints,
  path: string,
  offsetOf: () => number,
): readonly (readonly [value: unknown, text: string])[] {
  if (isBlank(line)) return [];
  const values = severalValues(line, bigints);
  if (values !== undefined) return values;
  const offset = offsetOf();
  const message = `not a JSON value: the line at ${path} byte ${offset}: ${reasonOf(line)}`;
  throw new FanfoldError("RECORD_MALFORMED", message, { details: { path, offset } });
}

/** Returns the message of JSON.parse for a line, with a column and an excerpt in place of the position. */
function reasonOf(line: string): string {
  try {
    JSON.parse(line);
    return "it is nested too deeply for its long whole numbers to be read exactly";
  } catch (error) {
    const reason = isErrorObject(error) ? error.message : String(error);
    const position = /^(.*?)(?: in JSON)? at position (\d+)/.exec(reason);
    if (position === null) return reason;
    const at = Number(position[2]);
    return `${position[1]} at column ${at + 1}: ${line.slice(Math.max(0, at - shownBefore), at + shownBehind)}`;
  }
}

/** How many characters are shown before and after the position of an error. */
const [shownBefore, shownBehind] = [40, 20];

function malformed(path: string, offset: number, reason: string): FanfoldError {
  const message = `schema mismatch: the line at ${path} byte ${offset}: ${reason}`;
  return new FanfoldError("RECORD_MALFORMED", message, { details: { path, offset } });
}
