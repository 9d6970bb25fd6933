/** The rows that an async function gets, and the keys under which its results are cached. */

import { plainRow } from "@fanfold/job";
import { fieldsReadBy, type StepOf } from "@fanfold/planner";
import {
  bufferClass,
  encodeForHash,
  encodeValue,
  valueDay,
  valueInstance,
  valueRawJson,
} from "@fanfold/records";
import { digestOf, digestOfKey } from "./call-keys.js";
import { keyOfModel } from "./upgrade-keys.js";

/** A row without these bytes is encoded as for a hash. */
const unhashedBytes = [bufferClass, valueDay, valueInstance, valueRawJson];

/** Returns the bytes that the function's row is made from, and their key. */
export function calledRow(
  step: StepOf<"mapAsync">,
  given: unknown,
): readonly [key: string, bytes: Uint8Array] {
  const [{ name }, { key }, row] = [step, step.policy, withFieldsRead(step, given)];
  const bytes = encodeValue(row);
  if (key !== undefined) return [digestOfKey(key(given), name), bytes];
  const mayDiffer = unhashedBytes.some((byte) => bytes.includes(byte));
  return [keyOfModel(step, given) ?? digestOf(mayDiffer ? encodeForHash(row) : bytes), bytes];
}

/** Makes a class instance plain. A function that only reads named fields gets the instance's own values, because the row goes no further. */
function withFieldsRead({ run, policy }: StepOf<"mapAsync">, row: unknown): unknown {
  const plain = plainRow(row);
  const read =
    plain !== row && policy.size === undefined && policy.onError === undefined && fieldsReadBy(run);
  if (!read) return plain;
  const own = [...read].map((name) => [name, Reflect.get(row as object, name)] as const);
  const shown: Readonly<Record<string, unknown>> = { ...(plain as object) };
  // Equal rows share a call, so the other fields must stay.
  return own.every(([name, value]) => value === shown[name])
    ? plain
    : { ...shown, ...Object.fromEntries(own) };
}
