/** Finds the fields of JSON records. */
import type { InputRange } from "@fanfold/job";
import { ColumnNames } from "../formats/columns/column-names.js";
import { isFields } from "../formats/columns/json-text.js";
import { dateTypeOf, fieldOf, integerTypeOf, type TypeGuess } from "./cell-types.js";
import { type FieldGuess, type Findings, type ReaderCall, sampleOf, valuesByName } from "./survey.js";

export async function surveyJson(
  files: readonly InputRange[],
  options: ReaderCall["options"],
): Promise<Findings> {
  const call = { format: "jsonLines", options, fields: [] } as const;
  const sample = await sampleOf(call, files);
  const records = sample.records.flat();
  if (!records.every(isFields))
    return { ...call, notes: ["Not all records are objects, so no fields can be declared."] };
  const fields: FieldGuess[] = [];
  const others: string[] = [];
  for (const [name, values] of valuesByName(records)) {
    const present = values.filter((value) => value !== null && value !== undefined);
    const guess = typeOfValues(present);
    if (guess === undefined) others.push(name);
    else fields.push(fieldOf(name, guess, present.length < values.length));
  }
  const left = `Left out, because they hold arrays, objects or mixed types: ${new ColumnNames(others)}. jsonLines() without fields reads them.`;
  return { ...call, fields, sample, notes: others.length === 0 ? [] : [left] };
}

function typeOfValues(values: readonly unknown[]): TypeGuess | undefined {
  if (values.length === 0) return { type: "string", note: "it has no value in these rows" };
  if (values.every((value) => typeof value === "boolean")) return { type: "boolean" };
  if (values.every((value) => typeof value === "string"))
    return dateTypeOf(values, false) ?? { type: "string" };
  const isWhole = (value: unknown): boolean =>
    typeof value === "bigint" || (Number.isInteger(value) && Math.abs(value as number) < 2 ** 64);
  if (values.every(isWhole)) return { type: integerTypeOf(values.map(Number)) };
  return values.every((value) => typeof value === "number") ? { type: "number" } : undefined;
}
