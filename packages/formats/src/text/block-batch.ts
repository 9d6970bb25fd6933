import { isAscii, isUtf8 } from "node:buffer";
import { type FieldPath, notePath } from "@fanfold/job";
import {
  areKernelsOn,
  type BlockLayout,
  fitsScanner,
  type Numbers,
  numberedBytesMax,
  type RecordBatch,
  type RecordBlock,
  TextNumberer,
} from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import { byteOrderMarkBytes } from "./text-block.js";
import type { BlockContext } from "./text-lines.js";

/** Records of a block, and the position in the block of each. */
export interface MadeRecords {
  /** The records, unless `numbered` is set. */
  readonly records?: readonly unknown[];
  readonly starts: ArrayLike<number> | ((index: number) => number);
  /** The records as the ids of interned strings. */
  readonly numbered?: Numbers;
}

/** A format that the WebAssembly kernels can read. */
export interface BlockFormat {
  readonly layout: BlockLayout;
  /** Parses all records of a block in JavaScript. */
  fallback(block: LineBlock, context: BlockContext): RecordBatch;
  /** Like `fallback`, but lists malformed records and goes on. */
  readonly skipping?: BlockFormat["fallback"];
  /** Parses all records of a block with the WebAssembly kernels. */
  make(block: RecordBlock, numberer: TextNumberer): MadeRecords;
  /** Parses the same records into batches of columns, if they are objects. */
  parts?(block: RecordBlock, numberer: TextNumberer, whole: RecordBatch): Iterable<RecordBatch>;
}

/** State that lasts while one split is read. It borrows a `TextNumberer` on first use. */
export class ReadSession {
  /** Whether malformed records are listed and skipped, which only the JavaScript parser can do. */
  readonly skipsMalformed: boolean;
  /** The fields that records need. Default: all. */
  readonly reads: readonly string[] | undefined;
  /** The parts of those fields that records need. */
  readonly paths: readonly FieldPath[] | undefined;
  /** See `ScanRequest.early`. */
  readonly early: readonly FieldPath[] | undefined;
  /** The fields of `reads` that no record has had so far. Only readers without a schema maintain it. */
  readonly unseen: Set<string>;
  /**
   * Whether the WebAssembly kernels are enabled. This is cached, because reading the environment takes longer
   * than a kernel needs for a thousand records.
   */
  readonly areKernelsOn: boolean = areKernelsOn();
  #numberer: TextNumberer | undefined;

  constructor(
    skipsMalformed: boolean,
    reads?: readonly string[],
    paths?: readonly FieldPath[],
    early?: readonly FieldPath[],
  ) {
    this.early = early;
    this.reads = reads;
    this.paths = paths ?? reads?.map((name) => [name]);
    this.unseen = new Set(reads ?? early?.map(([name]) => name!));
    this.skipsMalformed = skipsMalformed;
  }

  get(): TextNumberer {
    this.#numberer ??= TextNumberer.take()!;
    return this.#numberer;
  }

  end(): void {
    this.#numberer?.release();
    this.#numberer = undefined;
  }
}

/**
 * Returns a block's batch: a lazy one if kernels can read it, otherwise one that the fallback parses
 * immediately.
 */
export function blockBatch(
  format: BlockFormat,
  block: LineBlock,
  context: BlockContext,
  session: ReadSession,
): RecordBatch {
  const { skipsMalformed, reads } = session;
  // The records that are skipped must not depend on the fields that are read.
  return (!skipsMalformed || (format.skipping !== undefined && reads === undefined)) &&
    session.areKernelsOn &&
    (!("fields" in format.layout) || fitsScanner(format.layout, reads)) &&
    canBeRead(block, context)
    ? new BlockBatch(
        skipsMalformed ? { ...format, fallback: format.skipping! } : format,
        block,
        context,
        session,
      )
    : format.fallback(block, context);
}

function canBeRead(block: LineBlock, context: BlockContext): boolean {
  if (block.length > context.recordBytesMax) return false;
  const bytes = block.bytes.subarray(0, block.length);
  return isAscii(bytes) || isUtf8(bytes);
}

/**
 * The size of a block that is processed entirely in WebAssembly, as a multiple of the usual size. Such blocks
 * create no garbage, so they can be larger, which saves calls. This is the most that the kernels accept.
 */
const mappedBlocksFactor = 4;

/** Returns the best size for the next block, based on how this batch was consumed. */
export function nextBlockBytes(batch: RecordBatch, usualBytes: number): number {
  if (!(batch instanceof BlockBatch) || batch.keepsSize) return usualBytes;
  const larger = usualBytes * mappedBlocksFactor;
  return batch.wasInColumns ? Math.min(larger, Math.max(usualBytes, numberedBytesMax)) : larger;
}

class BlockBatch implements RecordBatch {
  readonly path: string;
  readonly inputBytes: number;
  readonly block: RecordBlock;
  wasInColumns = false;
  readonly #format: BlockFormat;
  readonly #lines: LineBlock;
  readonly #context: BlockContext;
  readonly #session: ReadSession;
  #made: MadeRecords | undefined;
  /** The batch that the JavaScript parser made, for a block that is too long for the WebAssembly kernels. */
  #fallback: RecordBatch | undefined;

  constructor(format: BlockFormat, block: LineBlock, context: BlockContext, session: ReadSession) {
    this.path = context.path;
    this.inputBytes = context.inputBytes;
    notePath("kernels");
    this.#format = format;
    this.#lines = block;
    this.#context = context;
    this.#session = session;
    const start = block.offset === 0 ? byteOrderMarkBytes(block.bytes, block.length) : 0;
    const { bytes, length, offset } = block;
    this.block = {
      layout: format.layout,
      bytes,
      start,
      end: length,
      offset,
      // Where a malformed record ends may depend on the rest of the block.
      linesAt: (at, count) => this.#linesAt(at, session.skipsMalformed ? length : count),
    };
  }

  /**
   * Parses `count` lines with the fallback, and more if a record spans several lines. An incomplete record at
   * the end of the block is put back.
   */
  #linesAt(start: number, count: number): { readonly batch: RecordBatch; readonly end: number } {
    const block = this.#lines;
    for (let lines = count; ; lines *= 2) {
      const end = endOfLines(block, start, lines);
      const isEnd = end === block.length;
      let next = end;
      const part = {
        bytes: block.bytes.subarray(start, end),
        length: end - start,
        offset: block.offset + start,
        isLast: block.isLast && isEnd,
        putBack: (at: number) => {
          next = start + at;
        },
      };
      const batch = this.#format.fallback(part, { ...this.#context, inputBytes: 0 });
      if (next === start && !isEnd) continue;
      if (next < end && isEnd) block.putBack(next);
      return { batch, end: isEnd ? end : next };
    }
  }

  /** Whether the records have been requested, or may be malformed. */
  get keepsSize(): boolean {
    return this.#session.skipsMalformed || this.#made !== undefined || this.#fallback !== undefined;
  }

  get inColumns(): RecordBatch["inColumns"] {
    const { parts } = this.#format;
    if (parts === undefined || this.#isLong || this.#fallback !== undefined) return undefined;
    return () => {
      this.wasInColumns = true;
      return parts(this.block, this.#session.get(), this);
    };
  }

  get records(): readonly unknown[] {
    if (this.#needsFallback) return this.#makeFallback().records;
    const { records, numbered } = this.#make();
    return records ?? Array.from(numbered!.numbers, (number) => numbered!.texts[number]);
  }

  get numbered(): Numbers | undefined {
    return this.#needsFallback ? undefined : this.#make().numbered;
  }

  offsetOf(index: number): number {
    if (this.#needsFallback) return this.#makeFallback().offsetOf(index);
    const { starts } = this.#make();
    return this.#lines.offset + (typeof starts === "function" ? starts(index) : starts[index]!);
  }

  get malformed(): RecordBatch["malformed"] {
    return this.#session.skipsMalformed ? this.#makeFallback().malformed : undefined;
  }

  get #needsFallback(): boolean {
    return this.#isLong || this.#session.skipsMalformed;
  }

  get #isLong(): boolean {
    return this.#lines.length > numberedBytesMax;
  }

  #make(): MadeRecords {
    this.#made ??= this.#format.make(this.block, this.#session.get());
    return this.#made;
  }

  #makeFallback(): RecordBatch {
    this.#fallback ??= this.#format.fallback(this.#lines, this.#context);
    return this.#fallback;
  }
}

/** Returns the position after `count` lines from `start`. */
function endOfLines({ bytes, length }: LineBlock, start: number, count: number): number {
  let end = start;
  for (let i = 0; i < count && end < length; i++) {
    const found = bytes.indexOf(lineFeed, end);
    end = found < 0 || found >= length ? length : found + 1;
  }
  return end;
}

const lineFeed = 10;
