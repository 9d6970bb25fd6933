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
import { fieldsReadBy, type StepOf } from "@fanfold/planner";
import { decodeValue, encodeForHash, valueDate, valueFineTime, valueInstance } from "@fanfold/records";
import { type CodeDigest, digestOf, digestOfKey } from "./call-keys.js";
import type { Entry } from "./journal-format.js";
import type { KeyedResults } from "./keyed-results.js";

/** Returns the digests that a journal of this code may have in its name. That of 0.3.0 is the digest of the text. */
export function sourceDigestsOf({ current, ofText }: CodeDigest): readonly string[] {
  return [current, ofText];
}

/**
 * Returns the key of a class instance as 0.10.0 computed it: that of its own fields, or if the function may get more, also of its
 * getters and its `toJSON()`. Returns undefined if one of those is no plain data.
 */
export function keyOfModel({ run, policy }: StepOf<"mapAsync">, row: unknown): string | undefined {
  if (policy.version === undefined || !hasMoreThanFields(row) || isInstanceCopy(row)) return undefined;
  const model = row as Record<string, unknown>;
  const [own, read] = [{ ...model }, policy.size === undefined ? fieldsReadBy(run) : undefined];
  const getters = gettersOfClass(Object.getPrototypeOf(model)).filter((name) => !Object.hasOwn(own, name));
  try {
    const json = hasToJson(model) ? Object.entries(model.toJSON() as object) : undefined;
    const saved = json?.map(([name, value]) => (value === own[name] ? [name] : [name, savedForm(value)]));
    const needsMore = read
      ? [...getters, "toJSON"].some((name) => read.has(name))
      : getters.length > 0 || saved?.some((entry) => entry.length > 1);
    const fields = Buffer.from(encodeForHash(own));
    if (!needsMore) return digestOf(fields);
    const gotten = Object.fromEntries(getters.map((name) => [name, settledValue(model[name])]));
    const rest = encodeForHash([gotten, {}, saved, hiddenStateOf(model) !== undefined]);
    return digestOf(Buffer.concat([Uint8Array.of(valueInstance), fields.subarray(1), rest]));
  } catch {
    return undefined;
  }
}

/** No function has asked for this promise, so its rejection must not end the process. */
function settledValue(value: unknown): unknown {
  if (isPromiseObject(value)) value.catch(() => undefined);
  return value;
}

/** Returns the key of a row with finer digits in 0.10.0 and before, whose readers cut times to milliseconds. */
export function earlierKeyOf({ name, policy }: StepOf<"mapAsync">, bytes: Uint8Array): string | undefined {
  if (policy.version === undefined || !(bytes.includes(valueDate) || bytes.includes(valueFineTime)))
    return undefined;
  const row = decodeValue(bytes);
  const cut = Buffer.from(encodeForHash(row, { cutsTimes: true }));
  if (cut.equals(encodeForHash(row))) return undefined;
  return policy.key === undefined ? digestOf(cut) : digestOfKey(policy.key(decodeValue(cut)), name);
}

/** Returns the result that an earlier release has stored for a row. The caller stores it again under the present key. */
export function earlierResultOf(
  step: StepOf<"mapAsync">,
  bytes: Uint8Array,
  results: KeyedResults | undefined,
): Entry | undefined {
  if (results === undefined) return undefined;
  const key = earlierKeyOf(step, bytes);
  const found = key === undefined ? undefined : results.find(key);
  // This release stores under a cut key only the result of another row, whose times are whole milliseconds.
  return found?.mayBeCut ? found : undefined;
}
