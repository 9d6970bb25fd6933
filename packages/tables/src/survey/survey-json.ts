/** Finds the fields of JSON records. */

import { beginningOf, isFields, listOf } from "@fanfold/formats";
import type { InputRange } from "@fanfold/job";
import { fieldOf } from "./cell-types.js";
import { type DateOrder, dateOrderOf, dateTypeOf } from "./date-types.js";
import { integerTypeOf, isRounded, roundingNote } from "./number-types.js";
import {
  type FieldGuess,
  type Findings,
  type ReaderCall,
  sampleOf,
  type TypeGuess,
  valuesByName,
} from "./survey.js";

export async function surveyJson(
  files: readonly InputRange[],
  options: ReaderCall["options"],
): Promise<Findings> {
  const call = { format: "jsonLines", options, fields: [] } as const;
  const sample = await sampleOf(call, files);
  const records = sample.records.flat();
  if (!records.every(isFields))
    return { ...call, notes: ["Not all records are objects, so no fields can be declared."] };
  const order = dateOrderOf(
    [...valuesByName(records)].flatMap(([name, values]) => {
      const present = values.filter(isPresent);
      return areTexts(present) ? [[name, present] as const] : [];
    }),
  );
  const context = {
    order: order ?? {},
    rounded: await roundedNumbers(files),
    rows: records.length,
    depth: 0,
  };
  const fields = fieldsOf(
    records.map((value, row) => ({ value, row })),
    context,
  );
  return { ...call, fields, sample, notes: [] };
}

/** A value, and the number of the sampled row that it is part of. */
interface Found {
  readonly value: unknown;
  readonly row: number;
}

interface Context {
  readonly order: DateOrder;
  readonly rounded: ReadonlyMap<unknown, string>;
  readonly rows: number;
  /** The number of objects and arrays around the values, without the record. */
  readonly depth: number;
}

/** The limits for declaring the parts of a value. An object with more keys is more likely a map than a record. */
const nesting = { depthMax: 6, keysMax: 100 } as const;
/** A field is rare if at most this share of the rows have it. */
const rareShare = 0.1;

function isPresent(value: unknown): boolean {
  return value !== null && value !== undefined;
}

function fieldsOf(objects: readonly Found[], context: Context): readonly FieldGuess[] {
  return [...valuesByName(objects.map(({ value }) => value as object))].map(([name, values]) => {
    const present = values.flatMap((value, n) => (isPresent(value) ? { value, row: objects[n]!.row } : []));
    const [guess, isOptional] = [guessOf(present, context), present.length < objects.length];
    const share = new Set(present.map(({ row }) => row)).size / context.rows;
    if (!isOptional || share === 0 || share > rareShare) return fieldOf(name, guess, isOptional);
    const rarity = `in ${Number((100 * share).toPrecision(2))}% of the rows`;
    return fieldOf(
      name,
      { ...guess, note: guess.note === undefined ? rarity : `${guess.note}; ${rarity}` },
      true,
    );
  });
}

function guessOf(present: readonly Found[], context: Context): TypeGuess {
  const values = present.map(({ value }) => value);
  const inner = { ...context, depth: context.depth + 1 };
  const hasParts = values.length > 0 && context.depth < nesting.depthMax;
  if (hasParts && values.every(Array.isArray)) {
    const all = present.flatMap(({ value, row }) =>
      (value as unknown[]).map((item) => ({ value: item, row })),
    );
    const items = all.filter(({ value }) => isPresent(value));
    const item = fieldOf("", guessOf(items, inner), items.length < all.length);
    const own = listOf(item);
    return own.parts === undefined && item.note !== undefined ? { ...own, note: item.note } : own;
  }
  if (hasParts && values.every(isFields)) {
    const { size } = new Set(values.flatMap(Object.keys));
    return size === 0 || size > nesting.keysMax
      ? { type: "json" }
      : { type: "struct", parts: fieldsOf(present, inner) };
  }
  if (values.length === 0 && context.depth > 0)
    return { type: "json", note: "it has no value in these rows" };
  const guess = typeOfValues(values, context.order, context.rounded);
  if (guess === undefined)
    return { type: "json", note: "CHECK: its values have different types, or are deeply nested" };
  // A dateFormat applies only to the fields of the row.
  return context.depth > 0 && guess.dateFormat !== undefined ? { type: "string" } : guess;
}

/** How much of each file is searched for numbers with too many digits. */
const searchedBytes: number = 2 * 1024 * 1024;

/** Returns the texts of the fractions that parsing rounds, by their rounded values. */
async function roundedNumbers(files: readonly InputRange[]): Promise<ReadonlyMap<unknown, string>> {
  const rounded = new Map<unknown, string>();
  for (const file of files) {
    const text = (await beginningOf(file, Math.ceil(searchedBytes / files.length))).toString("latin1");
    for (const [number] of text.matchAll(/(?<=[:\s])-?[\d.]{17,}(?:e[+-]?\d+)?/gi))
      if (number.includes(".") && isRounded(number)) rounded.set(Number(number), number);
  }
  return rounded;
}

function areTexts(values: readonly unknown[]): values is readonly string[] {
  return values.length > 0 && values.every((value) => typeof value === "string");
}

function typeOfValues(
  values: readonly unknown[],
  order: DateOrder,
  rounded: ReadonlyMap<unknown, string>,
): TypeGuess | undefined {
  if (values.length === 0) return { type: "string", note: "it has no value in these rows" };
  if (values.every((value) => typeof value === "boolean")) return { type: "boolean" };
  if (areTexts(values)) return dateTypeOf([...new Set(values)], order) ?? { type: "string" };
  const inexact = values.find((value) => rounded.has(value));
  // A parsed value does not show whether it was an id or a double such as 4.2e17. `withProvenFields` finds out.
  const isWhole = (value: unknown): boolean =>
    typeof value === "bigint" || (Number.isInteger(value) && Math.abs(value as number) < 2 ** 64);
  if (inexact === undefined && values.every(isWhole)) return { type: integerTypeOf(values.map(Number)) };
  if (!values.every((value) => typeof value === "number")) return undefined;
  return { type: "number", ...(inexact !== undefined && { note: roundingNote(rounded.get(inexact)!) }) };
}
