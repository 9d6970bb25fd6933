/**
 * A block of lines whose records are made when somebody asks for them: by kernels, several at a time, with the
 * fallback for lines that those leave. A mapper that works on blocks never asks.
 */
import { isAscii, isUtf8 } from "node:buffer";
import {
  areKernelsOn,
  type BlockLayout,
  type Numbers,
  numberedBytesMax,
  type RecordBatch,
  type RecordBlock,
  TextNumberer,
} from "@fanfold/dataflow";
import { isDecimalType } from "@fanfold/job";
import type { LineBlock } from "../../bytes/line-blocks.js";
import { byteOrderMarkBytes } from "./text-block.js";
import type { BlockContext } from "./text-lines.js";

/** Records of a block, and the position in the block of each. */
export interface MadeRecords {
  /** Either the records themselves … */
  readonly records?: readonly unknown[];
  readonly starts: ArrayLike<number> | ((index: number) => number);
  /** … or what they are the texts of. */
  readonly numbered?: Numbers;
}

/** A format that kernels can read. */
export interface BlockFormat {
  readonly layout: BlockLayout;
  /** All records of a block, by the fallback. */
  fallback(block: LineBlock, context: BlockContext): RecordBatch;
  /** All records of `bytes[start, end)`, by kernels. */
  make(block: RecordBlock, numberer: TextNumberer): MadeRecords;
  /** The same records in batches of columns, if they are objects. */
  parts?(block: RecordBlock, numberer: TextNumberer, path: string): Iterable<RecordBatch>;
}

/** Lends a numberer for as long as a split is read, and makes it only if it is needed. */
export class ReadSession {
  /** Malformed records are to be named, and the next one to be read: for the fallback to do. */
  readonly keepsGoing: boolean;
  /** The fields that records need. Default: all. */
  readonly reads: readonly string[] | undefined;
  /** Asked once: the environment takes longer to answer than a kernel for a thousand records. */
  readonly areKernelsOn: boolean = areKernelsOn();
  #numberer: TextNumberer | undefined;

  constructor(keepsGoing: boolean, reads?: readonly string[]) {
    this.reads = reads;
    this.keepsGoing = keepsGoing;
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

/** The batch of a block: made later if kernels can read it, by the fallback at once if not. */
export function blockBatch(
  format: BlockFormat,
  block: LineBlock,
  context: BlockContext,
  session: ReadSession,
): RecordBatch {
  return !session.keepsGoing &&
    session.areKernelsOn &&
    fitsKernels(format.layout) &&
    canBeRead(block, context)
    ? new BlockBatch(format, block, context, session)
    : format.fallback(block, context);
}

/** The JSON kernel notes the fields of a line in one 64-bit word. The other takes 32 KiB of memory for each field. */
const kernelFieldsMax = { json: 64, delimited: 512 } as const;

function fitsKernels(layout: BlockLayout): boolean {
  if (!("fields" in layout)) return true;
  const { fields, kind } = layout;
  return (
    fields.length <= kernelFieldsMax[kind] &&
    fields.every(({ type, path }) => path === undefined && !isDecimalType(type))
  );
}

function canBeRead(block: LineBlock, context: BlockContext): boolean {
  if (block.length > context.recordBytesMax) return false;
  const bytes = block.bytes.subarray(0, block.length);
  return isAscii(bytes) || isUtf8(bytes);
}

/** Blocks that kernels map leave no records behind, so larger ones save calls. With the usual size, this is the most that kernels take. */
const mappedBlocksFactor = 4;

/** Returns the best size of the next block, by the way in which this batch was read. */
export function nextBlockBytes(batch: RecordBatch, usualBytes: number): number {
  if (!(batch instanceof BlockBatch) || batch.isMade) return usualBytes;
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
  /** Instead, for a block that is too long for kernels to make records of. */
  #fallback: RecordBatch | undefined;

  constructor(format: BlockFormat, block: LineBlock, context: BlockContext, session: ReadSession) {
    this.path = context.path;
    this.inputBytes = context.inputBytes;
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
      linesAt: (at, count) => this.#linesAt(at, count),
    };
  }

  /** As many lines more as it takes to have a whole record, which may be of several. What is left of one at the end of the block is put back. */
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

  /** Whether somebody has asked for records. */
  get isMade(): boolean {
    return this.#made !== undefined || this.#fallback !== undefined;
  }

  get inColumns(): RecordBatch["inColumns"] {
    const { parts } = this.#format;
    if (parts === undefined || this.#isLong) return undefined;
    return () => {
      this.wasInColumns = true;
      return parts(this.block, this.#session.get(), this.path);
    };
  }

  get records(): readonly unknown[] {
    if (this.#isLong) return this.#makeFallback().records;
    const { records, numbered } = this.#make();
    return records ?? Array.from(numbered!.numbers, (number) => numbered!.texts[number]);
  }

  get numbered(): Numbers | undefined {
    return this.#isLong ? undefined : this.#make().numbered;
  }

  offsetOf(index: number): number {
    if (this.#isLong) return this.#makeFallback().offsetOf(index);
    const { starts } = this.#make();
    return this.#lines.offset + (typeof starts === "function" ? starts(index) : starts[index]!);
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

/** Where the last of `count` lines from `start` on ends. */
function endOfLines({ bytes, length }: LineBlock, start: number, count: number): number {
  let end = start;
  for (let i = 0; i < count && end < length; i++) {
    const found = bytes.indexOf(lineFeed, end);
    end = found < 0 || found >= length ? length : found + 1;
  }
  return end;
}

const lineFeed = 10;
