/** The keys under which earlier releases stored the results of calls. Never change these hashes: users would pay for the calls again. */
import {
  gettersOfClass,
  hasMoreThanFields,
  hasToJson,
  hiddenStateOf,
  isInstanceCopy,
  isPromiseObject,
  savedForm,
} from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { decodeValue, encodeForHash, valueDate, valueFineTime, valueInstance } from "@fanfold/records";
import { type CodeDigest, digestOf, digestOfKey } from "./call-keys.js";
import type { Entry } from "./journal-format.js";
import type { KeyedResults } from "./keyed-results.js";

/** Returns the digests that a journal of this code may have in its name. That of 0.3.0 is the digest of the text. */
export function sourceDigestsOf({ current, ofText }: CodeDigest): readonly string[] {
  return [current, ofText];
}

/** Returns the key that a class instance has had since 0.7.0, of its fields, getters and `toJSON()`; undefined if one is no plain data. */
export function keyOfModel({ policy }: StepOf<"mapAsync">, row: unknown): string | undefined {
  if (policy.version === undefined || !hasMoreThanFields(row) || isInstanceCopy(row)) return undefined;
  const model = row as Record<string, unknown>;
  const own = { ...model };
  const getters = gettersOfClass(Object.getPrototypeOf(model)).filter((name) => !Object.hasOwn(own, name));
  try {
    const json = hasToJson(model) ? Object.entries(model.toJSON() as object) : undefined;
    const saved = json?.map(([name, value]) => (value === own[name] ? [name] : [name, savedForm(value)]));
    const gotten = Object.fromEntries(getters.map((name) => [name, settledValue(model[name])]));
    const fields = Buffer.from(encodeForHash(own)).subarray(1);
    const rest = encodeForHash([gotten, {}, saved, hiddenStateOf(model) !== undefined]);
    return digestOf(Buffer.concat([Uint8Array.of(valueInstance), fields, rest]));
  } catch {
    return undefined;
  }
}

/** Returns the key that 0.6.0 gave an instance: that of its fields. Its function can read nothing else of this row. */
function fieldsKeyOf({ policy }: StepOf<"mapAsync">, bytes: Uint8Array): string | undefined {
  if (bytes[0] !== valueInstance || policy.version === undefined || policy.key !== undefined)
    return undefined;
  return digestOf(encodeForHash(decodeValue(bytes)));
}

/** No function has asked for this promise, so its rejection must not end the process. */
function settledValue(value: unknown): unknown {
  if (isPromiseObject(value)) value.catch(() => undefined);
  return value;
}

/** Returns the key of a row with finer digits in 0.10.0 and before, whose readers cut times to milliseconds. */
function cutKeyOf({ name, policy }: StepOf<"mapAsync">, bytes: Uint8Array): string | undefined {
  if (policy.version === undefined || !(bytes.includes(valueDate) || bytes.includes(valueFineTime)))
    return undefined;
  const row = decodeValue(bytes);
  const cut = Buffer.from(encodeForHash(row, { cutsTimes: true }));
  if (cut.equals(encodeForHash(row))) return undefined;
  return policy.key === undefined ? digestOf(cut) : digestOfKey(policy.key(decodeValue(cut)), name);
}

/** Returns the other key under which an earlier release may have stored a row's result. */
export function earlierKeyOf(step: StepOf<"mapAsync">, bytes: Uint8Array): string | undefined {
  return cutKeyOf(step, bytes) ?? fieldsKeyOf(step, bytes);
}

/** Returns the result that an earlier release has stored for a row. The caller stores it again under the present key. */
export function earlierResultOf(
  step: StepOf<"mapAsync">,
  bytes: Uint8Array,
  results: KeyedResults | undefined,
): Entry | undefined {
  if (results === undefined) return undefined;
  const cutKey = cutKeyOf(step, bytes);
  const key = cutKey ?? fieldsKeyOf(step, bytes);
  const found = key === undefined ? undefined : results.find(key);
  // This release stores under a cut key only the result of another row, whose times are whole milliseconds.
  return cutKey === undefined || found?.mayBeCut ? found : undefined;
}
