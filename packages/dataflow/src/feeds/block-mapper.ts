/**
 * Runs a built-in mapper on whole blocks of lines in a kernel, without a JavaScript call per record.
 *
 * It supports three cases. It counts words. It aggregates a numeric field, or the constant 1, by a key made
 * of declared fields, using `sum`, `min` or `max` in the combiner's table. Or it emits pairs of declared
 * fields without aggregating them. The JavaScript path handles lines that a kernel cannot.
 */

import type { BlockLayout, Kernel, RecordBlock } from "@fanfold/records";
import {
  ColumnReader,
  copyBytes,
  type FieldLayout,
  FieldScanner,
  numericFolds,
  paddingBytes,
  type WordClass,
  WordMarker,
} from "@fanfold/records";
import type { Selection } from "../program/program.js";
import type { MapPath } from "../program/task-path.js";
import type { Collector } from "../shuffle/collector.js";
import type { KernelTable } from "../shuffle/number-pairs.js";
import { type KeyPlan, keyPlanOf } from "../task/key-plan.js";

/** The maximum size of a block that a kernel maps. Only an unusually long line makes a block larger. */
const blockBytesMax = 256 * 1024;
/** The buffer for composing a key. Records with longer keys take the JavaScript path. */
const keyScratchBytes = 16 * 1024;
/**
 * The number of slots in the kernel's look-up cache for keys; a power of two. It is small enough to fit into
 * the CPU cache together with the combiner's table.
 */
const memoSlots = 32 * 1024;
const lineFeed = 10;
const space = 32;

/** How far a kernel has mapped a block: the end position, and the number of records. */
export interface BlockProgress {
  readonly end: number;
  readonly records: number;
  /** The records that passed the filters. Default: all. */
  readonly pairs?: number;
}

/**
 * Creates a kernel mapper for blocks with this `layout`. Returns `undefined` if `path`, the way in which the
 * task maps its records, cannot use a kernel for such blocks.
 */
export function blockMapperOf(
  path: MapPath,
  layout: BlockLayout,
  collector: Collector,
  selection?: Selection,
): BlockMapper | undefined {
  if (path.kind === "words" && layout.kind === "words") {
    const borrowed = collector.kernelTable();
    return borrowed && new BlockMapper(collector, borrowed, undefined, layout.characters);
  }
  if (!("pair" in path && "fields" in layout)) return undefined;
  const plan = keyPlanOf(path, layout);
  if (typeof plan !== "object") return undefined;
  if (path.kind === "pairs") {
    const kernel = collector.pairsKernel;
    return (
      kernel && new BlockMapper(collector, { kernel, table: undefined }, { layout, plan, fold: 0, selection })
    );
  }
  const borrowed = collector.kernelTable();
  const fold = numericFolds.indexOf(path.fold);
  return borrowed && new BlockMapper(collector, borrowed, { layout, plan, fold, selection });
}

/**
 * The kernel that a block mapper borrows from the collector, with the combiner's table if there is a
 * combiner.
 */
type Borrowed = KernelTable | { readonly kernel: Kernel; readonly table: undefined };

interface Lines {
  readonly layout: FieldLayout;
  readonly plan: KeyPlan;
  readonly fold: number;
  readonly selection: Selection | undefined;
}

export class BlockMapper {
  readonly #lines: Lines | undefined;
  readonly #collector: Collector;
  readonly #borrowed: Borrowed;
  readonly #inputAt: number;
  readonly #scanner: FieldScanner | undefined;
  /**
   * The field layout that the scanner was built for, as JSON. Each file of a split has its own layout,
   * because its columns may be in a different order.
   */
  readonly #layoutText: string | undefined;
  /** The last layout that had this text. */
  #fitting: RecordBlock["layout"] | undefined;
  /** The block that was last copied to the kernel's memory. */
  #loaded: RecordBlock | undefined;
  /** Set if a word is defined as a run of characters from a character class, such as `[a-z]+`. */
  readonly #characters: WordClass | undefined;
  readonly #marker: WordMarker | undefined;

  constructor(collector: Collector, borrowed: Borrowed, lines: Lines | undefined, characters?: WordClass) {
    this.#collector = collector;
    this.#lines = lines;
    this.#borrowed = borrowed;
    const { kernel } = borrowed;
    this.#inputAt = kernel.allocate(blockBytesMax + 2 * paddingBytes) + paddingBytes;
    this.#characters = characters;
    if (characters !== undefined) this.#marker = new WordMarker(kernel, blockBytesMax);
    if (lines === undefined) return;
    this.#scanner = new (lines.selection === undefined ? FieldScanner : ColumnReader)(kernel, lines.layout);
    this.#layoutText = JSON.stringify(lines.layout);
    const { plan } = lines;
    const scratch = kernel.allocate(keyScratchBytes);
    const memo = kernel.allocate(memoSlots * 4);
    kernel.bytes.fill(0, memo, memo + memoSlots * 4);
    const keysAt = kernel.allocate(plan.fields.length * 4);
    for (const [index, field] of plan.fields.entries()) kernel.bytes.writeUInt32LE(field, keysAt + index * 4);
    kernel.calls.useKey(
      scratch,
      scratch + keyScratchBytes,
      keysAt,
      plan.fields.length,
      plan.isTuple ? 1 : 0,
      plan.value,
    );
    kernel.calls.useFold(lines.fold, memo, memoSlots);
  }

  /**
   * Returns whether `mapBlock` may be called. It may not if the block is too long or has another layout, or
   * if the collector has stopped using the combiner's hash table.
   */
  canMap(block: RecordBlock): boolean {
    return this.#fits(block) && this.#hasTable();
  }

  #fits({ layout, start, end }: RecordBlock): boolean {
    if (end - start > blockBytesMax) return false;
    if (this.#lines === undefined) return layout.kind === "words";
    if (layout !== this.#fitting && JSON.stringify(layout) !== this.#layoutText) return false;
    this.#fitting = layout;
    return true;
  }

  /**
   * Adds the pairs that JavaScript has emitted to the combiner's table, and returns whether the collector
   * still uses that table. Always returns true for a mapper that needs no table.
   */
  #hasTable(): boolean {
    return this.#borrowed.table === undefined || this.#collector.kernelTable() !== undefined;
  }

  /**
   * Maps the lines from `start`, which must be where the last call stopped, or the start of a later line.
   * Stops at the end of the block, or before a line that only JavaScript can map.
   */
  mapBlock(block: RecordBlock, start: number): BlockProgress {
    // This check adds the pairs that JavaScript has emitted to the combiner's table, which may cause the
    // collector to stop using the table.
    if (!this.#hasTable()) return { end: start, records: 0 };
    const toAddress = this.#inputAt - block.start;
    const to = toAddress + block.end;
    if (this.#loaded !== block) this.#load(block, start, to);
    const { end, ...counts } =
      this.#scanner === undefined
        ? this.#countWords(to)
        : this.#foldLines(this.#scanner, toAddress + start, to);
    return { end: end - toAddress, ...counts };
  }

  /** Copies the block's bytes from `start` into the kernel's memory, so that they end at address `to`. */
  #load(block: RecordBlock, start: number, to: number): void {
    if (!this.#fits(block)) throw new Error("a kernel got a block that it was not planned for");
    const { bytes } = this.#borrowed.kernel;
    copyBytes(bytes, to + start - block.end, block.bytes, start, block.end);
    bytes[to] = this.#scanner === undefined ? space : lineFeed;
    bytes.fill(this.#scanner === undefined ? space : 0, to + 1, to + paddingBytes);
    this.#loaded = block;
  }

  #countWords(to: number): BlockProgress {
    const { kernel, table } = this.#borrowed;
    let at = this.#inputAt;
    let records = 0;
    const isMarked = this.#characters === undefined ? 0 : 1;
    if (this.#characters !== undefined) this.#marker!.mark(this.#characters, at, to);
    while (at < to) {
      const from = at;
      table!.withKernel(kernel, () => kernel.calls.countWords(from, to, isMarked));
      at = kernel.calls.wordsStop() >>> 0;
      records += kernel.calls.wordsTaken();
      if (at < to) this.#collector.makeRoom(to - at);
    }
    return { end: to, records };
  }

  #foldLines(scanner: FieldScanner, from: number, to: number): BlockProgress {
    let at = from;
    let [records, pairs] = [0, 0];
    while (at < to) {
      const scan = scanner.scan(at, to, this.#loaded!.layout);
      const kept = scanner instanceof ColumnReader ? this.#select(scanner, scan.records) : undefined;
      const taken = this.#fold(kept?.rows.length ?? scan.records);
      const folded = kept === undefined ? taken : (kept.rows[taken] ?? kept.end);
      records += folded;
      pairs += taken;
      if (folded < scan.records) {
        // Copy the block again next time, because the scanner has already replaced escapes in the lines after
        // this record.
        this.#loaded = undefined;
        return { end: scanner.starts(scan.records)[folded]!, records, pairs };
      }
      at = scan.end;
      if (scan.needsFallback) break;
    }
    return { end: Math.min(at, to), records, pairs };
  }

  /** Runs the filters, and moves the keys and values of the rows that pass to the front of their columns. */
  #select(reader: ColumnReader, count: number): ReturnType<Selection["select"]> {
    const { layout, plan, selection } = this.#lines!;
    const columns = layout.fields.flatMap(({ name }, index) =>
      selection!.fields.has(name) ? reader.column(index, count) : [],
    );
    const kept = selection!.select({ count, columns });
    if (kept.rows.length < kept.end)
      for (const field of new Set([...plan.fields, plan.value]))
        if (field >= 0) reader.keep(field, kept.rows, count);
    return kept;
  }

  /**
   * Aggregates or buffers the scanned records, and returns how many it processed. It stops at a record whose
   * key is too long. It also stops at a record that lacks a field, which the JavaScript path then rejects.
   */
  #fold(count: number): number {
    const { kernel, table } = this.#borrowed;
    if (table === undefined) return this.#collector.appendColumns(count);
    let done = 0;
    let hasRoom = false;
    while (done < count) {
      const from = done;
      table.withKernel(kernel, () => {
        done = kernel.calls.foldColumns(from, count);
      });
      if (done === count) break;
      // Stop if a record fails even after making room, because the kernel then cannot process it.
      if (done === from && hasRoom) break;
      this.#collector.makeRoom(keyScratchBytes);
      hasRoom = true;
    }
    return done;
  }
}
