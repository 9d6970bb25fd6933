/**
 * Drops the rows that cannot reach a top-n, by comparing their sort fields with those of the last row that can.
 * Such a row needs no key, and its other fields are never made. A row for which that is not certain takes the
 * usual way, which also reports invalid values and mixed types.
 */

import {
  asDate,
  columnTimeOf,
  compareKeys,
  copyOfDate,
  isDateObject,
  isMissing,
  isNumeric,
  type Key,
  keyTypeOf,
  notePath,
} from "@fanfold/job";
import { holdsDates } from "@fanfold/records";
import type { LimitedTarget } from "../shuffle/limited-target.js";
import type { RowOrder } from "./order-key.js";
import { type Cell, type Code, type RowCode, textsOf } from "./row-code.js";
import { type FieldValues, getterOf } from "./row-literal.js";

/** Returns a function that generates the comparison around the code of `keep`. */
export function topRows(
  target: LimitedTarget,
  { fields, descending }: RowOrder,
): (row: RowCode, code: Code, keep: () => void) => void {
  const getters = fields.map(getterOf);
  /** The last type of each field that the usual way has seen. */
  const types: unknown[] = fields.map(() => undefined);
  target.ranksOf = (row) =>
    getters.map((get, n) => {
      const value = get(row as FieldValues);
      types[n] = typeOf(value) ?? types[n];
      return isDateObject(value) ? copyOfDate(value) : value;
    });
  return (row, code, keep) => {
    notePath("top-bound");
    const [own, cells] = [code.bind(target), fields.map((field) => row.cell(field))];
    const last = code.compute(`${own}.last`);
    const order = cells.map((cell, n) => orderCode(cell, `${last}[${n}]`, descending[n] ? -1 : 1, code));
    const areSeen = cells.map((cell, n) => isSeenCode(cell, `${code.bind(types)}[${n}]`, code)).slice(1);
    const isLater = [`${last} !== undefined`, `(${order.join(" || ")}) >= 0`, ...areSeen].join(" && ");
    code.line(`if (${isLater}) ${own}.directPairs += 1;`);
    code.block("else", keep);
  };
}

function orderCode(cell: Cell, last: string, sign: number, code: Code): string {
  const general = `${code.bind(orderOf)}(${cell.code}, ${last}, ${sign})`;
  const times = timesOf(cell);
  if (times === undefined) return general;
  const time = `${times.values}[${times.index}]`;
  const lastTime = `${code.bind(columnTimeOf)}(${last})`;
  const isStored = `!(${times.unless}) && ${time} > -Infinity && ${last} instanceof Date && ${lastTime} > -Infinity`;
  return `(${isStored} ? ${sign} * (${time} - ${lastTime}) : ${general})`;
}

/** Returns the code that tests whether a field is missing or has this type. It makes no string or date. */
function isSeenCode(cell: Cell, type: string, code: Code): string {
  if (textsOf(cell) !== undefined) return `${type} === "string"`;
  const general = `${code.bind(hasType)}(${cell.code}, ${type})`;
  const times = timesOf(cell);
  return times === undefined
    ? general
    : `(!(${times.unless}) && ${times.values}[${times.index}] > -Infinity ? ${type} === "Date" : ${general})`;
}

function timesOf({ source }: Cell): Cell["source"] {
  return holdsDates(source?.kind.holds) && source?.unless !== undefined ? source : undefined;
}

/** Returns 1 if a value sorts after `last`, 0 if it is equal, and otherwise -1, also if that is not certain. */
function orderOf(value: unknown, last: unknown, sign: number): number {
  if (isNumeric(value) && isNumeric(last)) {
    if (value > last) return sign;
    return value < last ? -sign : value >= last ? 0 : -1;
  }
  if (isMissing(value)) return isMissing(last) ? 0 : 1;
  const type = typeOf(value);
  return type === undefined || type !== typeOf(last) ? -1 : sign * compareKeys(value as Key, last as Key);
}

function hasType(value: unknown, type: unknown): boolean {
  if (isNumeric(value)) return type === "number";
  return isMissing(value) || (type !== undefined && typeOf(value) === type);
}

/** Returns undefined for a value that is missing, may be invalid, or could be modified later. */
function typeOf(value: unknown): string | undefined {
  if (isNumeric(value)) return "number";
  const type = keyTypeOf(value);
  if (type === "Date") return Number.isNaN(asDate(value)!.getTime()) ? undefined : type;
  return type === "string" || type === "boolean" || type === "Decimal" ? type : undefined;
}
