/** The key of a row on one side of `joinOn`. */

import type { StepOf } from "@fanfold/planner";
import type { FieldCheck } from "../checks/field-check.js";
import { memoCode } from "./dictionary-memo.js";
import { checkKeyField, checkOfFields } from "./named-fields.js";
import type { RunningPlace } from "./operator.js";
import { inOneOrder } from "./order-key.js";
import { type Cell, type Code, type RowCode, textsOf } from "./row-code.js";
import { type FieldValues, flatRow, getterOf } from "./row-literal.js";

/** The key of every row in a join by no fields. */
const keyOfAll = 0;

export class JoinKey {
  readonly #label: string;
  readonly #fields: readonly string[];
  readonly #check: FieldCheck;
  readonly #getters: readonly ((row: FieldValues) => unknown)[];

  constructor(step: StepOf<"joinOn">, side: number, at: RunningPlace) {
    this.#label = `"${step.name}" (${side === 0 ? "left" : "right"} side)`;
    this.#fields = side === 0 ? step.left : step.right;
    this.#check = checkOfFields(at, this.#label, side === 0 ? step.of : step.other, this.#fields);
    this.#getters = this.#fields.map(getterOf);
  }

  /** Returns a row's join key; `undefined` if a part of the key is missing. */
  of(given: unknown): unknown {
    const row = flatRow(given, this.#label);
    if (this.#check.isOpen) this.#check.see(row);
    const key = this.#getters.map((get, i) => keyPart(get(row), this.#label, this.#fields[i]!));
    if (key.length <= 1) return key.length === 0 ? keyOfAll : key[0];
    return key.includes(undefined) ? undefined : key;
  }

  /** Like `of`, but generates code that computes the key. */
  generate(row: RowCode, code: Code): KeyCode {
    code.flat(row, this.#label, this.#check);
    return this.#keyCode(row, code);
  }

  /**
   * Generates code that looks up the row's key, for example to find its entry in a table. Returns the name of
   * the variable that holds the result.
   *
   * @param numberOf generates the lookup, whose result must be an integer of at least -1 that depends only on
   *   the key
   * @param canRemember whether the result may be cached for rows with the same key
   */
  lookUp(row: RowCode, code: Code, numberOf: (key: string) => string, canRemember: boolean): string {
    code.flat(row, this.#label, this.#check);
    const known = memoCode(canRemember ? this.#fields.map((field) => row.cell(field)) : [], code);
    if (known === undefined) return code.compute(numberOf(this.#optionalKey(row, code)));
    const { slots, slot } = known;
    const number = code.compute(`${slot} < 0 ? -2 : ${slots}[${slot}] - 2`);
    code.block(`if (${number} === -2)`, () => {
      code.line(`${number} = ${numberOf(this.#optionalKey(row, code))};`);
      code.line(`if (${slot} >= 0) ${slots}[${slot}] = ${number} + 2;`);
    });
    return number;
  }

  #optionalKey(row: RowCode, code: Code): string {
    const { isPresent, key } = this.#keyCode(row, code);
    return `${isPresent} ? ${key} : undefined`;
  }

  #keyCode(row: RowCode, code: Code): KeyCode {
    if (this.#fields.length === 0) {
      const key = code.compute(String(keyOfAll));
      return { parts: [{ code: key }], isPresent: "true", key };
    }
    const parts = this.#fields.map((field): Cell => {
      if (textsOf(row.cell(field)) !== undefined) return row.cell(field);
      const part = code.compute(row.cell(field).code);
      const checked = `${code.bind(keyPart)}(${part}, ${code.bind(this.#label)}, ${code.bind(field)})`;
      code.line(`if (typeof ${part} !== "number" && typeof ${part} !== "string") ${part} = ${checked};`);
      return { code: part };
    });
    const tests = parts.map((part) => {
      const texts = textsOf(part);
      return texts === undefined ? `${part.code} !== undefined` : `${texts.index} < ${texts.values}.length`;
    });
    const key = parts.length === 1 ? parts[0]!.code : `[${parts.map((part) => part.code).join(", ")}]`;
    return { parts, isPresent: tests.join(" && "), key };
  }
}

/**
 * The generated expressions for a join key: its fields, the test that none of them is missing, and the whole
 * key, which is valid only if that test passes.
 */
export interface KeyCode {
  readonly parts: readonly Cell[];
  readonly isPresent: string;
  readonly key: string;
}

/** Returns the value of a field as a part of a key; `undefined` if it is missing. */
export function keyPart(value: unknown, step: string, field: string): unknown {
  if (typeof value === "object")
    return value === null ? undefined : checkKeyField(inOneOrder(value), step, field);
  return typeof value === "bigint" ? narrowed(value) : value;
}

/**
 * Converts a bigint to the number with the same value, if there is one, so that the two match as integers of
 * different widths do in SQL.
 */
function narrowed(value: bigint): unknown {
  const number = Number(value);
  return Number.isSafeInteger(number) || (Number.isFinite(number) && BigInt(number) === value)
    ? number
    : value;
}

/** A random prefix for keys that must match nothing. No real key has these bytes. */
const unmatched = Buffer.from("9f3c5ae1740b48d2a6e8c01d57b2f964", "hex");

/**
 * Returns a placeholder key that matches nothing on the other side, for a row whose key is missing. It varies
 * with the row's number, so that such rows do not all go to one partition.
 */
export function unmatchedKey(side: number, row: number): Uint8Array {
  return Uint8Array.of(...unmatched, side, row & 0xff);
}
