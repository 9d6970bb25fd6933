/** Handles rows that several stages need, and that may differ if they are computed again. They are stored if possible, and compared otherwise. */

import { types } from "node:util";
import {
  Decimal,
  FanfoldError,
  isDateObject,
  isMapObject,
  isSetObject,
  isTemporal,
  wholeHasher,
} from "@fanfold/job";
import { fieldsWithConstants, needsIdentity } from "@fanfold/planner";
import { isPlainPrototype, ValueEncoder } from "@fanfold/records";
import type { Place } from "../codegen/operator.js";
import { compiled, type Operator } from "../codegen/row-code.js";
import type { EmitFunction } from "../program/emitter.js";
import type { RunningTask } from "../program/program.js";
import { isObject } from "../sharing/object-parts.js";

/**
 * Wraps `emit` for rows that are stored for later stages. If a row cannot be encoded, it makes the job switch
 * to a plan that recomputes the rows instead.
 */
export function storingIfPlain(emit: EmitFunction, { id, pipeline, stage }: Place): EmitFunction {
  // If the rows are stored only because their function is unknown, the switch needs no warning, and no row may lose anything.
  const isPrecaution = stage.compares?.includes(id) === true;
  const compared =
    isPrecaution && needsIdentity(pipeline.steps, id, "comparesParts")
      ? fieldsWithConstants(pipeline.steps, id)
      : [];
  const encoder = new ValueEncoder();
  const fallBack = (what: unknown): FanfoldError =>
    new FanfoldError(
      "VALUE_UNSUPPORTED",
      `A function may give other results when it runs again, but its rows cannot be stored because they hold ${what}. Each stage that needs them computes them again.`,
      // Setting `function` keeps the error from being wrapped as a failure of the user's code.
      { details: { fallsBack: true, function: "setup", ...(isPrecaution && { isExpected: true }) } },
    );
  return (key, row) => {
    let bytes: number;
    try {
      bytes = encoder.encode(row);
    } catch (thrown) {
      const { code, details } = FanfoldError.from(thrown, "VALUE_UNSUPPORTED");
      throw code === "VALUE_UNSUPPORTED" || isPrecaution ? fallBack(details["what"] ?? "too much") : thrown;
    }
    if (isPrecaution && bytes > rowBytesMax) throw fallBack("a large object");
    if (isPrecaution && !isTree(row, new Set())) throw fallBack("more than a tree of plain data");
    if (isObject(row) && (compared ?? Object.keys(row)).some((name) => mayBeConstant(Reflect.get(row, name))))
      throw fallBack("objects that a function may compare");
    emit(key, row);
  };
}

/** A larger row may refer to a table that all rows share, of which each would store a copy. */
const rowBytesMax = 256 * 1024;

const mayBeConstant = (part: unknown): boolean =>
  isObject(part) && !(isDateObject(part) || part instanceof Decimal || isTemporal(part));

/** Whether a decoded copy would behave like the value. It has no getters, no holes, no hidden fields, and no object twice. */
function isTree(value: unknown, seen: Set<object>): boolean {
  if (!isObject(value) || value instanceof Decimal || isTemporal(value)) return true;
  if (seen.size === seen.add(value).size || types.isProxy(value)) return false;
  if (ArrayBuffer.isView(value))
    return value instanceof Buffer || value.byteLength === value.buffer.byteLength;
  const [names, isBranch] = [Reflect.ownKeys(value), (part: unknown): boolean => isTree(part, seen)];
  if (isDateObject(value)) return names.length === 0;
  if (isMapObject(value) || isSetObject(value)) return names.length === 0 && [...value].every(isBranch);
  if (Array.isArray(value)) return names.length === value.length + 1 && value.every(isBranch);
  return names.every((name) => {
    const field = Object.getOwnPropertyDescriptor(value, name)!;
    return typeof name === "string" && field.enumerable && "value" in field && isBranch(field.value);
  });
}

/** Reports the number of a step's rows and the sum of their hashes, to be compared with those of other stages. */
export function digesting(
  next: Operator,
  {
    id,
    step,
    fields,
  }: { readonly id: number; readonly step: string; readonly fields: readonly string[] | undefined },
  { observer, trial, skipped }: RunningTask,
): Operator {
  let [rows, digest, shared] = [0, 0, 0];
  observer.atEnd(() => {
    observer.add({ type: "rows", step, id }, rows);
    observer.add({ type: "digest", step, id }, digest >>> 0);
    if (fields) observer.add({ type: "shared", step, id, fields: JSON.stringify(fields) }, shared >>> 0);
    if (skipped.hash !== 0) observer.add({ type: "skips", step, id }, skipped.hash >>> 0);
  });
  const count: EmitFunction = (ofFields, hash) => {
    rows += 1;
    shared = (shared + (ofFields as number)) | 0;
    digest = (digest + (hash as number)) | 0;
  };
  // A very large object is hashed only once, because it may be a table that all rows refer to.
  const [add, hashOf] = [trial?.emitterTo(count, () => undefined) ?? count, wholeHasher(0, undefined, true)];
  const see = (row: unknown): void => add(fields ? hashOf(partsOf(row, fields)) : 0, hashOf(row));
  const { push } = compiled(next);
  return {
    push(row) {
      see(row);
      push(row);
    },
    generate(row, code) {
      code.line(`${code.bind(see)}(${row.code});`);
      code.pass(next, row);
    },
  };
}

/** A getter or a `toJSON()` may make a field from any other, so only a plain row is reduced to its fields. */
function partsOf(row: unknown, fields: readonly string[]): unknown {
  if (!isObject(row) || !isPlainPrototype(Object.getPrototypeOf(row)) || Object.hasOwn(row, "toJSON"))
    return row;
  // The prototype of a reader's rows would report the read of an absent field.
  return fields.map((name) => Object.hasOwn(row, name) && [Reflect.get(row, name)]);
}
