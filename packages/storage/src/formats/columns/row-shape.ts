/** Generated code that takes rows of one shape apart, for the writers of tables. */
import { isPlainPrototype } from "@fanfold/dataflow";

/** V8 does not optimize the code for much wider rows. */
export const shapeFieldsMax = 128;

/** The variables that `shapeCheckCode` needs. */
export function shapeValues(fields: readonly string[]): Readonly<Record<string, unknown>> {
  // Keys of an object are interned, so they are compared by address.
  const keys = Object.keys(Object.fromEntries(fields.map((field) => [field, true])));
  return { isPlainPrototype, keys };
}

/** Returns statements that run `refusal` unless `row` is a plain object. With `hasKeys`, it must have exactly those keys, in their order. */
export function shapeCheckCode(hasKeys: boolean, refusal: string): string {
  const isPlain = `if (typeof row !== "object" || row === null || Array.isArray(row)) ${refusal};
    const prototype = Object.getPrototypeOf(row);
    if (prototype !== Object.prototype && !isPlainPrototype(prototype)) ${refusal};`;
  const hasThem = `let found = 0;
    for (const key in row) if (key !== keys[found++]) ${refusal};
    if (found !== keys.length) ${refusal};`;
  return hasKeys ? `${isPlain}\n${hasThem}` : isPlain;
}
