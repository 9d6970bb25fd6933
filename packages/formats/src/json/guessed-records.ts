/** Reads JSON objects whose fields were guessed. Whole rows also get the fields that the sample did not have. */
import { type FieldSpec, type GuessedSpec, setField } from "@fanfold/job";
import { objectMaker } from "../columns/record-makers.js";
import { quotedStart } from "../quoted-start.js";
import type { ReadSession } from "../text/block-batch.js";
import type { BatchParser } from "../text/text-batches.js";
import { isFields, jsonTextOf } from "../values/json-text.js";
import { GuessedValues } from "./guessed-values.js";
import {
  bigintsFor,
  declaredValues,
  jsonLineBatch,
  type Projection,
  projectingParser,
  rounded,
} from "./json-lines.js";

interface GuessedJson {
  readonly fields: readonly FieldSpec[];
  readonly guessed: GuessedSpec;
  readonly rounds: boolean;
}

export function guessedParser(
  { fields: all, guessed, rounds }: GuessedJson,
  session: ReadSession,
): BatchParser {
  const values = new GuessedValues(guessed);
  const { reads, skipsMalformed } = session;
  const isWhole = reads === undefined || reads.some((name) => !guessed.names.includes(name));
  const isDeclared = ({ name }: FieldSpec): boolean => values.sampled(name) === undefined;
  const fields = all.filter((field) => isWhole || reads.includes(field.name) || isDeclared(field));
  const sampled = fields.map(({ name }) => values.sampled(name));
  const places = new Map(fields.map(({ name }, n) => [name, n]));
  const declaredIn = declaredValues(fields.filter(isDeclared), rounds);
  const make = objectMaker(fields);
  const project: Projection = (record, problem, text) => {
    if (!isFields(record))
      throw problem(
        `${quotedStart(jsonTextOf(record))} is not an object, unlike the first records; to read any values, give from() the reader jsonLines()`,
      );
    const declared = declaredIn(record, problem, text);
    if (rounds) rounded(record);
    // The records that are skipped must not depend on the fields that are read.
    if (skipsMalformed && !isWhole) values.check(record, problem);
    // A record may have few of many names, and looking up an absent one is slow.
    const cells = new Array<unknown>(sampled.length);
    for (const name of Object.keys(record)) {
      const place = places.get(name);
      if (place !== undefined) cells[place] = record[name];
    }
    for (let n = 0; n < sampled.length; n += 1) {
      const field = sampled[n];
      cells[n] = field ? values.convert(cells[n], field, problem) : declared.shift();
    }
    const isAbsent = (n: number): boolean =>
      sampled[n] !== undefined && cells[n] === undefined && !Object.hasOwn(record, fields[n]!.name);
    const isSparse = guessed.copied?.keepsAbsence === true && sampled.some((_, n) => isAbsent(n));
    const row = (isSparse ? {} : make(cells)) as Record<string, unknown>;
    if (isSparse)
      for (const [n, { name }] of fields.entries()) if (!isAbsent(n)) setField(row, name, cells[n]);
    if (isWhole) values.addLateFields(record, row);
    return row;
  };
  const bigints = bigintsFor(all);
  if (isWhole && (guessed.copied ?? reads) !== undefined)
    return (block, context) => jsonLineBatch(block, context, project, bigints);
  // A field without a value in the sample has no type that a kernel could read.
  const typed = fields.map(
    (field): FieldSpec => (guessed.empty?.includes(field.name) ? { ...field, type: "any" } : field),
  );
  return projectingParser({ fields: typed, project, bigints, isWhole }, session);
}
