/** Keeps the sort keys of held rows as columns of doubles, if each field has only numbers or only dates, or is missing. */
import { columnTimeOf, isDatePrototype, isMissing, setField, timeAt } from "@fanfold/job";
import type { LateKeys } from "../shuffle/held-rows.js";
import { numberOrder } from "../shuffle/number-order.js";
import type { RowOrder } from "./order-key.js";
import { type FieldValues, getterOf } from "./row-literal.js";

const [hasNumbers, hasDates, hasMissing] = [1, 2, 4];

interface KeyColumn {
  readonly name: string;
  readonly get: (row: FieldValues) => unknown;
  readonly sign: number;
  /** Stands for a missing value. It comes first in a field that groups, and last in one that orders. */
  readonly missing: number;
  values: Float64Array;
  kinds: number;
}

export class NumberKeys implements LateKeys {
  /** The columns, which may be half empty, and the space for sorting. */
  readonly rowBytes: number;
  readonly #columns: readonly KeyColumn[];
  readonly #keyOf: (row: FieldValues) => unknown;
  #count = 0;

  /** @param keyOf returns the key that these fields stand for, and notes the types in it */
  constructor(by: readonly string[], { fields, descending }: RowOrder, keyOf: (row: FieldValues) => unknown) {
    this.#keyOf = keyOf;
    this.#columns = [...by, ...fields].map((name, n) => ({
      name,
      get: getterOf(name),
      sign: descending[n - by.length] ? -1 : 1,
      missing: n < by.length ? -Infinity : Infinity,
      values: new Float64Array(64),
      kinds: 0,
    }));
    this.rowBytes = 16 * this.#columns.length + 16;
  }

  /** Appends a row's key. Returns false, and appends nothing, if it does not fit the columns. */
  add(row: FieldValues): boolean {
    const [columns, index] = [this.#columns, this.#count];
    let hasNewKind = false;
    for (let n = 0; n < columns.length; n++) {
      const column = columns[n]!;
      const value = column.get(row);
      const kind = typeof value === "number" ? hasNumbers : kindOf(value);
      if ((column.kinds & kind) === 0) {
        if (kind === 0 || ((column.kinds | kind) & ~hasMissing) === hasNumbers + hasDates) return false;
        column.kinds |= kind;
        hasNewKind = true;
      }
      const number = kind === hasDates ? columnTimeOf(value as Date) : (value as number);
      if (kind !== hasMissing && !(Math.abs(number) <= Number.MAX_SAFE_INTEGER)) return false;
      if (index === column.values.length) column.values = doubled(column.values);
      // Adding zero turns -0 into 0.
      column.values[index] = kind === hasMissing ? column.missing : column.sign * number + 0;
    }
    if (hasNewKind) this.#keyOf(row);
    this.#count += 1;
    return true;
  }

  keyAt(index: number): unknown {
    const row = {};
    for (const { name, sign, missing, values, kinds } of this.#columns) {
      const number = sign * values[index]!;
      setField(row, name, values[index] === missing ? null : kinds & hasDates ? timeAt(number) : number);
    }
    return this.#keyOf(row);
  }

  order(): Int32Array {
    return numberOrder(this.#columns.map(({ values }) => values.subarray(0, this.#count)));
  }
}

function kindOf(value: unknown): number {
  return isMissing(value) ? hasMissing : isDatePrototype(Object.getPrototypeOf(value)) ? hasDates : 0;
}

function doubled(values: Float64Array): Float64Array {
  const larger = new Float64Array(2 * values.length);
  larger.set(values);
  return larger;
}
