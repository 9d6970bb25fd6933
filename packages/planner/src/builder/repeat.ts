/** Plans every round of a loop, one after the other. So each round has steps and progress of its own, and nothing is planned at run time. */

import { shown } from "../schema.js";
import { hasDefaultAt } from "../source/function-source.js";
import { Planned, PlannedValue } from "./planned.js";
import { KeyedRows, PlannedRows } from "./planned-rows.js";
import type { StepList } from "./step-list.js";

export interface Loop {
  readonly name: string;
  readonly start: Planned;
  readonly most: number;
  readonly round: (last: Planned, number: number) => unknown;
}

export function repeat(list: StepList, { name, start, most, round }: Loop): Planned {
  if (!(start instanceof Planned))
    throw list.invalid(`repeat("${String(name)}") must start with rows or a value of this plan`);
  if (!Number.isSafeInteger(most) || most < 1)
    throw list.invalid(
      `repeat("${String(name)}") needs a whole number of rounds of at least 1, not ${shown(most)}`,
    );
  const outer = list.scope;
  const loop = list.name(name);
  // The round number is passed as the second argument, so it overrides a default as in `(last, rate = 0.85)`.
  if (typeof round === "function" && hasDefaultAt(round, 1))
    list.warnings.add({
      code: "ARGUMENT_MISREAD",
      text: `The function of repeat("${name}") has a second parameter with a default value, which the number of the round replaces. To keep the default, pass (last) => f(last).`,
    });
  const [rounds, ends]: [number[], number[]] = [[], []];
  const guards: (number | undefined)[] = [];
  let last = start;
  let { unless } = outer;
  for (let number = 1; number <= most; number += 1) {
    list.scope = { round: { loop, number }, unless };
    guards.push(unless);
    const { next, done } = nextOf(list, loop, round(last, number));
    if (start instanceof PlannedValue !== next instanceof PlannedValue)
      throw list.invalid(
        `repeat("${loop}") must return the same kind that it starts with: ${start instanceof PlannedValue ? "a value" : "rows"}`,
      );
    const keep = (own: string, of: number): number =>
      list.add({
        type: "kept",
        name: list.name(own),
        of,
        done: done?.step,
        ...(done && number === most ? { isLast: true } : {}),
      });
    last = next instanceof PlannedValue ? new PlannedValue(list, keep("value", next.step)) : next;
    if (done !== undefined) {
      unless = next instanceof PlannedValue ? last.step : keep("done", done.step);
      ends.push(unless);
    }
    rounds.push(last.step);
    list.rounds.push(last.step);
  }
  list.scope = outer;
  if (ends.length === 0) return last;
  if (last instanceof PlannedValue) return new PlannedValue(list, list.add({ type: "lastValue", rounds }));
  // The step below never reads this side value. Depending on it makes the step wait until it is known in
  // which round the loop has ended.
  const side = { done: list.add({ type: "lastValue", rounds: ends }) };
  const rows = list.add({ type: "lastRows", name: list.name(`${name}/last`), rounds, guards, side });
  return last instanceof KeyedRows ? new KeyedRows(list, rows) : new PlannedRows(list, rows);
}

function nextOf(
  list: StepList,
  loop: string,
  given: unknown,
): { readonly next: Planned; readonly done: PlannedValue | undefined } {
  if (given instanceof Planned) return { next: given, done: undefined };
  const { next, done } = (given ?? {}) as { readonly next?: unknown; readonly done?: unknown };
  if (next instanceof Planned && (done === undefined || done instanceof PlannedValue)) return { next, done };
  throw list.invalid(`a round of "${loop}" must return rows or a value, or { next, done }`);
}
