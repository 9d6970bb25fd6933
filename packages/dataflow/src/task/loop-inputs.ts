/**
 * Keeps the splits that a loop reads in every round in the memory of a process. Their records are kept encoded, so that their
 * size is known and each round gets objects of its own. Flat records are not kept, because kernels read those as quickly.
 */
import { isLiteral, notePath, type Split } from "@fanfold/job";
import { decodeValueAt, type RecordBatch, type RecordSource, ValueEncoder } from "@fanfold/records";
import { isObject } from "../sharing/object-parts.js";

/** The share of a task's memory for all kept splits. */
const share = 1 / 3;
/** Few enough that their objects die young. */
const recordsAtOnce = 256;

interface Piece extends Pick<RecordBatch, "path" | "inputBytes"> {
  readonly bytes: Buffer;
  readonly offsets: readonly number[];
}

export class LoopInputs {
  bytes = 0;
  readonly #bytesMax: number;
  /** Nothing is evicted, since the rounds would then evict each split just before it is needed. `null` marks a split that was not kept. */
  readonly #splits = new Map<string, readonly Piece[] | null>();

  constructor(memoryBytes: number) {
    this.#bytesMax = share * memoryBytes;
  }

  /** @param scan identifies the input and the fields that are read */
  batches(
    scan: string,
    split: Split,
    read: () => ReturnType<RecordSource["batches"]>,
  ): AsyncIterable<RecordBatch> | Iterable<RecordBatch> {
    const key = JSON.stringify([scan, split.ranges]);
    const kept = this.#splits.get(key);
    if (kept) {
      notePath("loop-inputs");
      return decoded(kept);
    }
    return kept === null || this.bytes > 0.9 * this.#bytesMax ? read() : this.#keeping(key, read());
  }

  async *#keeping(key: string, batches: AsyncIterable<RecordBatch>): AsyncGenerator<RecordBatch> {
    let kept: Piece[] | null = [];
    let bytes = 0;
    for await (const batch of batches) {
      const pieces: readonly Piece[] | null = kept && piecesOf(batch);
      for (const piece of pieces ?? []) bytes += piece.bytes.length + 8 * piece.offsets.length;
      if (pieces === null || this.bytes + bytes > this.#bytesMax) kept = null;
      else kept!.push(...pieces);
      // The first round gets decoded records too, so that V8 optimizes the user's functions for those.
      yield* pieces === null || pieces.length === 0 ? [batch] : decoded(pieces);
    }
    this.#splits.set(key, kept);
    if (kept !== null) this.bytes += bytes;
  }
}

function piecesOf(batch: RecordBatch): readonly Piece[] | null {
  const { path, records, malformed = [], badFile } = batch;
  if (malformed.length > 0 || badFile !== undefined || (records.length > 0 && !records.some(isNested)))
    return null;
  const [encoder, pieces] = [new ValueEncoder(), [] as Piece[]];
  for (let first = 0; first < records.length; first += recordsAtOnce) {
    const own = records.slice(first, first + recordsAtOnce);
    try {
      encoder.encode(own);
    } catch {
      // JSON can be nested more deeply than an encoded value.
      return null;
    }
    const bytes = Buffer.from(encoder.bytes.subarray(0, encoder.length));
    pieces.push({
      path,
      bytes,
      offsets: own.map((_, n) => batch.offsetOf(first + n)),
      inputBytes: first === 0 ? batch.inputBytes : 0,
    });
  }
  return pieces;
}

function isNested(record: unknown): boolean {
  return (
    Array.isArray(record) ||
    (isObject(record) &&
      isLiteral(record) &&
      Object.values(record).some((value) => Array.isArray(value) || (isObject(value) && isLiteral(value))))
  );
}

function* decoded(pieces: readonly Piece[]): Generator<RecordBatch> {
  for (const { bytes, offsets, path, inputBytes } of pieces)
    yield {
      path,
      inputBytes,
      records: decodeValueAt(bytes, 0, bytes.length) as unknown[],
      offsetOf: (index) => offsets[index]!,
    };
}
