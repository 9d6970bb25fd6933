/** Handles rows that several stages need, and that may differ if they are computed again. They are stored if possible, and compared otherwise. */
import { FanfoldError, fieldsBesideElements, wholeHasher } from "@fanfold/job";
import { ValueEncoder } from "@fanfold/records";
import { compiled, type Operator } from "../codegen/row-code.js";
import type { EmitFunction } from "../program/emitter.js";
import type { RunningTask } from "../program/program.js";
import { isLiteral, isObject } from "../sharing/object-parts.js";

/**
 * Wraps `emit` for rows that are stored for later stages. If a row cannot be encoded, it makes the job switch
 * to a plan that recomputes the rows instead.
 *
 * @param isPrecaution whether the rows are stored only because their function is unknown. The switch then needs no
 * warning, and it is also made for a row that would lose anything.
 */
export function storingIfPlain(emit: EmitFunction, isPrecaution: boolean): EmitFunction {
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
    if (isPrecaution && hasHiddenParts(row)) throw fallBack("fields that are not plain data");
    emit(key, row);
  };
}

/** A larger row may refer to a table that all rows share, of which each would store a copy. */
const rowBytesMax = 256 * 1024;

/** Whether a value has fields that its encoding leaves out, such as the `groups` of a match. */
function hasHiddenParts(value: unknown): boolean {
  if (!isObject(value)) return false;
  if (Array.isArray(value) || value instanceof Map || value instanceof Set)
    return fieldsBesideElements(value).length > 0 || [...value].some(hasHiddenParts);
  if (!isLiteral(value)) return value instanceof Error;
  const parts = Object.values(value);
  return Reflect.ownKeys(value).length > parts.length || parts.some(hasHiddenParts);
}

/** Reports the number of a step's rows and the sum of their hashes, to be compared with those of other stages. */
export function digesting(
  next: Operator,
  label: { readonly id: number; readonly step: string },
  { observer, trial, skipped }: RunningTask,
): Operator {
  let [rows, digest] = [0, 0];
  observer.atEnd(() => {
    const { step, id } = label;
    observer.add({ type: "rows", step, id }, rows);
    observer.add({ type: "digest", step, id }, digest >>> 0);
    if (skipped.hash !== 0) observer.add({ type: "skips", step, id }, skipped.hash >>> 0);
  });
  const count: EmitFunction = (_key, hash) => {
    rows += 1;
    digest = (digest + (hash as number)) | 0;
  };
  // A very large object is hashed only once, because it may be a table that all rows refer to.
  const [add, hashOf] = [trial?.emitterTo(count, () => undefined) ?? count, wholeHasher(0, undefined, true)];
  const see = (row: unknown): void => add(null, hashOf(row));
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
