/**
 * Loads and pools the WebAssembly kernels, which are compiled from `assembly/`. They process bytes and
 * records without calling JavaScript.
 *
 * Each `Kernel` is an instance of the module with its own memory. The WebAssembly code never allocates;
 * callers reserve memory with `allocate`, a bump allocator. Every kernel function has a fallback in
 * JavaScript, with which the tests compare it. So without WebAssembly, or with `FANFOLD_OFF=kernels`, jobs
 * are slower but have the same result.
 */

import { memoryUsage } from "node:process";
import { isSwitchedOff } from "@fanfold/job";
import { copyBuffer } from "../codec/small-buffers.js";
import { hasRoomForWasm } from "./address-space.js";
import { instantiate, wasmPageBytes, webAssembly } from "./instantiate.js";
import { kernelBinary } from "./kernel-binary.js";

/**
 * The exports of the WebAssembly module. Addresses are returned as signed numbers; `>>> 0` corrects those
 * beyond 2 GiB.
 */
export interface KernelCalls {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  useTable(
    index: number,
    slots: number,
    entries: number,
    count: number,
    most: number,
    arena: number,
    arenaEnd: number,
    errors: number,
    counts: number,
    extremes: number,
  ): void;
  tableCount(): number;
  tableArena(): number;
  sortEntries(
    items: number,
    other: number,
    counters: number,
    count: number,
    partitions: number,
    isHashed: number,
    leavesOut: number,
  ): number;
  sortedCount(): number;
  itemPartition(items: number, index: number): number;
  writeBlock(
    items: number,
    from: number,
    count: number,
    bytesMost: number,
    lengths: number,
    keys: number,
    values: number,
    out: number,
  ): number;
  blockEnd(): number;
  foldBlock(at: number, end: number, records: number, fold: number): number;
  addEntries(at: number, count: number): number;
  addNumbered(numbers: number, values: number, count: number): void;
  addToEach(numbers: number, count: number, value: number): void;
  clearSums(count: number): void;
  encodeStrings(units: number, lengths: number, count: number, keys: number): void;
  foldKeys(keys: number, lengths: number, numbers: number, count: number, fold: number): number;
  copyValues(items: number, from: number, to: number, target: number): void;
  writeLines(
    items: number,
    from: number,
    count: number,
    format: number,
    out: number,
    outEnd: number,
    texts: number,
  ): number;
  linesStop(): number;
  linesNeedFallback(): number;
  markWords(from: number, to: number, ascii: number, others: number, marks: number): number;
  countWords(from: number, to: number, isMarked: number): void;
  numberWords(
    from: number,
    to: number,
    numbers: number,
    starts: number,
    most: number,
    each: number,
    isMarked: number,
  ): void;
  wordsStop(): number;
  wordsTaken(): number;
  useColumns(fields: number, count: number, columns: number, recordsMax: number): void;
  useKey(
    scratch: number,
    scratchEnd: number,
    fields: number,
    count: number,
    isTuple: number,
    value: number,
  ): void;
  useFold(fold: number, memo: number, memoSlots: number): void;
  foldColumns(from: number, to: number): number;
  appendColumns(from: number, to: number, index: number, used: number, most: number): number;
  pairsEnd(): number;
  pairsNeedFallback(): number;
  useJson(layout: number, membersMax: number, stopsAtOthers: number): void;
  scanJson(from: number, to: number, starts: number, most: number): number;
  jsonStop(): number;
  scanPaths(from: number, to: number, root: number, cells: number, most: number): number;
  pathsStop(): number;
  jsonNeedsFallback(): number;
  useDelimited(
    columns: number,
    fields: number,
    rowFields: number,
    rowFieldsMin: number,
    delimiter: number,
    isMultiline: number,
    known: number,
  ): void;
  useCells(
    decimalSign: number,
    openDecimals: number,
    openColumns: number,
    nulls: number,
    nullCount: number,
  ): void;
  useHeader(names: number, count: number, field: number): void;
  useComments(at: number, length: number): void;
  scanDelimited(from: number, to: number, starts: number, most: number): number;
  delimitedStop(): number;
  delimitedNeedsFallback(): number;
  recallTexts(column: number, count: number, found: number, added: number, dictionary: number): number;
  useRows(arena: number, rows: number): void;
  appendFixed(
    input: number,
    count: number,
    size: number,
    keyBytes: number,
    tag: number,
    head: number,
    headLength: number,
    index: number,
    used: number,
  ): void;
  placeByHash(from: number, to: number, partitions: number): void;
  placeByRange(from: number, to: number, prefixes: number, places: number, boundaries: number): void;
  sortRows(
    count: number,
    partitions: number,
    starts: number,
    space: number,
    other: number,
    histograms: number,
  ): void;
  placesOf(from: number, count: number, places: number): void;
  gather(block: number, places: number, count: number, blockBytes: number): number;
  putGathered(block: number, target: number): number;
  gatherFixed(places: number, count: number, target: number, end: number, size: number): number;
  gatherLines(places: number, count: number, target: number, end: number): number;
  gatheredEnd(): number;
  useMerge(sources: number, count: number, nodes: number, kept: number): void;
  openSource(source: number, payload: number, count: number): void;
  endSource(source: number): void;
  mergeSome(places: number, most: number): number;
  mergeWaiting(): number;
  mergeStates(
    places: number,
    count: number,
    kinds: number,
    width: number,
    target: number,
    merged: number,
  ): number;
  mergedStates(): number;
  mergeKeys(): number;
  compressLz4(from: number, end: number, target: number, table: number): number;
  decompressLz4(from: number, end: number, output: number, outputEnd: number): number;
}

/** The initial size of a kernel's memory. It is enough for a task with the default `--memory`. */
const bytesAtFirst = 384 * 1024 * 1024;
/** Memory grows by this many pages, of which the system provides only those that are used. */
const growthPages = 4096;
/**
 * The first address that is allocated. The memory below it holds the module's own variables, and lets
 * scanners safely read the bytes just before their input.
 */
const firstAddress = 32768;
const lineBytes = 64;

/**
 * A contiguous memory from which hash tables and buffers are allocated. It grows on demand, which may move it
 * and invalidate existing views.
 */
export interface GrowingMemory {
  readonly bytes: Buffer;
  /**
   * Allocates `bytes` bytes, aligned to a cache line, and returns their address. Their content is undefined.
   */
  allocate(bytes: number): number;
  /** Calls `listener` when the memory has moved, so that it can create new views. */
  onMoved(listener: () => void): void;
}

export interface KernelMark {
  readonly next: number;
  readonly listeners: number;
}

export class Kernel implements GrowingMemory {
  readonly calls: KernelCalls;
  bytes: Buffer;
  /** The peak number of allocated bytes. */
  usedBytes = 0;
  #next = firstAddress;
  #listeners: (() => void)[] = [];

  constructor() {
    // No other thread uses the memory. It is declared as shared because V8 counts all reserved pages of any other
    // as allocated, and runs a full garbage collection for each new kernel.
    this.calls = instantiate(kernelBinary, bytesAtFirst, true) as KernelCalls;
    this.bytes = Buffer.from(this.calls.memory.buffer);
  }

  allocate(bytes: number): number {
    const at = Math.ceil(this.#next / lineBytes) * lineBytes;
    const missing = at + bytes - this.bytes.length;
    this.#next = at + bytes;
    this.usedBytes = Math.max(this.usedBytes, this.#next);
    if (missing <= 0) return at;
    this.#grow(Math.ceil(missing / wasmPageBytes));
    this.bytes = Buffer.from(this.calls.memory.buffer);
    for (const listener of this.#listeners) listener();
    return at;
  }

  onMoved(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Returns a view of 32-bit words at `at`, valid until the memory moves. */
  words(at: number, count: number): Uint32Array<ArrayBuffer> {
    return new Uint32Array(this.calls.memory.buffer, at, count);
  }

  /** The position of the next allocation, for `rewind`. */
  get mark(): KernelMark {
    return { next: this.#next, listeners: this.#listeners.length };
  }

  #grow(pages: number): void {
    const { memory } = this.calls;
    try {
      memory.grow(Math.max(pages, growthPages));
    } catch (error) {
      // The large step can fail if the system does not overcommit memory, or the address space is nearly
      // full. Grow only by the needed pages then.
      if (pages >= growthPages) throw error;
      memory.grow(pages);
    }
  }

  /** Frees what was allocated since `mark` was taken, and removes the listeners that were added since. */
  rewind(mark: KernelMark): void {
    this.#next = mark.next;
    this.#listeners.length = mark.listeners;
  }

  /**
   * Prepares the kernel for its next user. It keeps its memory, so that the system need not provide it again.
   */
  reset(): void {
    this.#next = firstAddress;
    this.#listeners = [];
  }
}

/**
 * The maximum spare room that is added when the memory grows. Spare room costs nothing until it is used,
 * while each growth copies the whole memory.
 */
const roomBytesMax = 256 * 1024 * 1024;

/** A `GrowingMemory` backed by an ordinary buffer, used when kernels are unavailable. */
export class PlainMemory implements GrowingMemory {
  bytes: Buffer = Buffer.alloc(0);
  #next = 0;
  #listeners: (() => void)[] = [];

  allocate(bytes: number): number {
    const at = Math.ceil(this.#next / lineBytes) * lineBytes;
    this.#next = at + bytes;
    if (this.#next <= this.bytes.length) return at;
    const room = Math.min(2 * this.#next, roomBytesMax);
    const grown = Buffer.from(new ArrayBuffer(this.#next + room));
    copyBuffer(this.bytes, grown);
    this.bytes = grown;
    for (const listener of this.#listeners) listener();
    return at;
  }

  onMoved(listener: () => void): void {
    this.#listeners.push(listener);
  }
}

/** The pool of kernels. New memory would cost a page fault for every page. */
const kept: Kernel[] = [];
let createdKernels = 0;
/** The task that drops a kernel still refers to it, so the next task asks for another collection. */
let hasDropped = false;
/** The pool always keeps this many kernels. */
const keptMin = 2;
/**
 * It keeps more while they occupy at most this much memory. A dropped kernel costs a full garbage collection, which
 * takes longer than a small task.
 */
const poolBytesMax = 192 * 1024 * 1024;
/** Creating more kernels than this suggests that some were never returned. */
const createdMax = 8;
/** Memory never shrinks, so a kernel with more memory than this is not pooled. */
const keptBytesMax = 1024 * 1024 * 1024;
/** The next task may need its budget for other things. A task that fills more than this takes far longer than new pages do. */
const filledBytesMax = 64 * 1024 * 1024;

/**
 * Takes a kernel from the pool, or creates one. Returns `undefined` if kernels are turned off or unavailable.
 */
export function takeKernel(): Kernel | undefined {
  if (!areKernelsOn()) return undefined;
  if ((kept.length === 0 && ++createdKernels > createdMax) || hasDropped) requestCollection();
  hasDropped = false;
  return kept.pop() ?? new Kernel();
}

/**
 * Returns a kernel to the pool. It must not be used afterwards.
 *
 * @param wasFilled whether all that was allocated has been written to, and so is resident
 */
export function returnKernel(kernel: Kernel, wasFilled = false): void {
  kernel.reset();
  const hasRoom = kept.length < keptMin || fitInPool([...kept, kernel]);
  const isSmall = kernel.bytes.length <= keptBytesMax && !(wasFilled && kernel.usedBytes > filledBytesMax);
  if (hasRoom && isSmall) kept.push(kernel);
  else {
    hasDropped = true;
    requestCollection();
  }
}

/**
 * Makes V8 collect dropped kernels soon, although it does not count their memory. It starts a collection after 64 MiB of
 * new buffers, and the pages of this one are never touched.
 */
function requestCollection(): void {
  Buffer.allocUnsafeSlow(80 * 1024 * 1024);
}

/** A task allocates its whole budget, but only touched pages are resident. So the size of the process is a second upper bound. */
function fitInPool(kernels: readonly Kernel[]): boolean {
  const usedBytes = kernels.reduce((sum, kernel) => sum + kernel.usedBytes, 0);
  return usedBytes <= poolBytesMax || memoryUsage.rss() <= poolBytesMax;
}

/**
 * Returns whether kernels can be used. They cannot if WebAssembly is missing, if they are switched
 * off, or if the process has too little address space.
 */
export function areKernelsOn(): boolean {
  return typeof webAssembly() === "object" && !isSwitchedOff("kernels") && hasRoomForWasm();
}
