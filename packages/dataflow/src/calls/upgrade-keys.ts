/** The keys under which earlier releases stored the results of calls. Never change these hashes: users would pay for the calls again. */
import { hasMoreThanFields, isInstanceCopy } from "@fanfold/job";
import { fieldsReadBy, type StepOf } from "@fanfold/planner";
import { decodeValue, encodeForHash, valueDate, valueFineTime } from "@fanfold/records";
import { type CodeDigest, digestOf, digestOfKey } from "./call-keys.js";
import type { Entry } from "./journal-format.js";
import type { KeyedResults } from "./keyed-results.js";

/** Returns the digests that a journal of this code may have in its name. That of 0.3.0 is the digest of the text. */
export function sourceDigestsOf({ current, ofText }: CodeDigest): readonly string[] {
  return [current, ofText];
}

/**
 * Returns the key of a model whose `toJSON()` changes none of the fields that the function reads. That is the key of its own fields,
 * as in 0.10.0 and before.
 */
export function keyOfModel(
  { run, policy }: StepOf<"mapAsync">,
  row: unknown,
  bytes: Uint8Array,
): string | undefined {
  const isModel =
    policy.version !== undefined &&
    policy.size === undefined &&
    hasMoreThanFields(row) &&
    !isInstanceCopy(row);
  const read = isModel ? fieldsReadBy(run) : undefined;
  if (read === undefined) return undefined;
  const [own, plain] = [{ ...(row as object) }, { ...(decodeValue(bytes) as object) }];
  const bytesOf = (fields: object): Buffer =>
    Buffer.from(encodeForHash([...read].map((name) => Reflect.get(fields, name))));
  try {
    return bytesOf(own).equals(bytesOf(plain)) ? digestOf(encodeForHash(own)) : undefined;
  } catch {
    // A hidden field is no plain data.
    return undefined;
  }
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
