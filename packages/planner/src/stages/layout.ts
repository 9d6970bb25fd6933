/**
 * Groups steps into stages.
 *
 * A stage begins with its *head*, a step that reads files or a shuffle, and runs all later steps up to the
 * next shuffles and outputs. So steps that read the same rows share one pass over them. A step that waits for
 * a side value or for a round of a loop goes into a later stage, which reads the same input again. Each stage
 * has a *level*, and reads only from stages with lower levels.
 */

import type { Decisions } from "../decisions.js";
import { type Effects, joinedEffects } from "../effects/effects.js";
import type { Step } from "../pipeline-steps.js";
import { mayBeCostly } from "../source/costly-functions.js";
import type { StepGraph } from "../step-graph.js";
import type { Needs, Wanted } from "../step-kind.js";
import { endsLoop, functionsOf, kindOf, needsOf, sidesOf } from "../steps/known-steps.js";
import type { UserFunction } from "../user-function.js";

/** Where the rows of a stage come from. */
interface Origin {
  readonly head: number;
  /** Whether the stage reads the stored rows of `head` instead of computing them. */
  readonly isStored: boolean;
}

/** A stage that has not been given its number yet. */
export interface Draft extends Origin {
  readonly level: number;
  readonly unless: number | undefined;
  /** Whether the stage partitions a shuffle by key ranges, so that a sample must be taken before it. */
  readonly isSampled: boolean;
  readonly exchanges: Wanted[];
  readonly outputs: string[];
  /** The steps whose rows the stage computes, in ascending order. */
  readonly within: number[];
}

const rowByRow: readonly Step["type"][] = ["map", "filter", "withFields", "select", "rename", "drop"];

export class Layout {
  /** How each step gets its input, by step number. Unused steps have no entry. */
  readonly needs: Needs[] = [];
  /** The stages, in ascending order of level. */
  readonly drafts: readonly Draft[];
  readonly #graph: StepGraph;
  readonly #decided: Decisions;
  /** For each step: the level of the stage that computes its rows or value, and the origin of that stage. */
  readonly #levels: number[] = [];
  readonly #origins: Origin[] = [];
  readonly #stages = new Map<number, Draft[]>();
  /** The level of the stage that each check joins, so that its rows need not be stored for it. */
  readonly #checkLevels = new Map<number | undefined, number>();

  constructor(graph: StepGraph, decided: Decisions) {
    this.#graph = graph;
    this.#decided = decided;
    const drafts = this.#laidOut();
    if (graph.pipeline.runsOnce) for (const id of graph.needed) this.#placeCheck(id);
    this.drafts = this.#checkLevels.size === 0 ? drafts : this.#laidOut();
  }

  #laidOut(): readonly Draft[] {
    const { steps, needed } = this.#graph;
    this.#stages.clear();
    for (const id of needed) {
      const needs = needsOf(steps, id, this.#decided);
      this.needs[id] = needs;
      this.#levels[id] = this.#levelOf(id);
      // The number of a source is also the number of its input step. Using it as the head puts a `withPath()`
      // step into the same stage as that input.
      const head = needs.type === "source" ? needs.source : id;
      this.#origins[id] = needs.type === "sameTask" ? this.originAfter(needs.of) : { head, isStored: false };
    }
    const drafts = this.#drafts();
    for (const draft of drafts) this.#fill(draft);
    return drafts;
  }

  /** Puts a check into the first stage that computes its rows anyway. Stored rows would reach later functions as copies. */
  #placeCheck(id: number): void {
    const { steps, skipsRecords } = this.#graph;
    const step = steps[id]!;
    if (step.type !== "check" || this.#decided.stored.has(step.of)) return;
    const host = this.stagesOf(step.of).find(
      ({ exchanges, outputs }) =>
        outputs.length > 0 || exchanges.some(({ by }) => steps[by ?? -1]?.type !== "check"),
    );
    if (host === undefined || host.unless !== undefined) return;
    if (!skipsRecords || this.#seesEveryRecord(step.of, host)) this.#checkLevels.set(id, host.level);
  }

  /** Whether each record gives at most one row of this step, before any other branch can fail on that record. */
  #seesEveryRecord(id: number, host: Draft): boolean {
    const [{ type }, parent] = [this.#graph.steps[id]!, this.parentOf(id)];
    if (parent === undefined) return type === "input";
    const hasSibling = host.within.some((other) => other !== id && this.parentOf(other) === parent);
    return rowByRow.includes(type) && !hasSibling && this.#seesEveryRecord(parent, host);
  }

  /**
   * Returns where later steps get this step's rows: from storage if they are stored, or else from the stage
   * that computes them.
   */
  originAfter(id: number): Origin {
    return this.#decided.stored.has(id) ? { head: id, isStored: true } : this.#origins[id]!;
  }

  /** Returns the step that passes its rows directly to this one, in the same task. */
  parentOf(id: number): number | undefined {
    const needs = this.needs[id]!;
    return needs.type === "sameTask" && !this.#decided.stored.has(needs.of) ? needs.of : undefined;
  }

  /** Returns the only step that receives this step's rows, across all stages that compute them. */
  onlyFollowerOf(id: number): number | undefined {
    const next = this.#graph.onlyReaderOf(id);
    return next !== undefined && this.parentOf(next) === id ? next : undefined;
  }

  /** Returns the stages that compute the rows of a step. */
  stagesOf(id: number): readonly Draft[] {
    return this.#stages.get(id) ?? [];
  }

  /** Returns the user's functions of a step and of those that it absorbs. */
  functionsAt(id: number): readonly UserFunction[] {
    return this.#stepsAt(id).flatMap(functionsOf);
  }

  /** Whether the stage shuffles every record of an input, so that its start tells how much the rest will write. */
  keepsRows({ isStored, within, exchanges }: Draft): boolean {
    const keeps = (id: number): boolean => {
      const { type } = this.#graph.steps[id]!;
      return this.needs[id]!.type === "source" || (type !== "filter" && rowByRow.includes(type));
    };
    return !isStored && exchanges.length > 0 && within.every(keeps);
  }

  /** The steps that read the stage's shuffles count too, because it calls their key functions. */
  callsCostly({ within, exchanges }: Draft): boolean {
    const called = [...within, ...exchanges.flatMap(({ by }) => by ?? [])];
    return called.some((id) => this.functionsAt(id).some(mayBeCostly));
  }

  effectsAt(id: number): Effects {
    return joinedEffects(this.#stepsAt(id).map(({ effects }) => effects));
  }

  isPureAt(id: number): boolean {
    return this.#stepsAt(id).every(({ isPure }) => isPure);
  }

  #stepsAt(id: number): readonly Step[] {
    const needs = this.needs[id]!;
    const ids = [id, ...(needs.type === "shuffle" ? (needs.absorbs ?? []) : [])];
    return ids.map((each) => this.#graph.steps[each]!);
  }

  /**
   * Returns the side values that these steps need from exchanges, directly or as inputs of computed values.
   * It skips the values in `seen`, and adds those that it visits.
   */
  valuesOf(ids: readonly number[], seen: Set<number> = new Set()): readonly number[] {
    const found: number[] = [];
    const pending = ids.flatMap((id) => this.#givenTo(id)).reverse();
    for (let id = pending.pop(); id !== undefined; id = pending.pop()) {
      if (seen.has(id)) continue;
      seen.add(id);
      if (this.needs[id]!.type === "computed") pending.push(...this.#givenTo(id).toReversed());
      else found.push(id);
    }
    return found;
  }

  /**
   * Returns the exchanges that hold a side value. If `id` is a join, returns the exchange that holds its
   * broadcast table.
   */
  placesOfValue(id: number): readonly Wanted[] {
    const needs = this.needs[id]!;
    if ("table" in needs) return [needs.table!];
    return needs.type === "read" ? needs.from : [{ of: id, partitions: "one" }];
  }

  /**
   * Returns the step numbers of the side values that a step reads directly. A join's broadcast table counts
   * as a side value with the join's own number.
   */
  #givenTo(id: number): readonly number[] {
    const { steps } = this.#graph;
    const [step, needs] = [steps[id]!, this.needs[id]!];
    if (needs.type === "read") return [];
    if (needs.type === "sameTask" && needs.table !== undefined) return [id];
    const values = kindOf(step)
      .inputs(step)
      .filter((input) => kindOf(steps[input]!).rows === undefined);
    const sides = Object.values(sidesOf(step));
    return needs.type === "computed" ? [...values, ...sides] : [...sides, ...values];
  }

  #levelOf(id: number): number {
    const needs = this.needs[id]!;
    if (needs.type === "read") return greatest(needs.from.map((wanted) => this.#levelOfExchange(wanted)));
    const values = this.#givenTo(id).map((value) =>
      value === id ? this.#levelOfExchange(this.placesOfValue(id)[0]!) : this.#levels[value]!,
    );
    // A value that needs no stage has level -1.
    if (needs.type === "computed") return greatest([-1, ...values]);
    const { unless } = this.#graph.steps[id]!;
    const reads =
      needs.type === "shuffle" ? needs.sides.flat().map((wanted) => this.#levelOfExchange(wanted)) : [];
    const awaited = greatest([-1, ...values, ...reads, unless === undefined ? -1 : this.#levels[unless]!]);
    return Math.max(awaited + 1, needs.type === "sameTask" ? this.#levelAfter(needs.of) : 0);
  }

  #levelAfter(id: number): number {
    return this.#levels[id]! + (this.#decided.stored.has(id) ? 1 : 0);
  }

  #levelOfExchange({ of, by, isStored, spread, unless }: Wanted): number {
    if (isStored) return this.#levels[of]!;
    const level = Math.max(
      this.#levelAfter(of),
      this.#checkLevels.get(by) ?? 0,
      unless === undefined ? 0 : this.#levels[unless]! + 1,
    );
    return this.#isSampled(spread) ? level + 1 : level;
  }

  #isSampled(spread: Wanted["spread"]): boolean {
    return spread === "ranges" && this.#graph.pipeline.runsOnce !== true;
  }

  /** Returns all exchanges that the steps need, without duplicates. */
  #exchanges(): readonly Wanted[] {
    const { steps, needed } = this.#graph;
    const absorbed = new Set([...this.#decided.folded.values()].flat());
    const wanted = new Map<string, Wanted>();
    const seen = new Set<number>();
    for (const id of needed) {
      const needs = this.needs[id]!;
      if (needs.type === "computed") continue;
      const sides = needs.type === "shuffle" && !absorbed.has(id) ? needs.sides.flat() : [];
      const values = [...this.valuesOf([id], seen), ...(endsLoop(steps[id]!) ? [id] : [])];
      const stored = this.#decided.stored.has(id) ? [storeOf(id)] : [];
      for (const each of [...sides, ...values.flatMap((value) => this.placesOfValue(value)), ...stored])
        wanted.set(this.nameOf(each), each);
    }
    return [...wanted.values()];
  }

  /** Returns a text that is equal for exchanges that can be shared. */
  nameOf({ of, by, side, isStored, unless = this.#graph.steps[of]!.unless }: Wanted): string {
    return [of, by, side, isStored, unless].join();
  }

  #drafts(): readonly Draft[] {
    const drafts = new Map<string, Draft>();
    const draftOf = (wanted: Wanted): Draft => {
      const { of, by, isStored, spread, unless = this.#graph.steps[of]!.unless } = wanted;
      const origin = isStored ? this.#origins[of]! : this.originAfter(of);
      const [level, isSampled] = [this.#levelOfExchange(wanted), this.#isSampled(spread)];
      // A skipped record is undone in its whole stage, so an error in another branch would hide a row from a check.
      const isAlone =
        isSampled ||
        (this.#graph.skipsRecords &&
          this.#graph.steps[by ?? -1]?.type === "check" &&
          !this.#checkLevels.has(by));
      const name = [level, origin.head, origin.isStored, unless, isAlone && by].join();
      return drafts.getOrInsert(name, {
        ...origin,
        level,
        unless,
        isSampled,
        exchanges: [],
        outputs: [],
        within: [],
      });
    };
    for (const wanted of this.#exchanges()) draftOf(wanted).exchanges.push(wanted);
    for (const { name, of } of this.#graph.pipeline.outputs)
      draftOf({ of, partitions: "all" }).outputs.push(name);
    for (const of of this.#graph.pipeline.verdicts) draftOf({ of, partitions: "all" });
    return [...drafts.values()].sort((a, b) => a.level - b.level || a.head - b.head);
  }

  #fill(draft: Draft): void {
    const outputs = this.#graph.pipeline.outputs.filter(({ name }) => draft.outputs.includes(name));
    const within = new Set<number>();
    for (const { of } of [...draft.exchanges, ...outputs]) {
      const first = draft.isStored && of === draft.head ? undefined : of;
      for (let id = first; id !== undefined && !within.has(id); id = this.parentOf(id)) within.add(id);
    }
    for (const id of [...within].sort((a, b) => a - b)) {
      draft.within.push(id);
      this.#stages.getOrInsert(id, []).push(draft);
    }
  }
}

/** The exchange that stores the rows of a step. */
export function storeOf(of: number): Wanted {
  return { of, isStored: true, partitions: "all", spread: "tasks" };
}

function greatest(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => Math.max(a, b));
}
