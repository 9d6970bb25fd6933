/** Connects the operators of a stage's steps for one attempt, from the last to the first. */

import type { StepExchange } from "@fanfold/job";
import { isPersisted, kindOf, nameOf, type StageWork, type Step } from "@fanfold/planner";
import { type Demand, demandOfAll } from "../calls/flow.js";
import { columnOutput } from "../codegen/column-output.js";
import { takingPlainRows } from "../codegen/instance-rows.js";
import { unkeyedRows } from "../codegen/keyed-rows.js";
import {
  contextAt,
  type Given,
  ofPairs,
  type Pairs,
  type Place,
  pairsTo,
  type RunningPlace,
  withoutKey,
} from "../codegen/operator.js";
import { columnLoops, compiled, type Operator } from "../codegen/row-code.js";
import type { EmitFunction } from "../program/emitter.js";
import type { MapChain, ReduceChain, RunningTask } from "../program/program.js";
import { sharedAmong } from "../sharing/shared-rows.js";
import { wholeRows } from "../steps/sort.js";
import { watchingGuessedRows } from "./guessed-json.js";
import { operatorOf } from "./known-operators.js";
import { watchingLostFields } from "./lost-fields.js";
import { parsingLines } from "./parsed-lines.js";
import { probingRows } from "./probed-rows.js";
import { digesting, storingIfPlain } from "./recomputed-rows.js";
import { savingRows } from "./saved-rows.js";
import { selectionOf } from "./selection.js";
import { StageValues } from "./stage-values.js";
import { obsoleteWriterOf } from "./upgrade-exchanges.js";
import { convertingTimes } from "./written-times.js";

/** The results of earlier stages that a task reads whole, by step. */
export interface GivenValues {
  readonly pairs: ReadonlyMap<number, Pairs>;
  readonly tables: ReadonlyMap<number, Given>;
  /**
   * Whether the job can switch to a fallback plan, which recomputes rows instead of storing them unless the
   * user has called `persist()`.
   */
  readonly canFallBack?: boolean | undefined;
}

/** A consumer of a step's rows. */
interface Consumer {
  readonly operator: Operator;
  readonly mayModify: boolean;
  /** Set if it modifies at most the fields of the row itself. */
  readonly sparesParts?: boolean;
  readonly usesIdentity?: boolean;
  readonly isCheck?: boolean;
  readonly demand?: Demand | undefined;
}

export class StageChain {
  readonly #place: Place;
  readonly #work: StageWork;
  readonly #tables: GivenValues["tables"];
  readonly #task: RunningTask;
  readonly #values: StageValues;
  /** The consumers of each step's rows, in the order of delivery. */
  readonly #consumers = new Map<number, Consumer[]>();
  /** The operators' `end` functions, in the order of the steps. */
  readonly #ends: (() => void)[] = [];

  constructor(place: Place, work: StageWork, { pairs, tables, canFallBack }: GivenValues, task: RunningTask) {
    this.#place = place;
    this.#work = work;
    this.#tables = tables;
    this.#task = task;
    const { pipeline, stage } = place;
    const ids = [...work.heads, ...work.parents.keys()];
    this.#values = new StageValues(pipeline, ids, pairs, (id) => this.#at(id));
    for (const id of ids) this.#consumers.set(id, []);
    for (const [index, exchange] of stage.exchanges.entries()) {
      const [step, emit] = [pipeline.steps[exchange.of]!, task.emits[index]!];
      const isTentative =
        exchange.isStored &&
        canFallBack &&
        !isPersisted(step) &&
        (!step.isPlain || stage.compares?.includes(exchange.of));
      const writer = this.#writerOf(
        exchange,
        isTentative ? storingIfPlain(emit, { ...place, id: exchange.of }) : emit,
      );
      if (writer.operator.end !== undefined) this.#ends.push(writer.operator.end);
      this.#consumers.get(exchange.of)!.push(writer);
    }
    for (const { name, of } of work.outputs)
      this.#consumers.get(of)!.push({
        demand: task.flow.ofOutputs,
        operator: watchingLostFields(
          pipeline,
          name,
          watchingGuessedRows(pipeline, name, this.#saving(name, this.#outputOf(name))),
        ),
        mayModify: false,
      });
    for (const [id, parent] of [...work.parents].reverse()) {
      const [step, at] = [pipeline.steps[id]!, this.#at(id)];
      const operator = takingPlainRows(
        operatorOf(step).run!(step, this.#nextOf(id), at),
        step,
        pipeline.steps[parent]!,
      );
      if (operator.end !== undefined) this.#ends.unshift(operator.end);
      this.#consumers.get(parent)!.unshift({
        operator,
        demand: operator.demand ?? at.demand,
        mayModify: at.mayBeModified || step.mayModify !== undefined,
        // The row that a function returns may be a part of the one that it got.
        sparesParts:
          step.mayModify !== "parts" &&
          !(kindOf(step).rows?.fields === "kept" ? at.mayPartsBeModified : at.mayBeModified),
        usesIdentity:
          at.usesIdentity || stage.lends?.includes(id) === true || step.effects.comparesRow === "does",
      });
    }
    task.flow.feedBy(this.#demandFor(work.heads));
  }

  /**
   * Returns the chain of operators for a task that reads a split.
   * @param filters the steps that filter the rows before a built-in mapper
   */
  ofSplit(filters: readonly number[]): MapChain {
    const { steps } = this.#place.pipeline;
    const { context, path } = this.#task;
    const consumers = this.#work.heads.map((id): Consumer => {
      const next = this.#nextOf(id);
      const { withPath } = steps[id] as Extract<Step, { type: "input" }>;
      return {
        operator: withPath ? { push: (record) => next.push([context.split.path, record]) } : next,
        mayModify: this.#mayBeModified(id),
      };
    });
    const operator = toAll(consumers, steps[this.#work.heads[0]!]!);
    const { push } = operator;
    return {
      map: (record) => void push(record),
      ...(path.hasColumnLoops && { loopFor: columnLoops(operator) }),
      ...(filters.length > 0 && { selection: selectionOf(filters.map((id) => this.#at(id))) }),
      isDone: () => this.#isFull(),
      end: () => this.#end(false),
    };
  }

  ofShuffle(): ReduceChain {
    const { id, pipeline, stage } = this.#place;
    const [head, next] = [pipeline.steps[id]!, this.#nextOf(id)];
    const chain: ReduceChain = stage.isStored
      ? wholeRows(next, this.#task.path)
      : operatorOf(head).read!(head, next, this.#at(id));
    const end = (): boolean => this.#end(chain.end?.() ?? false);
    return { ...chain, end, isDone: () => chain.isDone?.() === true || this.#isFull() };
  }

  #end(endsLoop: boolean): boolean {
    for (const each of this.#ends) each();
    return endsLoop;
  }

  /**
   * Returns whether the task may stop reading, because all its shuffles have reached their row limit. A stage
   * that writes outputs or reports a digest of its rows must read everything.
   */
  #isFull(): boolean {
    return this.#work.outputs.length === 0 && this.#place.stage.compares === undefined && this.#task.isFull();
  }

  #at(id: number): RunningPlace {
    const value = (of: number): unknown => this.#values.valueFor(id, of);
    return {
      ...this.#place,
      id,
      task: this.#task,
      context: contextAt({ ...this.#place, id }, this.#task),
      value,
      demand: this.#demandFor([id]),
      sides: (side) => Object.fromEntries(Object.entries(side).map(([name, of]) => [name, value(of)])),
      table: () => this.#tables.get(id),
      mayBeModified: this.#mayBeModified(id),
      mayPartsBeModified:
        this.#consumers.get(id)?.some((each) => each.mayModify && !each.sparesParts) ?? false,
      usesIdentity: this.#consumers.get(id)?.some((consumer) => consumer.usesIdentity) ?? false,
    };
  }

  #demandFor(ids: readonly number[]): Demand | undefined {
    return demandOfAll(ids.flatMap((id) => this.#consumers.get(id) ?? []).map(({ demand }) => demand));
  }

  #mayBeModified(id: number): boolean {
    return this.#consumers.get(id)?.some(({ mayModify }) => mayModify) ?? false;
  }

  /** Returns the operator that passes the rows of a step to all of its consumers. */
  #nextOf(id: number): Operator {
    const { pipeline, stage } = this.#place;
    const isCut = (): boolean => this.#isFull() || this.#demandFor([id])?.isWanted() === false;
    const all = checksFirst(this.#consumers.get(id)!, pipeline.steps[id]!);
    const next = probingRows(all, { pipeline, of: id, observer: this.#task.observer, isCut });
    // A preview reads its input whole.
    const isWhole = stage.shows !== undefined && stage.early !== undefined;
    const parsed = isWhole ? undefined : stage.parses?.find(({ step }) => step === id);
    if (parsed !== undefined) return parsingLines(parsed.keeps, next);
    const isCompared =
      stage.compares?.includes(id) && !stage.exchanges.some(({ of, isStored }) => isStored && of === id);
    if (!isCompared) return compiled(next);
    const fields = stage.shares?.find(({ step }) => step === id)?.fields;
    return compiled(digesting(next, { id, step: this.#labelOf(id), fields }, this.#task));
  }

  #writerOf(exchange: StepExchange, emit: EmitFunction): Consumer {
    const { pipeline } = this.#place;
    const { steps } = pipeline;
    const { of, by, isStored } = exchange;
    if (isStored) return { operator: unkeyedRows(emit, this.#at(of), exchange), mayModify: false };
    if (kindOf(steps[of]!).rows === undefined) return { operator: withoutKey(emit), mayModify: false };
    const step = by === undefined ? undefined : steps[by]!;
    const operator =
      obsoleteWriterOf(exchange) ??
      (step && operatorOf(step).write?.(step, emit, this.#at(by!), exchange)) ??
      ofPairs(emit);
    if (step?.type === "merge" && step.phase === "changes")
      return {
        operator: savingRows(convertingTimes(operator, pipeline, step), pipeline, step),
        mayModify: step.mayModify !== undefined,
      };
    return {
      operator: step ? takingPlainRows(operator, step, steps[of]!) : operator,
      mayModify: step?.mayModify !== undefined,
      isCheck: step?.type === "check",
    };
  }

  #saving(name: string, next: Operator): Operator {
    const { pipeline } = this.#place;
    const output = pipeline.outputs.find((each) => each.name === name);
    if (output === undefined || this.#task.outputs.takesObjects(name)) return next;
    return savingRows(convertingTimes(next, pipeline, output), pipeline, output);
  }

  #outputOf(name: string): Operator {
    const output = this.#task.output(name);
    let left = this.#place.stage.shows;
    if (left === undefined)
      return this.#task.path.writesColumns ? columnOutput(output) : { push: output.write };
    return {
      push(row) {
        left! -= 1;
        if (left! >= 0) output.write(row);
      },
    };
  }

  /** Returns a step's name for a message. An unnamed step is described by the step that its rows come from. */
  #labelOf(id: number): string {
    const { pipeline, stage } = this.#place;
    const [step, head] = [pipeline.steps[id]!, pipeline.steps[stage.head]!];
    const origin = `"${head.type === "input" ? pipeline.sources[head.source]!.name : (nameOf(head) ?? "stored rows")}"`;
    return this.#work.parents.has(id) ? `${step.type}() after ${origin}, or a step before it,` : origin;
  }
}

/** A check is done with a row before any other consumer gets it, so those need no copy on its account. */
function checksFirst(consumers: readonly Consumer[], step: Step): Operator {
  const checks = consumers.filter(({ isCheck }) => isCheck);
  const others = consumers.filter(({ isCheck }) => !isCheck);
  if (checks.length === 0 || others.length === 0) return toAll(consumers, step);
  return toAll([...checks, { operator: toAll(others, step), mayModify: false }], step);
}

/**
 * Returns an operator that passes each row to all consumers. Each consumer that may modify or keep a row gets
 * its own copy.
 */
function toAll(consumers: readonly Consumer[], { isPlain, type }: Step): Operator {
  if (consumers.length === 1) return consumers[0]!.operator;
  const operators = consumers.map(({ operator }) => operator);
  // Only one branch of a split takes a row.
  const needsCopies = type !== "split" && consumers.some(({ mayModify }) => mayModify);
  const shared = needsCopies ? sharedAmong("branches", isPlain) : undefined;
  const takers = consumers.map(({ operator: { push }, ...traits }) => ({ push, ...traits }));
  const push = (row: unknown): void => {
    if (shared === undefined) for (const taker of takers) taker.push(row);
    else shared.passToAll(row, takers);
  };
  const generate: Operator["generate"] = (row, code) => {
    // If all fields are primitives, no copying is needed, because each consumer's code builds its own row
    // from them.
    if (shared !== undefined && !row.isScalar) code.line(`${code.bind(push)}(${row.code});`);
    else for (const { operator } of consumers) code.block("", () => code.pass(operator, row.copy()));
  };
  if (shared !== undefined || operators.some((operator) => !("pushPair" in operator)))
    return { push, generate };
  const pairs = operators.map(pairsTo);
  return {
    push,
    generate,
    pushPair(key, value) {
      for (const each of pairs) each(key, value);
    },
  };
}
