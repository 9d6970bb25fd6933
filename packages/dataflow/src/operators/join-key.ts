/** The key of a row on one side of `joinOn`. */
import type { StepOf } from "@fanfold/planner";
import type { FieldCheck } from "../checks/field-check.js";
import { memoCode } from "./dictionary-memo.js";
import { checkKeyField, checkOfFields } from "./named-fields.js";
import type { RunningPlace } from "./operator.js";
import type { Code, RowCode } from "./row-code.js";
import { type FieldValues, flatRow, getterOf } from "./row-literal.js";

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

  /** Returns `undefined` if a part of the key is missing. */
  of(given: unknown): unknown {
    const row = flatRow(given, this.#label);
    if (this.#check.isOpen) this.#check.see(row);
    const key = this.#getters.map((get, i) => keyPart(get(row), this.#label, this.#fields[i]!));
    if (key.length === 1) return key[0];
    return key.includes(undefined) ? undefined : key;
  }

  /** Returns the variable of the same. */
  generate(row: RowCode, code: Code): string {
    code.flat(row, this.#label, this.#check);
    return this.#keyCode(row, code);
  }

  /** Returns the variable of a number of at least -1 that depends only on the key, such as its entry in a table. */
  lookUp(row: RowCode, code: Code, numberOf: (key: string) => string, canRemember: boolean): string {
    code.flat(row, this.#label, this.#check);
    const known = memoCode(canRemember ? this.#fields.map((field) => row.cell(field)) : [], code);
    if (known === undefined) return code.compute(numberOf(this.#keyCode(row, code)));
    const { slots, slot } = known;
    const number = code.compute(`${slot} < 0 ? -2 : ${slots}[${slot}] - 2`);
    code.block(`if (${number} === -2)`, () => {
      code.line(`${number} = ${numberOf(this.#keyCode(row, code))};`);
      code.line(`if (${slot} >= 0) ${slots}[${slot}] = ${number} + 2;`);
    });
    return number;
  }

  #keyCode(row: RowCode, code: Code): string {
    const parts = this.#fields.map((field) =>
      code.compute(
        `${code.bind(keyPart)}(${row.cell(field).code}, ${code.bind(this.#label)}, ${code.bind(field)})`,
      ),
    );
    if (parts.length === 1) return parts[0]!;
    const lacksPart = parts.map((part) => `${part} === undefined`).join(" || ");
    return code.compute(`${lacksPart} ? undefined : [${parts.join(", ")}]`);
  }
}

/** Returns the value of a field as a part of a key; `undefined` if it is missing. */
export function keyPart(value: unknown, step: string, field: string): unknown {
  if (typeof value === "object") return value === null ? undefined : checkKeyField(value, step, field);
  return typeof value === "bigint" ? narrowed(value) : value;
}

/** A bigint matches the number of the same value, as integers of different widths do in SQL. */
function narrowed(value: bigint): unknown {
  const number = Number(value);
  return Number.isSafeInteger(number) || (Number.isFinite(number) && BigInt(number) === value)
    ? number
    : value;
}

/** These bytes are in no data. */
const unmatched = Buffer.from("9f3c5ae1740b48d2a6e8c01d57b2f964", "hex");

/** Returns a key that only one side has. There are many of them, so that rows without a key do not all go to one partition. */
export function unmatchedKey(side: number, row: number): Uint8Array {
  return Uint8Array.of(...unmatched, side, row & 0xff);
}
