/**
 * Delivers the joined pairs of one partition of two unsorted shuffles.
 *
 * The smaller side is loaded into a hash table, and each record of the other side is looked up in it (the
 * *probe*). Left, semi and anti joins also output left rows without a right row. If the table holds the left
 * side of such a join, the probe marks the keys that it finds, and a second pass over the left side uses the
 * marks to select those rows. A large partition is first divided by key on disk, as in the Grace hash join.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { isFilter, keepsUnmatched } from "@fanfold/planner";
import { budgetOf } from "../attempt-options.js";
import { KeyCheck } from "../checks/key-check.js";
import { decodeValueAt } from "../codec/value-decoder.js";
import { FileTable } from "../hash/file-table.js";
import { type JoinTable, MemoryTable } from "../hash/join-table.js";
import { stagedKeysMax } from "../hash/key-table.js";
import { joinPartBytes } from "../limits.js";
import { type MatchTaker, type Pass, TableProbe } from "../merge/table-probe.js";
import { divideSide, tableBytesOf } from "../merge/unsorted-sides.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import { RecordBatches } from "../segment/record-batches.js";
import type { RecordView } from "../segment/record-view.js";
import { PartitionFeed } from "./partition-feed.js";

type Slices = readonly SegmentSlice[];

/** The share of a task's memory for the table. A larger table is kept on disk. */
const tableShare = 1 / 4;

export class HashJoinFeed extends PartitionFeed {
  readonly #keys = new KeyCheck(this.attempt.observer, this.options.program.join!.step, "join");
  readonly #kind = this.options.program.join!.kind;
  /** The metrics of all passes over the input. Its `close` closes the reader of the current pass. */
  readonly #input = {
    bytesRead: 0,
    keys: 0,
    spills: 0,
    spilledBytes: 0,
    close: () => this.#batches?.close(),
  };
  /** An adapter for `eachGroup`, which then treats each batch of records to look up as one group. */
  readonly #cursor = {
    group: 0,
    records: 0,
    nextGroup: () => this.#batches!.next(),
    keyOfGroup: () => this.#probe!.key(),
  };
  #batches: RecordBatches | undefined;
  #probe: TableProbe | undefined;

  async run(): Promise<void> {
    const { segments, others = [], partition, workDir, limits } = this.options;
    this.sides.push(this.#input);
    this.use(this.#cursor);
    const sides = [segments, others];
    const sizes = sides.map((slices) => tableBytesOf(slices, partition));
    const built = sizes[0]! < sizes[1]! ? 0 : 1;
    const wanted = Math.ceil(sizes[built]! / (limits?.joinPartBytes ?? joinPartBytes));
    if (wanted <= 1) return await this.#join(sides, built);
    const parts: Slices[] = [];
    try {
      for (const [side, slices] of sides.entries())
        parts.push(
          await divideSide(slices, { side, wanted }, { partition, workDir, pace: this.attempt.pace }),
        );
      for (const { end } of parts.flat()) this.#spilled(end);
      for (const [part, left] of parts[0]!.entries()) await this.#join([[left], [parts[1]![part]!]], built);
    } finally {
      for (const { path } of parts.flat()) rmSync(path, { force: true });
    }
  }

  /** @param built the side that is loaded into the table */
  async #join(sides: readonly Slices[], built: number): Promise<void> {
    const bytesMax = Math.floor(budgetOf(this.options) * tableShare);
    const table = new MemoryTable(bytesMax);
    if (await this.#fill(table, sides[built]!, built)) return await this.#match(table, sides, built);
    const path = join(this.options.workDir, "join-table");
    const stored = new FileTable(path, bytesMax);
    try {
      await this.#fill(stored, sides[built]!, built);
      this.#spilled(stored.bytes);
      await this.#match(stored, sides, built);
    } finally {
      stored.close();
      rmSync(path, { force: true });
    }
  }

  /** Returns false if the records do not fit. */
  async #fill(table: JoinTable, slices: Slices, side: number): Promise<boolean> {
    const batches = this.#open(slices);
    let records = 0;
    while (batches.next()) {
      if (!this.#add(table, batches, side)) return false;
      records += batches.count;
      await this.attempt.pace.restWhenDue();
    }
    table.flush();
    this.#cursor.records += records;
    this.#input.bytesRead += batches.bytesRead;
    return true;
  }

  #add(table: JoinTable, batch: RecordBatches, side: number): boolean {
    const needsValues = !isFilter(this.#kind);
    for (let index = 0; index < batch.count; index++) {
      const record = batch.record(index);
      if (!needsValues) record.valueEnd = record.valueStart;
      this.#keys.seeEncoded(record.bytes, record.keyStart, record.keyEnd, side);
      if (!table.add(record)) return false;
    }
    return true;
  }

  async #match(table: JoinTable, sides: readonly Slices[], built: number): Promise<void> {
    const kind = this.#kind;
    const givesPairs = !isFilter(kind);
    const lefts = { side: 0, givesMatched: kind === "semi", givesUnmatched: keepsUnmatched(kind, 0) };
    if (built === 1) return await this.#run(table, sides, { ...lefts, givesPairs });
    const marks = kind === "inner" ? undefined : new Uint8Array(table.entriesEnd);
    await this.#run(table, sides, { side: 1, givesPairs, givesMatched: false, givesUnmatched: false, marks });
    if (marks !== undefined) await this.#run(table, sides, { ...lefts, givesPairs: false, marked: marks });
  }

  async #run(table: JoinTable, sides: readonly Slices[], pass: Pass): Promise<void> {
    const { tried, chain } = this;
    // Stop if no more rows are needed. An earlier pass may then have left its key marks incomplete.
    if (chain.isDone?.() === true) return;
    const { side, givesPairs, marked } = pass;
    const giveRow = ({ bytes, valueStart, valueEnd }: RecordView, entry: number): void => {
      const own = decodeValueAt(bytes, valueStart, valueEnd);
      const match = entry < 0 ? undefined : table.row(entry);
      chain.take!(undefined, side === 0 ? [own, match] : [match, own]);
    };
    // If the job skips bad records, an error skips only the joined row that caused it.
    const rows: MatchTaker = {
      add: tried === undefined ? giveRow : (record, entry) => tried.row(() => giveRow(record, entry)),
    };
    const waiting =
      tried === undefined ? chain.pendingMatches?.(side, givesPairs ? table : undefined, rows) : undefined;
    const [batches, probe] = [this.#open(sides[side]!), new TableProbe(table, this.#keys, pass)];
    this.#probe = probe;
    this.waiting = waiting;
    await this.eachGroup(this.#cursor, () => {
      probe.give(batches, waiting ?? rows);
      if (marked === undefined) this.#cursor.records += batches.count;
      return undefined;
    });
    if (marked === undefined) this.#input.bytesRead += batches.bytesRead;
  }

  #open(slices: Slices): RecordBatches {
    this.#batches?.close();
    this.#batches = new RecordBatches(slices, this.options.partition, stagedKeysMax);
    return this.#batches;
  }

  #spilled(bytes: number): void {
    this.#input.spills += 1;
    this.#input.spilledBytes += bytes;
  }
}
