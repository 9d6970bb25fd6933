/** The keys under which the results for rows are cached. */

import type { StepOf } from "@fanfold/planner";
import { bufferClass, encodeForHash, valueDay, valueInstance, valueRawJson } from "@fanfold/records";
import { digestOf, digestOfKey } from "./call-keys.js";
import { keyOfModel } from "./upgrade-keys.js";

/** A row without these bytes is encoded as for a hash. */
const unhashedBytes = [bufferClass, valueDay, valueInstance, valueRawJson];

export function digestOfRow(step: StepOf<"mapAsync">, row: unknown, bytes: Uint8Array): string {
  const [{ name }, { key }] = [step, step.policy];
  if (key !== undefined) return digestOfKey(key(row), name);
  const mayDiffer = unhashedBytes.some((byte) => bytes.includes(byte));
  return keyOfModel(step, row, bytes) ?? digestOf(mayDiffer ? encodeForHash(row) : bytes);
}
