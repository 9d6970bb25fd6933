/**
 * What a task of a pipeline's stage runs: the functions of all its steps, put together into one.
 *
 * A row goes down through plain calls to wherever it leaves the stage; pairs on their way to an exchange are never made into rows.
 */

import { identityOf } from "../aggregators.js";
import type { AnyJob, MapContext } from "../definition.js";
import { FanfoldError } from "../fanfold-error.js";
import { jsonLines } from "../formats/json-lines.js";
import type { Emit, Key } from "../key.js";
import { identity } from "../mappers.js";
import type { Stage, StageSteps } from "../plan.js";
import type { FusedSteps, JoinFold, JoinSpec, Program, Shuffle, StageWriter } from "../program.js";
import { withNumericOrder } from "./numeric-order.js";
import {
  isRowStep,
  isValueStep,
  type PipelineSteps,
  type RowStep,
  type SideSteps,
  type SideValues,
  type Step,
  type StepOutput,
} from "./steps.js";

type Take = (row: unknown) => void;
type TakePair = (key: unknown, value: unknown) => void;

/** The pairs of each value that the stage reads, in the order of `steps.values`. */
export type GivenValues = readonly (readonly (readonly [unknown, unknown])[])[];

/** @param values see `GivenValues`; not needed to only look at the program. */
export function programOfStage(pipeline: PipelineSteps, stage: Stage, values: GivenValues = []): Program {
  return new Fused(pipeline, stage.steps!, values).program(stage.output);
}

class Fused implements FusedSteps {
  readonly #outputs: readonly StepOutput[];
  readonly #pipeline: PipelineSteps;
  readonly #steps: readonly Step[];
  readonly #stage: StageSteps;
  readonly #values = new Map<number, unknown>();
  /** Steps between the head and what leaves the stage. */
  readonly #within: ReadonlySet<number>;
  #writer: StageWriter | undefined;
  #takeRow: Take = notBegun;
  #takeRowOfFile: Take = notBegun;
  #takePair: TakePair = notBegun;
  #taken = 0;

  constructor(pipeline: PipelineSteps, stage: StageSteps, values: GivenValues) {
    this.#pipeline = pipeline;
    this.#steps = pipeline.steps;
    this.#stage = stage;
    this.#outputs =
      stage.shows === undefined
        ? pipeline.outputs.filter(({ name }) => stage.outputs.includes(name))
        : [{ name: "shown", of: stage.head, writer: jsonLines().writer }];
    this.#within = this.#stepsWithin();
    stage.values.forEach((id, index) => {
      if (values[index] !== undefined) this.#values.set(id, valueFrom(this.#steps[id]!, values[index]));
    });
  }

  program(output: Stage["output"]): Program {
    const { name: jobName, sources } = this.#pipeline;
    const planned = output.type === "shuffle" ? output.exchanges : undefined;
    const exchanges = this.#stage.exchanges.map(({ by }, index) => ({
      ...this.#shuffleOf(by),
      partitions: planned?.[index]?.partitions ?? "all",
    }));
    const rows = this.#outputs;
    const sinks = rows.filter(({ sink }) => sink !== undefined).map(({ name }) => name);
    const parts = { jobName, exchanges, outputs: { rows, sinks }, steps: this };
    const head = this.#steps[this.#stage.head]!;
    if (head.type === "input")
      return { ...parts, kind: "map", reader: sources[head.source]!.reader, map: this.#mapOf() };
    const join = head.type === "join" ? this.#joinOf(head) : undefined;
    return { ...parts, kind: "reduce", shuffle: this.#reducerOf(head), join };
  }

  begin(writer: StageWriter): void {
    this.#writer = writer;
    const { head } = this.#stage;
    const first = this.#steps[head]!;
    if (first.type !== "input") {
      this.#takeRow = this.#takerOf(head);
      this.#takePair = isKeyed(first) ? this.#pairTakerOf(head) : (_key, value) => this.#takeRow(value);
      return;
    }
    const inputs = [...this.#within].filter((id) => this.#steps[id]!.type === "input");
    const plain = inputs.filter((id) => !(this.#steps[id] as { withPath: boolean }).withPath);
    this.#takeRow = all(plain.map((id) => this.#takerOf(id)));
    this.#takeRowOfFile = all(inputs.filter((id) => !plain.includes(id)).map((id) => this.#takerOf(id)));
  }

  take(key: unknown, value: unknown): void {
    this.#taken += 1;
    this.#takePair(key, value);
  }

  end(): boolean {
    const head = this.#steps[this.#stage.head]!;
    // Of no rows at all there is a sum too, and a count.
    if (head.type === "total" && this.#taken === 0)
      this.take(null, head.by.finish(head.by.initial() as never));
    if (head.type !== "kept") return false;
    this.take(null, this.#valueOf(head.of));
    const isDone = head.done !== undefined && this.#valueOf(head.done) === true;
    if (head.last !== undefined && !isDone) {
      const { loop, rounds } = head.last;
      this.#writer!.context.log.warn(
        `repeat("${loop}") ended after ${rounds} rounds, and none has said that it is done: the result may not be final`,
      );
    }
    return isDone;
  }

  close(): void {
    this.#writer = undefined;
    this.#takeRow = notBegun;
    this.#takeRowOfFile = notBegun;
    this.#takePair = notBegun;
  }

  #mapOf(): AnyJob["map"] {
    const [first, ...others] = [...this.#within].filter((id) => this.#steps[id]!.type !== "input");
    const only = first === undefined ? undefined : this.#steps[first]!;
    const { exchanges, outputs } = this.#stage;
    const isDirect = only?.type === "keyBy" && others.length + outputs.length === 0 && exchanges.length === 1;
    const source = isDirect ? this.#steps[only.of]! : undefined;
    // The engine knows what built-in mappers do.
    if (isDirect && source?.type === "input" && !source.withPath && this.#takesPairs(exchanges[0]!.by))
      return only.run as AnyJob["map"];
    const inputs = [...this.#within].map((id) => this.#steps[id]!).filter((step) => step.type === "input");
    const map = (record: unknown): void => this.#takeRow(record);
    if (!inputs.some(({ withPath }) => withPath)) return map;
    return (record: unknown, _emit: unknown, { split }: MapContext<unknown>) => {
      this.#takeRow(record);
      this.#takeRowOfFile([split.path, record]);
    };
  }

  /** How pairs are gathered for the step that an exchange serves. */
  #shuffleOf(by: number | undefined): Shuffle {
    const step = by === undefined ? undefined : this.#steps[by]!;
    switch (step?.type) {
      case "reduce":
      case "total":
        return step.by.kind === "first"
          ? { reduce: step.by, combine: step.by as never }
          : { reduce: step.by };
      case "groups":
        return { reduce: passOn, groupBy: firstOf };
      case "through": {
        const { combine, reduce, groupBy, partitioner } = step.job;
        return { combine, reduce, groupBy, partitioner };
      }
      case "lastRows": {
        // Rows without a key are dealt out in turn.
        let next = 0;
        return { reduce: passOn, partitioner: (_key: unknown, partitions: number) => next++ % partitions };
      }
      default:
        return { reduce: identity() };
    }
  }

  /** What the stage does with the keys and values that it reads. */
  #reducerOf(head: Step): Shuffle {
    switch (head.type) {
      case "reduce":
      case "total":
      case "through":
        return this.#shuffleOf(this.#stage.head);
      case "groups": {
        const { run, side, order } = head;
        const reduce = (key: unknown, values: Iterable<unknown>): void => {
          const rows = run(key, values, this.#sides(side), this.#writer!.context);
          for (const row of iterable(rows, head.name)) this.#takeRow(row);
        };
        return order === undefined ? { reduce } : { reduce, groupBy: firstOf };
      }
      default:
        return {
          reduce: (_key: unknown, values: Iterable<unknown>): void => {
            const { tryRow } = this.#writer!;
            for (const value of values) {
              if (tryRow === undefined) this.#takeRow(value);
              else tryRow(() => this.#takeRow(value));
            }
          },
        };
    }
  }

  #joinOf({ of, other, kind }: Extract<Step, { type: "join" }>): JoinSpec {
    const foldOf = (id: number): JoinFold | undefined => {
      const step = this.#steps[id]!;
      if (step.type === "reduce" && this.#stage.folds?.includes(id) === true)
        return { by: step.by, finish: (value) => value };
      const fold = step.type === "mapValues" ? foldOf(step.of) : undefined;
      if (step.type !== "mapValues" || fold === undefined) return undefined;
      return { by: fold.by, finish: (value) => step.run(fold.finish(value), {}, this.#writer!.context) };
    };
    return { kind, folds: [foldOf(of), foldOf(other)] };
  }

  /** Hands a row of a step to all that follows from it within the stage. */
  #takerOf(id: number): Take {
    const rows = this.#followers(id).map((next) => this.#stepTaker(next));
    const exchanges = this.#exchangesOf(id).map(({ emit, by }) => this.#exchangeTaker(id, emit, by));
    return all([...rows, ...exchanges, ...this.#outputTakers(id)]);
  }

  /** The same for a step whose rows are pairs. */
  #pairTakerOf(id: number): TakePair {
    const pairs = this.#exchangesOf(id).filter(({ by }) => this.#takesPairs(by));
    const others = this.#exchangesOf(id).filter(({ by }) => !this.#takesPairs(by));
    const rows = all([
      ...this.#followers(id).map((next) => this.#stepTaker(next)),
      ...others.map(({ emit, by }) => this.#exchangeTaker(id, emit, by)),
      ...this.#outputTakers(id),
    ]);
    const [first, ...more] = pairs.map(({ emit }) => emit as TakePair);
    if (first === undefined) return (key, value) => rows([key, value]);
    if (rows === ignore && more.length === 0) return first;
    return (key, value) => {
      first(key, value);
      for (const emit of more) emit(key, value);
      if (rows !== ignore) rows([key, value]);
    };
  }

  #followers(id: number): readonly number[] {
    return [...this.#within].filter((next) => {
      const step = this.#steps[next]!;
      return isRowStep(step) && step.of === id;
    });
  }

  #exchangesOf(
    id: number,
  ): readonly { readonly emit: Emit<Key, unknown>; readonly by: number | undefined }[] {
    return this.#stage.exchanges.flatMap(({ of, by }, index) =>
      of === id ? [{ emit: this.#writer!.exchanges[index]!, by }] : [],
    );
  }

  #outputTakers(id: number): readonly Take[] {
    const { shows = Number.POSITIVE_INFINITY } = this.#stage;
    return this.#outputs
      .filter(({ of }) => of === id)
      .map(({ name }) => {
        const output = this.#writer!.output(name);
        if (shows === Number.POSITIVE_INFINITY) return (row) => output.write(row);
        let left = shows;
        return (row) => {
          left -= 1;
          if (left >= 0) output.write(row);
        };
      });
  }

  #takesPairs(by: number | undefined): boolean {
    const step = by === undefined ? undefined : this.#steps[by]!;
    return step === undefined || step.type === "reduce" || step.type === "toMap";
  }

  #exchangeTaker(id: number, emit: Emit<Key, unknown>, by: number | undefined): Take {
    const step = by === undefined ? undefined : this.#steps[by]!;
    switch (step?.type) {
      case "groups": {
        const order = step.order!;
        return (row) => {
          const [key, value] = row as readonly [Key, unknown];
          emit([key, order(value)], value);
        };
      }
      case "sortBy": {
        const { isDescending } = step;
        const key = withNumericOrder(step.key, step.name);
        const { descending } = this.#writer!;
        return isDescending ? (row) => emit(descending(key(row)), row) : (row) => emit(key(row), row);
      }
      case "through": {
        const { map } = step.job;
        const context = {
          ...this.#writer!.context,
          split: { path: "", offset: 0 },
        } as unknown as MapContext<unknown>;
        return (row) => refusePromise(map(row, emit as never, context), step.name);
      }
      case "total":
      case "lastRows":
        return (row) => emit(null, row);
      default:
        if (isValueStep(this.#steps[id]!)) return (row) => emit(null, row);
        return (row) => emit((row as readonly [Key, unknown])[0], (row as readonly [Key, unknown])[1]);
    }
  }

  #stepTaker(id: number): Take {
    const step = this.#steps[id]! as RowStep;
    if (step.type === "keyBy") {
      const { run } = step;
      const take = this.#pairTakerOf(id);
      return (row) => run(row, take as Emit<Key, unknown>);
    }
    const { context } = this.#writer!;
    const { run, side } = step;
    const sides = this.#sides(side);
    if (step.type === "mapValues") {
      const take = this.#pairTakerOf(id);
      return (row) => {
        const [key, value] = row as readonly [unknown, unknown];
        take(key, run(value, sides, context));
      };
    }
    const take = this.#takerOf(id);
    if (step.type === "map") return (row) => take(run(row, sides, context));
    if (step.type === "filter")
      return (row) => {
        const isKept = run(row, sides, context);
        if (isKept === true || (isKept && refusePromise(isKept, "filter") === undefined)) take(row);
      };
    return (row) => {
      for (const each of iterable(run(row, sides, context), "flatMap")) take(each);
    };
  }

  #sides(side: SideSteps): SideValues {
    return Object.fromEntries(Object.entries(side).map(([name, id]) => [name, this.#valueOf(id)]));
  }

  #valueOf(id: number): unknown {
    if (this.#values.has(id)) return this.#values.get(id);
    const step = this.#steps[id]!;
    if (step.type !== "constant" && step.type !== "mapped")
      throw new FanfoldError("INTERNAL", `the value of step ${id} did not come`);
    const value =
      step.type === "constant"
        ? step.value
        : step.run(this.#valueOf(step.of), this.#sides(step.side), this.#writer!.context);
    this.#values.set(id, value);
    return value;
  }

  #stepsWithin(): ReadonlySet<number> {
    const { exchanges, head } = this.#stage;
    const ends = [...exchanges, ...this.#outputs].map(({ of }) => of);
    const within = new Set<number>();
    for (const end of ends) {
      let id = end;
      for (let step = this.#steps[id]!; isRowStep(step); id = step.of, step = this.#steps[id]!)
        within.add(id);
      if (this.#steps[head]!.type === "input") within.add(id);
    }
    return new Set([...within].sort((a, b) => a - b));
  }
}

function isKeyed({ type }: Step): boolean {
  return type === "reduce" || type === "join" || type === "through";
}

function valueFrom(step: Step, pairs: readonly (readonly [unknown, unknown])[]): unknown {
  if (step.type !== "toMap") return pairs[0]?.[1];
  const isPlain = pairs.every(([key]) => key === null || typeof key !== "object");
  return isPlain ? new Map(pairs) : new KeyMap(pairs as readonly (readonly [Key, unknown])[]);
}

/** A map whose keys are equal as those of a shuffle are, also tuples and dates. */
class KeyMap extends Map<Key, unknown> {
  readonly #keys = new Map<unknown, Key>();

  constructor(pairs: readonly (readonly [Key, unknown])[]) {
    super();
    for (const [key, value] of pairs) {
      const identity = identityOf(key);
      const known = this.#keys.get(identity) ?? key;
      this.#keys.set(identity, known);
      super.set(known, value);
    }
  }

  override get(key: Key): unknown {
    return super.get(this.#known(key));
  }

  override has(key: Key): boolean {
    return super.has(this.#known(key));
  }

  #known(key: Key): Key {
    return this.#keys.get(identityOf(key)) ?? key;
  }
}

function all(takers: readonly Take[]): Take {
  const [first, second] = takers;
  if (first === undefined) return ignore;
  if (second === undefined) return first;
  return (row) => {
    for (const take of takers) take(row);
  };
}

const ignore: Take = () => undefined;
const notBegun = (): never => {
  throw new FanfoldError("INTERNAL", "a stage was run before it had begun");
};
/** Stands for what an exchange of plain pairs is read by. */
const passOn = (): undefined => undefined;
const firstOf = (key: Key): Key => (key as readonly Key[])[0]!;

function iterable(rows: unknown, name: string): Iterable<unknown> {
  if (typeof rows === "object" && rows !== null && Symbol.iterator in rows) return rows as Iterable<unknown>;
  refusePromise(rows, name);
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `the function of ${name} must return an array or another iterable of rows, not ${typeof rows}`,
  );
}

export function refusePromise(given: unknown, name: string): undefined {
  if (typeof (given as { readonly then?: unknown } | undefined | null)?.then !== "function") return undefined;
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `the function of ${name} returned a promise; functions of a pipeline must return at once`,
  );
}
