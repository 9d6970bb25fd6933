/** Finds the fields of a table whose log has its schema. */

import { isDeepStrictEqual } from "node:util";
import { type ColumnSpec, declaredColumnsOf, isInCatalog, type ReaderSpec } from "@fanfold/job";
import { kindAt } from "../kinds/known-tables.js";
import { codeOf, type LoggedColumn } from "../kinds/table-code.js";
import { fieldOf } from "./cell-types.js";
import { type FieldGuess, readerOf, type Survey, withDates } from "./survey.js";
import { noteOn } from "./survey-table.js";

/** Returns undefined unless the input is such a table. */
export async function surveyLogged(inputs: readonly string[]): Promise<Survey | undefined> {
  const kind = inputs.length === 1 ? await kindAt(inputs[0]!) : undefined;
  if (kind === undefined) return undefined;
  const input = { inputs, reader: { kind: "parquet", table: { kind } } } as const;
  const { columns, partitionBy, splits } = await (await codeOf({ kind })).schema(input, true);
  const files = splits.flatMap(({ ranges }) => ranges);
  return {
    format: kind,
    options: {},
    fields: columns.map(fieldOfColumn),
    ...(partitionBy && { partitionBy }),
    notes: [],
    files,
    filesSeen: files.length,
    data: splits[0]?.data,
  };
}

function fieldOfColumn({
  name,
  isOptional,
  declaration: own,
  withMaps: full = own,
}: LoggedColumn): FieldGuess {
  const withMaps = isDeepStrictEqual(own, full) ? {} : { withMaps: fieldOf(name, full, isOptional) };
  return fieldOf(name, { ...own, ...noteOn(own.type), ...withMaps }, isOptional);
}

/** Returns the fields that a guess gives these columns. */
function guessedFields(columns: readonly LoggedColumn[]): readonly ColumnSpec[] {
  const fields = columns.map(fieldOfColumn).map(withDates);
  return declaredColumnsOf(readerOf({ format: "parquet", options: {}, fields }));
}

/** Gives the reader of a catalog's table the fields that its tasks would use anyway, so that the planner knows them. Otherwise it returns undefined. */
export async function withTableFields(
  inputs: readonly string[],
  reader: ReaderSpec,
): Promise<ReaderSpec | undefined> {
  if (!isInCatalog(reader) || reader.kind !== "parquet" || reader.fields !== undefined) return undefined;
  const { columns } = await (await codeOf(reader.table!)).schema({ inputs, reader }, false);
  return { ...reader, fields: guessedFields(columns) };
}
