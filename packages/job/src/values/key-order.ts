/** The order and equality of keys, for values that are not encoded. `dataflow` tests compare them with the encoded form. */

import { finerNanosOf } from "./dates.js";
import { Decimal, shortestText } from "./decimal.js";
import { type HiddenState, hiddenStateOf } from "./hidden-state.js";
import type { Key } from "./key.js";
import { isByteArray, isDateObject, isErrorObject, isMapObject, isOfBuiltIn, isSetObject } from "./realms.js";
import { asDate, isTemporal, timeKindOf } from "./temporal.js";

/** The types of keys, in their order. */
export const keyTypes = [
  "null",
  "boolean",
  "number",
  "bigint",
  "Date",
  "string",
  "bytes",
  "tuple",
  "Decimal",
] as const;
export type KeyType = (typeof keyTypes)[number];

/** Returns the type of a key; `undefined` if the value cannot be one. Temporal times count as dates. The elements of a tuple are not checked. */
export function keyTypeOf(value: unknown): KeyType | undefined {
  const type = typeof value;
  if (type === "number" || type === "string" || type === "boolean" || type === "bigint") return type;
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return "tuple";
  if (isDateObject(value)) return "Date";
  if (value instanceof Decimal) return "Decimal";
  return isByteArray(value) ? "bytes" : timeKindOf(value) && "Date";
}

export function isMissing(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

/**
 * Compares two keys. Unlike a shuffle, it compares a number with a bigint or a Decimal by value: one field can have both. `undefined` counts as
 * `null`, and an invalid date as the last one.
 */
export function compareKeys(a: Key, b: Key): number {
  if (typeof a === "string" && typeof b === "string") return compareTexts(a, b);
  if (isNumeric(a) && isNumeric(b)) return compareNumbers(a, b);
  if (isDateObject(a) && isDateObject(b)) return compareDates(a, b);
  const [left, right] = [keyTypeOf(a), keyTypeOf(b)];
  if (left === "Decimal" && right === "Decimal")
    return (a as unknown as Decimal).compare(b as unknown as Decimal);
  // A sum without values is the number 0, also among Decimals.
  if ((left === "Decimal" && right === "number") || (left === "number" && right === "Decimal"))
    return compareNumbers(Number(a), Number(b)) || (left === "number" ? -1 : 1);
  if (left !== right) return keyTypes.indexOf(left!) - keyTypes.indexOf(right!);
  if (left === "null" || left === undefined) return 0;
  if (left === "Date") return compareDates(asDate(a)!, asDate(b)!);
  if (left === "boolean") return compareNumbers(Number(a), Number(b));
  const [x, y] = [a as ArrayLike<Key>, b as ArrayLike<Key>];
  for (let i = 0; i < x.length && i < y.length; i++) {
    const order = compareKeys(x[i]!, y[i]!);
    if (order !== 0) return order;
  }
  return x.length - y.length;
}

export function isNumeric(value: unknown): value is number | bigint {
  return typeof value === "number" || typeof value === "bigint";
}

function compareNumbers(a: number | bigint, b: number | bigint): number {
  if (a < b) return -1;
  return a > b ? 1 : Number(Number.isNaN(a)) - Number(Number.isNaN(b));
}

function compareDates(a: Date, b: Date): number {
  return compareNumbers(a.getTime(), b.getTime()) || Math.sign(finerNanosOf(a) - finerNanosOf(b));
}

/** Compares by code point. `<` compares UTF-16 units, which puts emoji before U+E000. */
function compareTexts(a: string, b: string): number {
  if (a === b) return 0;
  let at = 0;
  while (a.charCodeAt(at) === b.charCodeAt(at)) at += 1;
  const before = a.codePointAt(at - 1)! - b.codePointAt(at - 1)!;
  return before || (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

/** Is told of an object whose state cannot be read in full. `isBlank`: it is the whole value, and shows nothing. */
export type OnUnreadable = (className: string, isBlank: boolean) => void;

/** Getters may make new instances without end, so hidden state is followed only through this many instances. */
const hiddenLevels = 3;

/**
 * Returns a primitive that is equal (SameValueZero) for equal values. Keys are equal as in a shuffle, and times if their instants are; objects, maps and sets are equal if
 * their contents are. A field that is `null` equals one that is absent.
 *
 * @param onUnreadable if given, the hidden state of class instances counts too
 */
export function identityOf(value: unknown, onUnreadable?: OnUnreadable): unknown {
  const isPlain = typeof value === "string" ? value.charCodeAt(0) !== 0 : typeof value !== "object";
  return isPlain || value === null
    ? value
    : `\u0000${canonicalText(value, onUnreadable, hiddenLevels, true)}`;
}

function canonicalText(value: unknown, report?: OnUnreadable, levels = 0, isWhole = false): string {
  if (typeof value === "string") return `s${value.length}:${value}`;
  if (isMissing(value)) return "n;";
  if (typeof value !== "object") return `${typeof value}:${String(value)};`;
  if (isDateObject(value))
    return `d${value.getTime()}${finerNanosOf(value) ? `.${finerNanosOf(value)}` : ""};`;
  if (timeKindOf(value)) return canonicalText(asDate(value));
  if (value instanceof Decimal) return `m${shortestText(value)};`;
  if (Array.isArray(value)) return `[${textsOf(value, report, levels).join("")}]`;
  if (isMapObject(value) || isSetObject(value))
    return `<${textsOf([...value], report, levels)
      .sort()
      .join("")}>`;
  if (isOfBuiltIn(value, ArrayBuffer)) return canonicalText(new Uint8Array(value));
  if (ArrayBuffer.isView(value))
    return `b${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join()};`;
  if (isOfBuiltIn(value, RegExp) || isErrorObject(value)) return `e${canonicalText(String(value))}`;
  if (isTemporal(value)) return hiddenTemporalText(value);
  let text = "{";
  for (const { name, head } of sortedFields(Object.keys(value))) {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    if (!isMissing(field)) text += `${head}${canonicalText(field, report, levels)}]`;
  }
  const state = report && hiddenStateOf(value);
  if (state === undefined) return `${text}}`;
  const hidden = hiddenText(state, report!, levels);
  if (!state.isComplete || hidden === "")
    report!(state.className, isWhole && state.parts.length === 0 && Object.keys(value).length === 0);
  return `${text}${hidden}}`;
}

/** The branches of `split` depend on this text. */
export function hiddenTemporalText(value: object): string {
  return `{#${canonicalText([String(value)])}}`;
}

function textsOf(values: readonly unknown[], report: OnUnreadable | undefined, levels: number): string[] {
  return values.map((each) => canonicalText(each, report, levels));
}

function hiddenText({ parts }: HiddenState, report: OnUnreadable, levels: number): string {
  try {
    return levels === 0 || parts.length === 0 ? "" : `#${canonicalText(parts, report, levels - 1)}`;
  } catch {
    // The parts have a cycle.
    return "";
  }
}

interface SortedField {
  readonly name: string;
  readonly head: string;
}

/** A cache of the last object's sorted fields. Consecutive objects usually have the same fields. */
let lastShape: readonly [names: readonly string[], sorted: readonly SortedField[]] = [[], []];

/**
 * Sorts fields by their canonical text. No `head` is a prefix of another, so the values cannot affect the
 * order.
 */
function sortedFields(names: readonly string[]): readonly SortedField[] {
  const [last] = lastShape;
  if (last.length !== names.length || names.some((name, index) => name !== last[index])) {
    const fields = names.map((name) => ({ name, head: `[${canonicalText(name)}` }));
    lastShape = [names, fields.sort((a, b) => (a.head < b.head ? -1 : 1))];
  }
  return lastShape[1];
}
