/** A task's shuffle output: one collector per exchange, and one segment for all of them. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Aggregator, aggregatorName, fieldCode, generated, partitionsOf, takenOf } from "@fanfold/job";
import type { MemoryBudget } from "@fanfold/records";
import { isPlainScalar, ValueEncoder } from "@fanfold/records";
import { combineOf, numericFoldOf } from "../aggregate/combine-groups.js";
import { partialAggregatorOf } from "../aggregate/partial-aggregation.js";
import { PartialGroups } from "../aggregate/partial-groups.js";
import { checkOfShuffle } from "../checks/field-check.js";
import type { Observer } from "../checks/observer.js";
import type { Pace } from "../pace.js";
import type { EmitTarget } from "../program/emitter.js";
import type { RunningTask, Shuffle } from "../program/program.js";
import { joinSegments } from "../segment/joined-segment.js";
import { segmentFileName } from "../segment/segment-format.js";
import type { SegmentSummary } from "../segment/segment-writer.js";
import { Collector } from "../shuffle/collector.js";
import type { RecordBuffer } from "../shuffle/record-buffer.js";
import type { AttemptOptions, Partitioning } from "./attempt-options.js";
import { HashedKeys } from "./hashed-keys.js";
import { LimitedTarget } from "./limited-target.js";

type ExchangesOptions = AttemptOptions & Partial<Partitioning>;

type Task = Pick<RunningTask, "observer" | "memory">;

/** Creates the shuffles that a task writes for later stages; `undefined` if it writes only output files. */
export function exchangesOf(options: ExchangesOptions, task: Task): Exchanges | undefined {
  const { program, partitions = 0 } = options;
  return program.exchanges.length === 0 || partitions === 0 ? undefined : new Exchanges(options, task);
}

export class Exchanges {
  /** The targets of `emit`, by exchange. */
  readonly targets: readonly EmitTarget[];
  readonly #collectors: readonly Collector[];
  readonly #shuffles: readonly Shuffle[];
  readonly #tables: (PartialGroups | HashedKeys)[] = [];
  readonly #observer: Observer;
  readonly #workDir: string;

  constructor(options: ExchangesOptions, { observer, memory }: Task) {
    const { partitions = 0, boundaries, compression = "auto", workDir } = options;
    const { exchanges } = options.program;
    // A task that reads a shuffle leaves half of its memory to the merge.
    const part = (options.program.kind === "map" ? 1 : 1 / 2) / exchanges.length;
    this.#shuffles = exchanges;
    this.#observer = observer;
    this.#workDir = workDir;
    this.#collectors = exchanges.map((exchange, index) => {
      const dir = exchanges.length === 1 ? workDir : join(workDir, `exchange-${index}`);
      if (dir !== workDir) mkdirSync(dir);
      return new Collector({
        shuffle: exchange,
        partitions: partitionsOf(exchange, partitions),
        boundaries,
        compression,
        memoryBytes: memory.reserve("shuffleBuffer", exchange.merges === true ? part / 2 : part).bytes,
        workDir: dir,
      });
    });
    this.targets = this.#collectors.map((collector, index) =>
      this.#targetOf(exchanges[index]!, collector, memory, part),
    );
  }

  /** Whether every exchange has a row limit and has reached it. */
  get isFull(): boolean {
    return this.targets.every((target) => target instanceof LimitedTarget && target.isFull);
  }

  /**
   * The task's single collector, for callers that fill it in bulk instead of calling `emit`. It is
   * `undefined` if there are several exchanges, or if pairs must first be limited, hashed or aggregated.
   */
  get only(): Collector | undefined {
    const [{ merges = false, limit, hashesMax } = {}] = this.#shuffles;
    const takesPairs = !merges && limit === undefined && hashesMax === undefined;
    return this.#collectors.length === 1 && takesPairs ? this.#collectors[0] : undefined;
  }

  /**
   * Returns the buffer or table that generated code may fill directly, instead of calling the exchange's
   * `emit`.
   */
  directOf(index: number): PartialGroups | RecordBuffer | undefined {
    const target = this.targets[index];
    if (target instanceof PartialGroups) return target;
    return target instanceof Collector && combineOf(this.#shuffles[index]!) === undefined
      ? target.buffer
      : undefined;
  }

  get spills(): number {
    return this.#collectors.reduce((total, { spills }) => total + spills, 0);
  }

  get spilledBytes(): number {
    return this.#collectors.reduce((total, { spilledBytes }) => total + spilledBytes, 0);
  }

  /** Passes buffered partial aggregates and key hashes to the collectors. Call it before `finish`. */
  flush(): void {
    for (const table of this.#tables) table.flush();
  }

  /**
   * Records an observation for each numeric aggregator: whether it received any value other than `undefined`.
   * This is done once at the end, because checking each value would slow down the fastest path. `pairs` holds
   * the number of pairs emitted to each exchange.
   */
  observe(pairs: readonly number[]): void {
    for (const [index, shuffle] of this.#shuffles.entries()) {
      const by = combineOf(shuffle);
      const { undefinedValues } = this.#collectors[index]!;
      if (shuffle.checks === undefined || typeof by !== "object" || numericFoldOf(by) === undefined) continue;
      if (pairs[index] === 0 || partialAggregatorOf(shuffle)?.field !== undefined || by.kind === "count")
        continue;
      const about = { step: shuffle.checks.step, field: `${aggregatorName(by.kind)}()` };
      this.#observer.add(
        undefinedValues < pairs[index]!
          ? { type: "has", ...about }
          : { type: "lacks", ...about, isError: false },
      );
    }
  }

  async finish(pace: Pick<Pace, "restWhenDue">): Promise<SegmentSummary> {
    const parts: SegmentSummary[] = [];
    for (const collector of this.#collectors) parts.push(await collector.finish(pace));
    return parts.length === 1 ? parts[0]! : joinSegments(parts, join(this.#workDir, segmentFileName));
  }

  abort(): void {
    for (const collector of this.#collectors) collector.abort();
  }

  /**
   * Returns the target of an exchange's `emit`: the collector itself, or a wrapper that limits, hashes or
   * aggregates the pairs first.
   */
  #targetOf(shuffle: Shuffle, collector: Collector, memory: MemoryBudget, part: number): EmitTarget {
    if (shuffle.limit !== undefined) return new LimitedTarget(collector, shuffle.limit);
    if (shuffle.hashesMax !== undefined) {
      const keys = new HashedKeys(
        collector,
        Math.min(shuffle.hashesMax, memory.reserve("keyTable", part).bytes / 8),
      );
      this.#tables.push(keys);
      return keys;
    }
    const ahead = partialAggregatorOf(shuffle);
    if (ahead?.kind === "count") return new Counted(collector);
    const field = ahead?.field;
    if (field === undefined && shuffle.merges !== true) return collector;
    const check = checkOfShuffle(this.#observer, shuffle);
    if (field !== undefined) {
      const take =
        generated<(value: unknown) => unknown>(
          `return (value) => value == null ? undefined : ${fieldCode("value", field)};`,
        ) ?? ((value: unknown) => takenOf(value, field));
      const emit = (key: unknown, value: unknown): void => {
        if (check.isOpen) check.see(value);
        collector.emit(key, take(value));
      };
      return { emit, check: (key) => collector.check(key) };
    }
    const table = new PartialGroups(
      shuffle.reduce as Aggregator<unknown, unknown>,
      check,
      collector,
      memory.reserve("keyTable", part).bytes,
    );
    this.#tables.push(table);
    return table;
  }
}

/** Counts pairs by replacing each value with 1. The original value is only checked for validity. */
class Counted {
  readonly #collector: Collector;
  readonly #values: ValueEncoder = new ValueEncoder();

  constructor(collector: Collector) {
    this.#collector = collector;
  }

  emit(key: unknown, value: unknown): void {
    if (!isPlainScalar(value)) this.#refuse(key, value);
    this.#collector.emit(key, 1);
  }

  /**
   * Throws if the value cannot be encoded. If the key is invalid too, it throws the key's error instead, as
   * the collector does.
   */
  #refuse(key: unknown, value: unknown): void {
    try {
      this.#values.encode(value);
    } catch (thrown) {
      this.#collector.check(key);
      throw thrown;
    }
  }

  check(key: unknown): void {
    this.#collector.check(key);
  }
}
