/** The keys under which the results for rows are cached. */
import { instancePartsOf, isInstanceCopy } from "@fanfold/job";
import { fieldsReadBy, type StepOf } from "@fanfold/planner";
import { bufferClass, encodeForHash, valueDay, valueInstance, valueRawJson } from "@fanfold/records";
import { digestOf, digestOfKey } from "./call-keys.js";

/** Whether the function gets nothing from an instance copy that is not in its own fields, which are then its key. */
function needsOnlyFields({ run, policy }: StepOf<"mapAsync">, row: object): boolean {
  const { fields, getters, json } = instancePartsOf(row);
  const read = policy.size === undefined ? fieldsReadBy(run) : undefined;
  if (read !== undefined) return ![...getters.keys(), "toJSON"].some((name) => read.has(name));
  return getters.size === 0 && Object.entries(json ?? {}).every(([name, value]) => value === fields[name]);
}

/** A row without these bytes is encoded as for a hash. */
const unhashedBytes = [bufferClass, valueDay, valueInstance, valueRawJson];

export function digestOfRow(step: StepOf<"mapAsync">, row: unknown, bytes: Uint8Array): string {
  const [{ name }, { key, version }] = [step, step.policy];
  if (key !== undefined) return digestOfKey(key(row), name);
  if (version !== undefined && isInstanceCopy(row) && needsOnlyFields(step, row))
    return digestOf(encodeForHash({ ...row }));
  const mayDiffer = unhashedBytes.some((byte) => bytes.includes(byte));
  return digestOf(mayDiffer ? encodeForHash(row) : bytes);
}
