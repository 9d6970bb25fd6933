/** A task's shuffle output: one collector per exchange, and one segment for all of them. */

import { join } from "node:path";
import { partitionsOf } from "@fanfold/job";
import { type AggregatingTarget, aggregationOf } from "../aggregate/aggregation.js";
import type { Pace } from "../pace.js";
import type { Program, RunningTask } from "../program/program.js";
import { joinSegments } from "../segment/joined-segment.js";
import { segmentFileName } from "../segment/segment-format.js";
import type { SegmentSummary } from "../segment/segment-writer.js";
import { addWorkFolder } from "../segment/work-area.js";
import { Collector } from "../shuffle/collector.js";
import { HeldRows, type SortedRows } from "../shuffle/held-rows.js";
import { LimitedTarget } from "../shuffle/limited-target.js";
import type { EmitTarget } from "../shuffle-spec.js";
import type { AttemptOptions, Partitioning, ReduceAttemptResult } from "./attempt-options.js";
import { compressionOf } from "./shuffle-compression.js";

type ExchangesOptions = AttemptOptions & Partial<Partitioning>;
type Task = Pick<RunningTask, "observer" | "memory" | "path">;

interface OpenExchange extends AggregatingTarget {
  readonly collector: Collector;
  /** Whether the collector gets single pairs, and not the results of a table or of a limit. */
  readonly takesPairs: boolean;
  readonly direct?: RunningTask["direct"][number];
}

interface Shuffled {
  readonly records: number;
  readonly bytes: number;
  readonly files: Pick<ReduceAttemptResult, "segment" | "exchangeFiles" | "heldRows" | "handedRecords">;
}

/** Creates the shuffles that a task writes for later stages; `undefined` if it writes only output files. */
export function exchangesOf(options: ExchangesOptions, task: Task): Exchanges | undefined {
  const { program, partitions = 0 } = options;
  return program.exchanges.length === 0 || partitions === 0 ? undefined : new Exchanges(options, task);
}

export class Exchanges {
  /** The targets of `emit`, by exchange. */
  readonly targets: readonly EmitTarget[];
  /** The buffers and tables that generated code may fill instead of calling `emit`, by exchange. */
  readonly direct: RunningTask["direct"];
  readonly held: RunningTask["held"];
  readonly #shuffles: Program["exchanges"];
  readonly #open: readonly OpenExchange[];
  readonly #workDir: string;
  readonly #handed: readonly boolean[] | undefined;

  constructor(options: ExchangesOptions, task: Task) {
    const { workDir, program } = options;
    this.#workDir = workDir;
    this.#handed = options.handsSpills;
    this.#open = program.exchanges.map((exchange, index) => {
      const dir = program.exchanges.length === 1 ? workDir : join(workDir, `exchange-${index}`);
      if (dir !== workDir) addWorkFolder(dir);
      return openExchange(exchange, { ...options, workDir: dir }, task);
    });
    this.#shuffles = program.exchanges;
    this.held = this.#open.map(({ collector }, index) => heldRowsOf(index, collector, options, task));
    this.targets = this.#open.map(({ target }) => target);
    this.direct = this.#open.map(({ direct }) => (task.path.encodesDirectly ? direct : undefined));
  }

  /** Whether every exchange has a row limit and has reached it. */
  get isFull(): boolean {
    return this.targets.every((target) => target instanceof LimitedTarget && target.isFull);
  }

  /**
   * The task's single collector, for callers that fill it in bulk instead of calling `emit`. It is
   * `undefined` if there are several exchanges, or if pairs must first be limited or aggregated.
   */
  get only(): Collector | undefined {
    const [first] = this.#open;
    return this.#open.length === 1 && first!.takesPairs ? first!.collector : undefined;
  }

  get spills(): number {
    return this.#open.reduce((total, { collector }) => total + collector.spills, 0);
  }

  get spilledBytes(): number {
    return this.#open.reduce((total, { collector }) => total + collector.spilledBytes, 0);
  }

  /** The approximate disk space that the pairs so far need. Spills that are merged exist twice for a while. */
  get diskBytes(): number {
    return this.#open.reduce((total, { collector }, index) => {
      const isMerged = collector.spills > 0 && this.#handed?.[index] !== true;
      return total + collector.diskBytes * (isMerged ? 2 : 1);
    }, 0);
  }

  /** Passes buffered partial aggregates to the collectors. Call it before `finish`. */
  flush(): void {
    for (const { flush } of this.#open) flush?.();
  }

  /** Records the observations that are made once at the end. `pairs` counts the pairs of each exchange. */
  observe(pairs: readonly number[]): void {
    for (const [index, { observe, collector }] of this.#open.entries())
      observe?.({ pairs: pairs[index]!, undefinedValues: collector.undefinedValues });
  }

  /** Writes one segment, unless the readers take the files of each exchange as they are. */
  async finish(pace: Pick<Pace, "restWhenDue">): Promise<Shuffled> {
    if (this.#handed !== undefined) return await this.#handOver(this.#handed, pace);
    const parts: SegmentSummary[] = [];
    for (const { collector } of this.#open) parts.push(await collector.finish(pace));
    const segment =
      parts.length === 1 ? parts[0]! : joinSegments(parts, join(this.#workDir, segmentFileName));
    return { records: segment.records, bytes: segment.bytes, files: { segment } };
  }

  async #handOver(handed: readonly boolean[], pace: Pick<Pace, "restWhenDue">): Promise<Shuffled> {
    const exchangeFiles: (readonly string[])[] = [];
    const heldRows: (SortedRows | undefined)[] = [];
    let [records, bytes] = [0, 0];
    for (const [index, { collector }] of this.#open.entries()) {
      const held = this.held[index]?.finish(this.#shuffles[index]!.holds === "pairs");
      heldRows.push(held);
      if (held !== undefined) {
        collector.abort();
        exchangeFiles.push([]);
        records += held.order.length;
        continue;
      }
      const own = (handed[index] ? collector.handOver() : undefined) ?? (await collector.finish(pace));
      exchangeFiles.push("paths" in own ? own.paths : [own.path]);
      records += own.records;
      bytes += own.bytes;
    }
    return { records, bytes, files: { exchangeFiles, heldRows, handedRecords: records } };
  }

  abort(): void {
    for (const { collector } of this.#open) collector.abort();
  }
}

function heldRowsOf(
  index: number,
  collector: Collector,
  { program, holdings, handsSpills, partitions, skipBadRecords }: ExchangesOptions,
  { memory, path }: Task,
): HeldRows | undefined {
  const holding = program.exchanges[index]!.holds && holdings?.[index];
  // The rows of a record that is skipped must be taken back.
  if (!holding || !handsSpills || partitions !== 1 || skipBadRecords || !path.encodesDirectly)
    return undefined;
  const part = (program.kind === "map" ? 1 : 1 / 2) / program.exchanges.length;
  return new HeldRows(collector, holding === "all" ? Infinity : memory.limitOf("heldRows") * part);
}

function openExchange(
  shuffle: Program["exchanges"][number],
  options: ExchangesOptions,
  { observer, memory, path }: Task,
): OpenExchange {
  const { program, partitions = 0, boundaries, workDir } = options;
  const aggregation = aggregationOf(shuffle);
  const hasTable = aggregation.keeps === "states";
  // A task that reads a shuffle leaves half of its memory to the merge.
  const part = (program.kind === "map" ? 1 : 1 / 2) / program.exchanges.length;
  const tableBytes = (): number => memory.reserve("keyTable", part).bytes;
  const collector = new Collector({
    shuffle,
    partitions: partitionsOf(shuffle, partitions),
    boundaries,
    compression: (bytes) => compressionOf(options, bytes),
    memoryBytes: memory.reserve("shuffleBuffer", hasTable ? part / 2 : part).bytes,
    workDir,
    hasNumberTable: path.hasNumberTable,
  });
  if (shuffle.limit !== undefined) {
    const target = new LimitedTarget(collector, shuffle.limit);
    return { collector, takesPairs: false, target, direct: target };
  }
  const open = aggregation.open(collector, { observer, tableBytes });
  const direct = open.groups ?? (aggregation.combine === shuffle.firsts ? collector.buffer : undefined);
  return { ...open, collector, takesPairs: !hasTable, direct };
}
