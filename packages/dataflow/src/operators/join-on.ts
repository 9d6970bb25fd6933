/** `joinOn`: by sorting both sides or, if one side is broadcast, by a table of it in each task of the other. */
import { FanfoldError, isMissing } from "@fanfold/job";
import { clashOf, isFilter, keepsUnmatched, type StepOf } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { KeyEncoder } from "../codec/key-encoder.js";
import { latin1Slice } from "../codec/native-text.js";
import { checkOfFields } from "./named-fields.js";
import type { Operator, OperatorKind, RunningPlace } from "./operator.js";
import { ByFields, copied, flatRow, getterOf, type RowMaker, rowMaker } from "./row-literal.js";
import { restoring } from "./row-snapshot.js";

type Step = StepOf<"joinOn">;

export const joinOn: OperatorKind<Step> = {
  join: ({ name, kind }) => ({ kind, step: `"${name}"`, folds: [] }),
  write(step, emit, at, { side = 0 }) {
    const keyOf = keyMaker(step, side, at);
    const keepsMissing = keepsUnmatched(step.kind, side);
    const needsRow = side === 0 || !isFilter(step.kind);
    let missing = 0;
    return {
      push(row) {
        const key = keyOf(row);
        if (key !== undefined) emit(key, needsRow ? row : null);
        else if (keepsMissing) emit(unmatchedKey(side, missing++), row);
      },
    };
  },
  read(step, { push }, at) {
    const merge = merger(step, at);
    const take = (to: Operator["push"]) => (_key: unknown, pair: unknown) =>
      to(merge((pair as readonly unknown[])[0], (pair as readonly unknown[])[1]));
    return { take: take(push), takeShared: at.mayBeModified ? take(restoring(push)) : undefined };
  },
  run(step, next, at) {
    const small = at.stage.broadcasts!.find((each) => each.step === at.id)!.side;
    const keyOf = keyMaker(step, 1 - small, at);
    const keys = new KeyCheck(at.task.observer, `"${step.name}"`, "join");
    const table = new Table();
    for (const [key, row] of at.table()) {
      keys.see(key);
      table.add(key, row);
    }
    const push = at.mayBeModified ? restoring(next.push) : next.push;
    const merge = merger(step, at);
    const { kind } = step;
    const keepsRow = keepsUnmatched(kind, 1 - small);
    const give = small === 1 ? merge : (row: unknown, match: unknown) => merge(match, row);
    return {
      push(row) {
        const key = keyOf(row);
        if (key !== undefined) keys.see(key);
        const matches = key === undefined ? undefined : table.get(key);
        if (matches === undefined) {
          if (keepsRow) next.push(give(row, undefined));
        } else if (kind === "semi") next.push(row);
        else if (kind !== "anti") for (const match of matches) push(give(row, match));
      },
    };
  },
};

/** The rows of a broadcast side, by key. */
class Table {
  readonly #scalars = new Map<unknown, unknown[]>();
  /** Dates, bytes and tuples, by their encoding. */
  readonly #encoded = new Map<unknown, unknown[]>();
  readonly #encoder = new KeyEncoder();

  add(key: unknown, row: unknown): void {
    const [rows, name] = typeof key === "object" ? [this.#encoded, this.#textOf(key)] : [this.#scalars, key];
    const known = rows.get(name);
    if (known === undefined) rows.set(name, [row]);
    else known.push(row);
  }

  get(key: unknown): readonly unknown[] | undefined {
    return typeof key === "object" ? this.#encoded.get(this.#textOf(key)) : this.#scalars.get(key);
  }

  #textOf(key: unknown): string {
    const length = this.#encoder.encode(key);
    return latin1Slice(this.#encoder.bytes, 0, length);
  }
}

/** Returns a function that gives the key of a row; `undefined` if a part of it is missing. */
function keyMaker(step: Step, side: number, at: RunningPlace): (row: unknown) => unknown {
  const label = `"${step.name}" (${side === 0 ? "left" : "right"} side)`;
  const fields = side === 0 ? step.left : step.right;
  const check = checkOfFields(at, label, side === 0 ? step.of : step.other, fields);
  const getters = fields.map(getterOf);
  const first = getters[0]!;
  return (given) => {
    const row = flatRow(given, label);
    if (check.isOpen) check.see(row);
    if (getters.length === 1) return keyPart(first(row));
    const key = getters.map((get) => keyPart(get(row)));
    return key.includes(undefined) ? undefined : key;
  };
}

/** A bigint matches the number of the same value, as integers of different widths do in SQL. */
function keyPart(value: unknown): unknown {
  if (typeof value !== "bigint") return isMissing(value) ? undefined : value;
  const number = Number(value);
  return Number.isSafeInteger(number) || (Number.isFinite(number) && BigInt(number) === value)
    ? number
    : value;
}

/** These bytes are in no data. */
const unmatched = Buffer.from("9f3c5ae1740b48d2a6e8c01d57b2f964", "hex");

/** Returns a key that only one side has. There are many of them, so that rows without a key do not all go to one partition. */
function unmatchedKey(side: number, row: number): Uint8Array {
  return Uint8Array.of(...unmatched, side, row & 0xff);
}

/** Returns a function that makes the result of a left and a right row, one of which may be absent. */
function merger(step: Step, { pipeline }: RunningPlace): RowMaker {
  if (isFilter(step.kind)) return (left) => left as Record<string, unknown>;
  const label = `"${step.name}"`;
  const [leftFields = [], rightFields = []] = [step.of, step.other].map((id) => [
    ...(pipeline.steps[id]!.schema?.keys() ?? []),
  ]);
  const makerOf = (left: readonly string[], right: readonly string[], isLeftAbsent = false): RowMaker => {
    const clash = clashOf(step, left, right);
    if (clash !== undefined)
      throw new FanfoldError("USER_CODE_FAILED", `${label}: ${clash}`, {
        details: { function: "map", retry: "never" },
      });
    const lefts = left.map((name) => copied([name], isLeftAbsent && right.includes(name) ? 1 : 0)[0]!);
    return rowMaker([
      ...lefts,
      ...copied(
        right.filter((name) => !left.includes(name)),
        1,
      ),
    ]);
  };
  const both = new ByFields(label, (left) => new ByFields(label, (right) => makerOf(left, right)));
  const leftOnly = new ByFields(label, (left) => makerOf(left, rightFields));
  const rightOnly = new ByFields(label, (right) => makerOf(leftFields, right, true));
  return (left, right) => {
    if (right === undefined) return leftOnly.of(left)(left, absent);
    return left === undefined ? rightOnly.of(right)(absent, right) : both.of(left).of(right)(left, right);
  };
}

const absent = {};
