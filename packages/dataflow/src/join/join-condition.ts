/** The option `where` of `joinOn`: a test that rows with equal keys must also pass to match. */
import { copyOf, isInstanceCopy, isLiteral } from "@fanfold/job";
import { isFilter, keepsUnmatched, rightField, type StepOf, trapsOf } from "@fanfold/planner";
import { ValueProbe } from "../checks/value-probe.js";
import type { Place, RunningPlace } from "../codegen/operator.js";
import { ByFields, extenderOf, reshaper, rowMaker } from "../codegen/row-literal.js";
import type { ReduceChain } from "../program/program.js";
import { isKept } from "../steps/map.js";
import type { JoinTable } from "./join-table.js";
import { carriedAt } from "./joined-rows.js";

type Step = StepOf<"joinOn">;
type Test = (other: unknown) => boolean;

/** Returns a function that takes a row of the side `side`, and tests it with rows of the other. Both are in their shuffled form. */
export function conditionOf(
  step: Step,
  at: RunningPlace,
  side: number,
): ((own: unknown) => Test) | undefined {
  const { where } = step;
  if (where === undefined) return undefined;
  const [ownRow, otherRow] = [rowsOf(step, at, side), rowsOf(step, at, 1 - side)];
  const label = `"${step.name}"`;
  // A row meets several others, in an order that depends on the plan. So no change to it may last.
  const argument = at.pipeline.steps[at.id]!.mayModify === undefined ? (row: unknown) => row : copier(label);
  const traps = trapsOf(at.pipeline).values.filter((each) => each.step === at.id);
  const probe = new ValueProbe(at.pipeline, traps, at.task.observer);
  return (own) => {
    const row = ownRow(own);
    return (other) => {
      const [a, b] = side === 0 ? [row, otherRow(other)] : [otherRow(other), row];
      if (probe.isOpen && probe.isDue()) probe.see(bothOf(a as object, b as object));
      return isKept(where(argument(a), argument(b)), label);
    };
  };
}

/** Returns one row with the fields of both sides. It calls no getter. */
function bothOf(left: object, right: object): object {
  const ofRight = Object.entries(Object.getOwnPropertyDescriptors(right)).map(([name, each]) => [
    rightField(name),
    each,
  ]);
  return Object.create(null, { ...Object.getOwnPropertyDescriptors(left), ...Object.fromEntries(ofRight) });
}

/** Unlike `copyOf`, it also copies a row that is a class instance. */
function copier(label: string): (row: unknown) => unknown {
  const makers = extenderOf(label, []);
  return (row) => copyOnRead(isLiteral(row as object) ? (row as object) : (makers.of(row)(row) as object));
}

/** Copies a list only when its field is read. Most pairs fail a cheap test before that. */
function copyOnRead(row: object, depth = 0): object {
  if (isInstanceCopy(row) || depth > 8) return copyOf(row);
  const copy: Record<string, unknown> = { ...row };
  for (const name of Object.keys(copy)) {
    const value = copy[name];
    if (typeof value !== "object" || value === null) continue;
    if (Object.getPrototypeOf(value) === Object.prototype) copy[name] = copyOnRead(value, depth + 1);
    else if (!Array.isArray(value) && !ArrayBuffer.isView(value)) copy[name] = copyOf(value);
    else {
      let own: { readonly value: unknown } | undefined;
      Object.defineProperty(copy, name, {
        get: () => {
          own ??= { value: copyOf(value) };
          return own.value;
        },
        set: (given: unknown) => {
          own = { value: given };
        },
      });
    }
  }
  return copy;
}

/** Returns a function that turns the shuffled form of a side's row into the row that the user passed to the join. */
function rowsOf({ name, prefixed }: Step, at: Place, side: number): (value: unknown) => unknown {
  const renaming = side === 1 ? prefixed : undefined;
  const nameOf = (field: string): string => renaming?.fields[renaming.names.indexOf(field)] ?? field;
  const carried = carriedAt(at)?.[side];
  if (carried !== undefined)
    return rowMaker(carried.map((each, field) => ({ name: nameOf(each), from: 0, field })));
  if (renaming === undefined) return (row) => row;
  const makers = new ByFields(`"${name}"`, (fields, isCommon) =>
    reshaper(
      fields.map((field) => ({ name: nameOf(field), from: 0, field })),
      {},
      isCommon,
    ),
  );
  return (row) => makers.of(row)(row);
}

/** Returns `ReduceChain.takeCandidates` for a shuffled join with a condition. */
export function takingCandidates(
  step: Step,
  at: RunningPlace,
  { take, takeShared }: Required<Pick<ReduceChain, "take" | "takeShared">>,
): ReduceChain["takeCandidates"] {
  const testFor = conditionOf(step, at, 0);
  const { kind } = step;
  return (
    testFor &&
    ((left, rights) => {
      const test = testFor(left);
      let hasMatch = false;
      for (const right of rights) {
        if (!test(right)) continue;
        hasMatch = true;
        if (isFilter(kind)) break;
        takeShared!(undefined, [left, right]);
      }
      if (hasMatch ? kind === "semi" : keepsUnmatched(kind, 0)) take(undefined, [left, undefined]);
    })
  );
}

/**
 * The entries of a broadcast table that match one row. All are tested before the first is passed on, because a later function
 * may modify an object of the row that cannot be copied.
 */
export class TestedEntries {
  readonly #table: JoinTable;
  readonly #rowAt: (entry: number) => unknown;
  /** Whether each entry of the key passed the test. */
  readonly #verdicts: boolean[] = [];
  #position = 0;

  constructor(table: JoinTable, rowAt: (entry: number) => unknown) {
    this.#table = table;
    this.#rowAt = rowAt;
  }

  /** Whether any entry passes the test. `first` is the first entry of the key, or -1. */
  some(first: number, test: Test): boolean {
    for (let entry = first; entry >= 0; entry = this.#table.next(entry))
      if (test(this.#rowAt(entry))) return true;
    return false;
  }

  /** Returns the first entry of the key that passes the test, or -1. */
  first(first: number, key: unknown, test: Test): number {
    this.#verdicts.length = 0;
    for (let entry = first; entry >= 0; entry = this.#table.next(entry))
      this.#verdicts.push(test(this.#rowAt(entry)));
    this.#position = -1;
    if (!this.#verdicts.includes(true)) return -1;
    // A table on disk can only go on from the entry that it read last.
    return this.#from(this.#table.isInMemory ? first : this.#table.first(key));
  }

  next(entry: number): number {
    return this.#from(this.#table.next(entry));
  }

  #from(first: number): number {
    let entry = first;
    while (entry >= 0 && !this.#verdicts[++this.#position]) entry = this.#table.next(entry);
    return entry;
  }
}
