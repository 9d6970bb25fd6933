/** Makes class instances plain before the first step that copies or stores them, so that no pruning of fields can pass by `toJSON()`. */
import {
  FanfoldError,
  fieldOf,
  hasFields,
  hasMoreThanFields,
  hasToJson,
  isInstanceCopy,
  plainRow,
  warnJob,
} from "@fanfold/job";
import type { Step } from "@fanfold/planner";
import { type Operator, RowCode } from "./row-code.js";

const copying: readonly Step["type"][] = ["drop", "rename", "joinOn", "joinAsOf", "window"];
const storing: readonly Step["type"][] = [
  "orderBy",
  "limit",
  "union",
  "distinct",
  "distinctOn",
  "shuffle",
  "repartition",
];

function converterFor(step: Step): ((row: unknown) => unknown) | undefined {
  if (step.type === "select") return (row) => selectable(row, step.fields);
  // Such a `withFields` runs the functions of a window. Any other one converts its rows itself, after its functions have seen them.
  if (copying.includes(step.type) || (step.type === "withFields" && step.dropsChanges)) return copiableRow;
  return storing.includes(step.type) ? plainRow : undefined;
}

/** @param next the operator by which `step` takes the rows of `input` */
export function takingPlainRows(next: Operator, step: Step, input: Step): Operator {
  const convert = input.isPlain ? undefined : converterFor(step);
  if (convert === undefined) return next;
  return {
    ...next,
    push: (row) => next.push(convert(row)),
    generate(row, code) {
      if (row.cells !== undefined || row.pair !== undefined) return code.pass(next, row);
      code.pass(next, new RowCode({ variable: code.compute(`${code.bind(convert)}(${row.code})`) }));
    },
  };
}

/** @throws `VALUE_UNSUPPORTED` if a copy would show the fields behind a `toJSON()` that returns none */
export function copiableRow(row: unknown): unknown {
  const plain = plainRow(row);
  if (plain !== row || !hasMoreThanFields(row) || !hasToJson(row as object) || isInstanceCopy(row))
    return plain;
  throw new FanfoldError(
    "VALUE_UNSUPPORTED",
    `A step copies the fields of an instance of ${(row as object).constructor?.name}, but its toJSON() returns no fields. Choose them first with map().`,
  );
}

/** `select` names its fields, so it also gets those that `toJSON()` leaves out. */
function selectable(row: unknown, fields: readonly string[]): unknown {
  if (!hasMoreThanFields(row) || !hasToJson(row as object)) return row;
  const shown = { ...(plainRow(row) as object) };
  return Object.fromEntries(
    fields.map((name) => [name, fieldOf(Object.hasOwn(shown, name) ? shown : (row as object), name)]),
  );
}

/** Whether `shown` is a text that lacks some of the letters or digits of a value, as `****1234` does. */
export function isMasked(shown: unknown, own: unknown): boolean {
  const bare = (text: unknown): string =>
    String(text)
      .replaceAll(/[^\p{L}\d]/gu, "")
      .toLowerCase();
  const isScalar = typeof own === "string" || typeof own === "number" || typeof own === "bigint";
  return typeof shown === "string" && isScalar && shown !== own && !bare(shown).includes(bare(own));
}

/** Stops if `withFields` replaces a field of an instance by a value that shows what its `toJSON()` has masked or left out there. */
export function checkMask(name: string, row: object, plain: object, value: unknown): void {
  if (Object.keys(plain).includes(name) && reveals(value, fieldOf(plain, name), fieldOf(row, name)))
    warnJob({
      code: "INSTANCE_AMBIGUOUS",
      text: `withFields() replaces the field "${name}" by a value with parts that the toJSON() of ${row.constructor?.name} hides. To keep them hidden, begin with map((row) => row.toJSON()). To show them, build the row in map().`,
    });
}

function reveals(value: unknown, shown: unknown, own: unknown): boolean {
  if (shown === own || own === undefined || value === undefined) return false;
  if (shown === undefined) return own !== null;
  if (typeof shown !== "object" || shown === null)
    return isMasked(shown, own) && !isMasked(String(value), own);
  if (!(hasFields(value) || Array.isArray(value)) || hasToJson(value) || own === null) return false;
  return Object.entries(value).some(([key, part]) =>
    reveals(part, fieldOf(shown, key), fieldOf(own as object, key)),
  );
}
