/** Finds the fields of Parquet, Arrow and Avro files, which store their types. */

import type { FileLook, StoredType } from "@fanfold/formats";
import { filesToLookInto, lookIntoFile } from "@fanfold/formats";
import { decimalDigitsMax, digitsOf, type InputRange, isExactTime } from "@fanfold/job";
import { fieldOf } from "./cell-types.js";
import { noted, warning } from "./notes.js";
import { type Findings, fieldNamesOf, readerOf, type TypeGuess } from "./survey.js";

export type TableFormat = "parquet" | "arrow" | "avro";

export async function surveyTable(files: readonly InputRange[], format: TableFormat): Promise<Findings> {
  const call = { format, options: {}, fields: [] };
  const looks: FileLook[] = [];
  const reader = readerOf(call);
  for await (const file of filesToLookInto(reader, files)) looks.push(await lookIntoFile(reader, file));
  const fields = fieldNamesOf(looks.map(({ columns }) => columns!)).map((name) => {
    const types = looks.flatMap((look) => look.types![look.columns!.indexOf(name)] ?? []);
    const sizes = types.map((type) => type.hasLargeIntegers);
    const isKnown = sizes.includes(true) || !sizes.includes(undefined);
    return fieldOf(
      name,
      { ...commonType(types), ...(isKnown && { hasLargeIntegers: sizes.includes(true) }) },
      types.length < files.length || types.some(({ hasNulls }) => hasNulls),
    );
  });
  return { ...call, fields, notes: [], headers: looks.map(({ columns }) => columns!) };
}

function commonType(types: readonly StoredType[]): TypeGuess {
  const nested = types.map((type) => type.nested).reduce((one, other) => one && other && merged(one, other));
  if (nested !== undefined) return nested;
  const all = [...new Set(types.map(({ declared }) => declared))];
  const widest = widestOf(all);
  if (widest !== undefined) return { type: widest, ...noteOn(widest) };
  const note = `the files have different types: ${all.join(", ")}`;
  // Without a type, integers and fractions are both numbers.
  const areNumbers = all.every((type) => /^(?:int32|number|bigint|float32|any)$/.test(type));
  const typed = types.filter(({ isNull }) => !isNull);
  // Bigints and typed arrays would be other values than `any` gives, and programs may compute with those.
  if (!areNumbers && typed.length < types.length && !all.some((type) => /^(?:bigint|float32)/.test(type)))
    return commonType(typed);
  return { type: "any", ...noted(areNumbers ? note : warning("TYPES_MIXED", `${note}; declare the field`)) };
}

/** Returns a nested type that reads the values of both; undefined if a part has different types. */
function merged(one: TypeGuess, other: TypeGuess): TypeGuess | undefined {
  const [type, otherType] = [one, other].map((each) => each.type.replace(/\?$/, "")) as [string, string];
  const mark = one.type.endsWith("?") || other.type.endsWith("?") ? "?" : "";
  if (one.parts === undefined || other.parts === undefined) {
    const wide = widestOf([type, otherType]);
    return wide === undefined ? undefined : { type: wide + mark };
  }
  if (type !== otherType) return undefined;
  const names = type === "list" ? [""] : [...new Set([...one.parts, ...other.parts].map(({ name }) => name))];
  const parts = names.map((name) => {
    const [a, b] = [one, other].map((each) =>
      each.parts!.find((part) => type === "list" || part.name === name),
    );
    const both = a && b ? merged(a, b) : { ...(a ?? b)!, type: (a ?? b)!.type.replace(/\??$/, "?") };
    return both && { ...both, name };
  });
  return parts.every((part) => part !== undefined) ? { type: type + mark, parts } : undefined;
}

/** Lists of types from narrow to wide. Each type holds all values of those before it. */
const widenings: readonly (readonly string[])[] = [
  ["date", "timestamp", "timestamp_us", "timestamp_ns"],
  ["int32", "number"],
  ["int32", "bigint"],
];

/** Returns a type that holds the values of all these. */
function widestOf(types: readonly string[]): string | undefined {
  const found = types.find((one) => types.every((other) => holds(one, other)));
  if (found !== undefined || !types.every((type) => /^decimal\(\d+,\d+\)$/.test(type))) return found;
  const digits = types.map((type) => digitsOf(type as Parameters<typeof digitsOf>[0]));
  const scale = Math.max(...digits.map((each) => each.scale));
  const precision = scale + Math.max(...digits.map((each) => each.precision - each.scale));
  return precision > decimalDigitsMax ? undefined : `decimal(${precision},${scale})`;
}

function holds(wide: string, narrow: string): boolean {
  if (narrow === wide || narrow === wide.replace("?[]", "[]")) return true;
  return widenings.some((types) => types.includes(narrow) && types.indexOf(narrow) < types.indexOf(wide));
}

export function noteOn(type: string): Pick<TypeGuess, "note"> {
  return isExactTime(type) ? { note: 'a bigint; "timestamp" gives a Date' } : {};
}
