/** Finds the fields of JSON records. */

import { beginningOf, ColumnNames, isFields } from "@fanfold/formats";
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
  const leaves = leavesOf(records, []);
  const taken = new Set(leaves.flatMap(({ keys }) => (keys.length === 1 ? keys : [])));
  const order = dateOrderOf(
    leaves.flatMap(({ keys, present }) => (areTexts(present) ? [[keys.join("."), present] as const] : [])),
  );
  const rounded = await roundedNumbers(files);
  const fields: FieldGuess[] = [];
  const others: string[] = [];
  for (const { keys, present } of leaves) {
    const guess = typeOfValues(present, order ?? {}, rounded);
    if (guess === undefined) others.push(keys.join("."));
    else
      fields.push(
        fieldOf(nameOf(keys, taken), { ...guess, ...pathOf(keys) }, present.length < records.length),
      );
  }
  const left = `Left out, because they hold arrays, objects or mixed types: ${new ColumnNames(others)}. jsonLines() without fields reads them.`;
  return { ...call, fields, sample, notes: others.length === 0 ? [] : [left] };
}

interface Leaf {
  readonly keys: readonly string[];
  readonly present: readonly unknown[];
}

/**
 * The limits for turning nested objects into fields. An object with more keys is more likely a map than a
 * record.
 */
const nesting = { depthMax: 4, keysMax: 100 } as const;

function leavesOf(objects: readonly object[], above: readonly string[]): readonly Leaf[] {
  return [...valuesByName(objects)].flatMap(([name, values]) => {
    const [keys, present] = [
      [...above, name],
      values.filter((value) => value !== null && value !== undefined),
    ];
    if (!present.every(isFields) || keys.length >= nesting.depthMax) return { keys, present };
    const { size } = new Set(present.flatMap(Object.keys));
    return size === 0 || size > nesting.keysMax ? { keys, present } : leavesOf(present, keys);
  });
}

function nameOf(keys: readonly string[], taken: Set<string>): string {
  let name = keys.join("_");
  while (keys.length > 1 && taken.has(name)) name += "_";
  taken.add(name);
  return name;
}

function pathOf(keys: readonly string[]): Pick<FieldGuess, "path"> {
  if (keys.length === 1) return {};
  return { path: keys.some((key) => /[.$[]/.test(key)) ? keys : keys.join(".") };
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
