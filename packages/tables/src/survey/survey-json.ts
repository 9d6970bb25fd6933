/** Finds the fields of JSON records. Only values that are present cost time, however many names there are. */

import { guessedNesting, isFields, listOf } from "@fanfold/formats";
import { declaredFieldsMax, FanfoldError, fieldCall, guessCall, type InputRange } from "@fanfold/job";
import { fieldOf } from "./cell-types.js";
import { type DateOrder, dateOrderOf, dateTypeOf, givenDateTypeOf } from "./date-types.js";
import { innerRowsNotes } from "./inner-rows.js";
import { asText, noted, reworded } from "./notes.js";
import { integerTypeOf } from "./number-types.js";
import { withProvenFields } from "./proven-fields.js";
import {
  type FieldGuess,
  type Findings,
  noValueNote,
  type ReaderCall,
  sampleOf,
  type TypeGuess,
} from "./survey.js";

export async function surveyJson(
  files: readonly InputRange[],
  options: ReaderCall["options"],
): Promise<Findings> {
  const call = { format: "jsonLines", options, fields: [] } as const;
  const sample = await sampleOf(call, files).catch(adviseOnSize);
  const records = ([] as unknown[]).concat(...sample.records);
  if (!records.every(isFields))
    return { ...call, notes: ["Not all records are objects, so no fields can be declared."] };
  const all = [...valuesByName({ values: records, rows: records.map((_, row) => row) })];
  const columns = all.length > declaredFieldsMax ? commonOf(all, records.length) : all;
  const order = dateOrderOf(
    columns.flatMap(([name, { values }]) => (areTexts(values) ? [[name, values] as const] : [])),
  );
  const context = {
    order: { ...order, given: options["dateFormat"] as DateOrder["given"] },
    rows: records.length,
    depth: 0,
  };
  const fields = columns.map(([field, found]) =>
    fieldFrom(field, found, records.length, { ...context, field }),
  );
  const isOneDocument =
    files.length === 1 &&
    records.length === 1 &&
    sample.isWhole &&
    !/\.(?:jsonl|ndjson)(?:\.\w+)?$/i.test(files[0]!.path);
  const notes = [
    ...(isOneDocument && !options["at"] && !options["lines"] ? innerRowsNotes(records[0]!) : []),
    ...(columns === all ? [] : [`The records have ${all.length} names, which are too many to declare.`]),
  ];
  return { ...call, fields, sample, notes };
}

function adviseOnSize(error: unknown): never {
  if (!(error instanceof FanfoldError) || error.code !== "RECORD_TOO_LARGE") throw error;
  const advice = `If it is a document with an array of records, name that array, as in ${guessCall({ at: "data" })}.`;
  throw new FanfoldError(error.code, `${error.message}\n${advice}`, { details: error.details });
}

/** The most fields that are tried on the rows just after the sample. Each costs time in every row. */
const triedFieldsMax = 64;

/** Proves the types that parsed values leave in doubt. A field that no type fits is kept as it is. */
export async function withProvenJson<F extends Findings>(found: F, files: readonly InputRange[]): Promise<F> {
  const has = ({ type, parts = [] }: FieldGuess, types: RegExp): boolean =>
    types.test(type) || parts.some((part) => has(part, types));
  const isCut = found.sample?.isWhole === false;
  const doubtful = found.fields.filter(
    (field, n) =>
      field.declared === undefined &&
      (has(field, /^(?:bigint|timestamp_ns)/) ||
        found.folders?.includes(field.name) ||
        (isCut && n < triedFieldsMax)),
  );
  if (doubtful.length === 0) return found;
  const proven = new Map<string, FieldGuess>(doubtful.map(({ name }) => [name, { name, type: "json?" }]));
  for (const field of (await withProvenFields({ ...found, fields: doubtful }, files)).fields)
    proven.set(field.name, field);
  return { ...found, fields: found.fields.map((field) => proven.get(field.name) ?? field) };
}

/** Values other than null, and for each the number of the sampled row that it is part of. */
interface Found {
  readonly values: unknown[];
  readonly rows: number[];
}

type Columns = readonly (readonly [name: string, found: Found])[];

interface Context {
  readonly order: DateOrder;
  readonly rows: number;
  /** The field of the record that the values are part of. */
  readonly field: string;
  /** The number of objects and arrays around the values, without the record. */
  readonly depth: number;
}

/** A field is rare if at most this share of the rows have it. */
const rareShare = 0.1;

/** Leaves out the rare fields, which `from()` then reads like those of later rows. */
function commonOf(columns: Columns, rows: number): Columns {
  const common = columns.filter(([, { values }]) => values.length > rareShare * rows);
  return common.length > declaredFieldsMax ? [] : common;
}

function add(found: Found, value: unknown, row: number): void {
  if (value === null) return;
  found.values.push(value);
  found.rows.push(row);
}

function valuesByName({ values, rows }: Found): ReadonlyMap<string, Found> {
  const byName = new Map<string, Found>();
  for (let n = 0; n < values.length; n += 1) {
    const object = values[n] as Record<string, unknown>;
    for (const name in object)
      add(byName.get(name) ?? byName.set(name, { values: [], rows: [] }).get(name)!, object[name], rows[n]!);
  }
  return byName;
}

/** @param objects how many objects could have had the field */
function fieldFrom(name: string, found: Found, objects: number, context: Context): FieldGuess {
  const guess = guessOf(found, context);
  if (found.values.length === objects) return fieldOf(name, guess, false);
  const share = found.rows.filter((row, n, rows) => row !== rows[n - 1]).length / context.rows;
  const rarity = share > 0 && share <= rareShare && `in ${Number((100 * share).toPrecision(2))}% of the rows`;
  return fieldOf(name, { ...guess, ...noted(guess, rarity) }, true);
}

function guessOf(found: Found, context: Context): TypeGuess {
  const [{ values, rows }, { depth, order, field }] = [found, context];
  if (values.length === 0)
    return depth > 0
      ? { type: "json", note: noValueNote }
      : (givenDateTypeOf([], order, field) ?? { type: "string", note: noValueNote });
  const inner = { ...context, depth: depth + 1 };
  const hasParts = depth < guessedNesting.depthMax;
  if (hasParts && values.every(Array.isArray)) {
    const items: Found = { values: [], rows: [] };
    for (const [n, list] of values.entries()) for (const item of list) add(items, item, rows[n]!);
    const item = fieldOf(
      "",
      guessOf(items, inner),
      values.some((list) => list.includes(null)),
    );
    const own = listOf(item);
    return own.parts === undefined && item.note !== undefined ? { ...own, ...noted(item) } : own;
  }
  if (hasParts && values.every(isFields)) {
    const parts = [...valuesByName(found)];
    return parts.length === 0 || parts.length > guessedNesting.keysMax
      ? { type: "json" }
      : { type: "struct", parts: parts.map(([name, part]) => fieldFrom(name, part, values.length, inner)) };
  }
  if (values.every((value) => typeof value === "boolean")) return { type: "boolean" };
  if (areTexts(values)) return typeOfTexts(values, context);
  return (
    typeOfNumbers(values) ?? { type: "json", note: "its values have different types, or are deeply nested" }
  );
}

function areTexts(values: readonly unknown[]): values is readonly string[] {
  return values.length > 0 && values.every((value) => typeof value === "string");
}

function typeOfTexts(texts: readonly string[], { order, field, depth }: Context): TypeGuess {
  const name = depth === 0 ? field : undefined;
  // Most columns are decided by their first text. A pattern fits the distinct texts faster.
  const guess = dateTypeOf(texts.slice(0, 1), order, name) && dateTypeOf([...new Set(texts)], order, name);
  if (guess === undefined || depth === 0) return guess ?? { type: "string" };
  // A dateFormat applies only to the fields of the row.
  if (guess.dateFormat !== undefined || guess.type === "string") return { type: "string" };
  const advice = `use ${fieldCall(field, "json?")}`;
  return { ...guess, ...reworded(guess, (text) => text.replace(asText(undefined), () => advice)) };
}

function typeOfNumbers(values: readonly unknown[]): TypeGuess | undefined {
  // A parsed value does not show whether it was an id or a double such as 4.2e17. `withProvenJson` finds out.
  const isWhole = (value: unknown): boolean =>
    typeof value === "bigint" || (Number.isInteger(value) && Math.abs(value as number) < 2 ** 64);
  if (values.every(isWhole)) return { type: integerTypeOf(values.map(Number)) };
  return values.every((value) => typeof value === "number") ? { type: "number" } : undefined;
}
