/** Decides which shuffles of a run in one process may keep their rows as objects, and passes those rows to their readers. */
import { type ExchangePlace, isSwitchedOff, type Stage } from "@fanfold/job";
import { type PipelineSteps, workOf } from "@fanfold/planner";
import type { SortedRows } from "../shuffle/held-rows.js";
import type { RowHolding } from "../task/attempt-options.js";

const nameOf = ({ stage, exchange }: ExchangePlace): string => `${stage}/${exchange}`;

export class HeldExchanges {
  /** The exchanges that one stage reads as its whole input, and that nothing else reads. */
  readonly #holdings = new Map<string, RowHolding>();
  readonly #waiting = new Map<string, SortedRows>();

  /** @param collectsOutput whether the program keeps all rows of the output in memory */
  constructor(stages: readonly Stage[], pipeline: PipelineSteps, collectsOutput: boolean) {
    if (isSwitchedOff("held-rows")) return;
    const reads = new Map<string, number>();
    for (const { input, values = [] } of stages)
      for (const { from } of [...values, ...(input.type === "exchanges" ? input.reads : [])])
        for (const name of from.map(nameOf)) reads.set(name, (reads.get(name) ?? 0) + 1);
    for (const stage of stages) {
      const name = onlyInputOf(stage);
      if (name === undefined || reads.get(name) !== 1) continue;
      const { parents, outputs } = workOf(pipeline, stage.steps!);
      const isResult = collectsOutput && parents.size === 0 && outputs.length > 0;
      this.#holdings.set(name, isResult ? "all" : "withinBudget");
    }
  }

  /** Returns the rows that a stage reads, once; `undefined` if they are in segments. */
  take(stage: Stage): SortedRows | undefined {
    const name = onlyInputOf(stage) ?? "";
    const rows = this.#waiting.get(name);
    this.#waiting.delete(name);
    return rows;
  }

  /** Call it after `take`. While other rows wait for their reader, the budget is theirs. */
  holdingsOf({ id, steps }: Stage): readonly (RowHolding | undefined)[] | undefined {
    if (this.#waiting.size > 0) return undefined;
    return steps?.exchanges.map((_, exchange) => this.#holdings.get(nameOf({ stage: id, exchange })));
  }

  add({ id }: Stage, held: readonly (SortedRows | undefined)[] = []): void {
    for (const [exchange, rows] of held.entries())
      if (rows !== undefined) this.#waiting.set(nameOf({ stage: id, exchange }), rows);
  }
}

function onlyInputOf({ input }: Stage): string | undefined {
  const places = input.type === "exchanges" ? input.reads.flatMap(({ from }) => from) : [];
  return places.length === 1 ? nameOf(places[0]!) : undefined;
}
