/**
 * Calls a map function with each record of a batch.
 *
 * The synchronous path is a plain loop; it only awaits if `map` returns a promise. It checks the clock every
 * few records, so that a slow `map` cannot block the executor's messages.
 */
import { copyOf, type FanfoldError, type MapContext, notePath, recordPlace } from "@fanfold/job";
import type { RecordBatch, RecordPosition } from "@fanfold/records";
import { type ColumnBatch, type Numbers, type RowReader, rowReader, touchTexts } from "@fanfold/records";
import type { Guard } from "../guard.js";
import { isThenable, type Pace } from "../pace.js";
import type { EmitFunction } from "../program/emitter.js";
import type { ColumnLoop, MapChain } from "../program/program.js";
import { errorOfDeath, type RowWatch } from "../row-watch.js";
import type { Collector } from "../shuffle/collector.js";
import type { ReturnedValues } from "../task/returned-values.js";
import type { SkipPlace, Skips } from "../task/skips.js";
import { isBadRecord, type Trial } from "../task/trial.js";
import type { UserPlace } from "../user-error.js";
import { RecordRetries } from "./record-retries.js";

/** How many records are mapped between two checks of the clock; a power of two. */
const clockInterval = 64;

export interface MapperParts {
  readonly chain: MapChain;
  readonly context: MapContext<unknown>;
  readonly position: RecordPosition;
  readonly guard: Guard;
  readonly returned: ReturnedValues;
  readonly blame: (thrown: unknown, place: UserPlace) => FanfoldError;
  /** Set for a job that skips bad records. */
  readonly trial: Trial | undefined;
  readonly skips: Skips | undefined;
  /** Whether a record with a transient error is tried again before it is skipped. */
  readonly mayRetry: boolean;
  readonly watch: RowWatch | undefined;
  /** How errors name the user's code. */
  readonly subject: string;
  /**
   * If the reader gives each distinct string a number, the mapper passes each record's number to this
   * collector, which saves a hash look-up.
   */
  readonly collector: Collector | undefined;
}

/** Calls the user's functions of a map task, and adds the record's position to their errors. */
export class Mapper {
  /** The number of records in the finished batches. */
  #recordsDone = 0;
  #bytesDone = 0;
  readonly #parts: MapperParts;
  readonly #emit: EmitFunction;
  readonly #pace: Pace;
  readonly #retries = new RecordRetries();
  /** The index of the next record to map in the current batch. */
  #next = 0;
  /** The number of records in the batch. */
  #count = 0;
  /**
   * The number of records between two checks of the clock, minus one. It is 0 while records are slow to map.
   */
  #clockMask = clockInterval - 1;
  /** The number of rows between two checks of the clock, for records that arrive as columns. */
  #rowsAtOnce = 1;

  constructor(parts: MapperParts, emit: EmitFunction, pace: Pace) {
    this.#parts = parts;
    this.#emit = emit;
    this.#pace = pace;
  }

  /** Maps the records of `batch`; with `stride`, only every `stride`-th. */
  async mapBatch(batch: RecordBatch, stride = 1): Promise<void> {
    const { chain, position, guard, collector, trial } = this.#parts;
    position.batch = batch;
    const { columns } = batch;
    const loop = columns && stride === 1 ? chain.loopFor?.(columns) : undefined;
    if (loop !== undefined) notePath("column-loops");
    const numbered = collector === undefined ? undefined : batch.numbered;
    const count = columns?.count ?? numbered?.numbers.length ?? batch.records.length;
    this.#next = 0;
    this.#count = count;
    for (const error of batch.malformed ?? []) this.#skip(placeOf(batch, error), error);
    if (trial !== undefined) await this.#tryAll(batch, stride, trial, loop);
    let read: RowReader | undefined;
    while (this.#next < count) {
      if (loop === undefined && numbered === undefined) read ??= readerOf(batch);
      try {
        const pending =
          loop !== undefined
            ? this.#mapColumns(loop, columns!)
            : numbered === undefined
              ? this.#mapSome(read!, stride)
              : this.#mapNumbered(numbered, collector!);
        if (pending !== undefined) this.#look(await pending, true);
        guard.check();
      } catch (thrown) {
        const offset = batch.offsetOf(position.index);
        throw this.#parts.blame(thrown, { function: "map", path: batch.path, offset });
      }
      await this.#pace.restWhenDue();
    }
    this.#next = 0;
    position.batch = undefined;
    this.#recordsDone += count;
    this.#bytesDone += batch.inputBytes;
  }

  /** Maps a batch of one record, for a `map` that returns nothing and a job that skips nothing. */
  mapSingle(batch: RecordBatch): void {
    const { chain, context, position, guard } = this.#parts;
    position.batch = batch;
    position.index = 0;
    try {
      chain.map(batch.records[0], this.#emit as never, context);
      guard.check();
    } catch (thrown) {
      throw this.#parts.blame(thrown, { function: "map", path: batch.path, offset: batch.offsetOf(0) });
    }
    position.batch = undefined;
    this.pass(1, batch.inputBytes);
  }

  /** Maps the records of a batch, and skips those that are bad. */
  async #tryAll(
    batch: RecordBatch,
    stride: number,
    trial: Trial,
    loop: ColumnLoop | undefined,
  ): Promise<void> {
    const { chain, context, position, guard, watch } = this.#parts;
    const count = this.#count;
    let unchanged: unknown;
    for (let i = 0; i < count; i += stride) {
      position.index = i;
      const erase = watch && this.#watched(watch, batch, i);
      if (watch !== undefined && erase === undefined) {
        this.#next = Math.min(i + stride, count);
        continue;
      }
      // Retry with a copy, because the failed call may have modified the record.
      const record = loop === undefined && this.#retries.count === 0 ? batch.records[i] : unchanged;
      if (this.#parts.mayRetry) unchanged = copyOf(record);
      try {
        trial.begin();
        try {
          const returned: unknown = loop
            ? loop(batch.columns!, i, i + 1, position)
            : chain.map.call(chain.receiver, record, this.#emit as never, context);
          if (isThenable(returned)) this.#look(await returned, true);
          else this.#look(returned, false);
        } finally {
          erase?.();
        }
        guard.check();
        trial.commit();
        guard.check();
        this.#retries.succeeded();
      } catch (thrown) {
        const place = { path: batch.path, offset: batch.offsetOf(position.index) };
        const error = this.#parts.blame(thrown, { function: "map", ...place });
        // Do not skip the record if its effects cannot be undone, or if the attempt was aborted, which may be
        // what caused the error.
        if (!trial.canRollBack || context.signal.aborted) throw error;
        trial.rollback();
        if (this.#parts.mayRetry && (await this.#retries.wait(error, context.signal))) {
          i -= stride;
          continue;
        }
        this.#skip({ ...place, row: loop ? readerOf(batch)(i) : record }, error);
      }
      this.#next = Math.min(i + stride, count);
      if (this.#pace.isDue()) await this.#pace.rest();
    }
    try {
      // The last row ends the batch only if it succeeds.
      loop?.(batch.columns!, count, count, position);
    } catch (thrown) {
      throw this.#parts.blame(thrown, {
        function: "map",
        path: batch.path,
        offset: batch.offsetOf(position.index),
      });
    }
  }

  /** Notes a record, and returns the function that erases the note; `undefined` if the record must not be mapped. */
  #watched(watch: RowWatch, batch: RecordBatch, index: number): (() => void) | undefined {
    const id = `record ${this.#recordsDone + index}`;
    if (watch.only !== undefined && watch.only !== id) return undefined;
    const place = { path: batch.path, offset: batch.offsetOf(index) };
    const death = watch.guilty.get(id);
    if (death === undefined) return watch.begin({ ids: [id], place: { function: "map", ...place } });
    const { skips, subject } = this.#parts;
    skips!.add(place, errorOfDeath(subject, death, `at record ${recordPlace(place.path, place.offset)}`));
    return undefined;
  }

  /** Checks whether `map` has mistakenly returned a result for the current record instead of emitting it. */
  #look(returned: unknown, wasPromised: boolean): void {
    const { returned: values, position } = this.#parts;
    if (returned !== undefined) values.look(returned, this.#recordsDone + position.index, wasPromised);
  }

  /**
   * Skips a bad record.
   * @throws `error` if the record did not cause it, or if the job does not skip bad records
   */
  #skip(place: SkipPlace, error: FanfoldError): void {
    const { skips } = this.#parts;
    if (skips === undefined || !isBadRecord(error)) throw error;
    skips.add(place, error);
  }

  /** Counts records that a kernel mapped. */
  pass(records: number, bytes: number): void {
    this.#recordsDone += records;
    this.#bytesDone += bytes;
  }

  /** The number of records read so far, including the current batch. */
  get recordsIn(): number {
    return this.#recordsDone + this.#next;
  }

  /** The number of bytes read so far. The current batch counts by its fraction of mapped records. */
  get bytesIn(): number {
    const batch = this.#parts.position.batch;
    if (batch === undefined || this.#count === 0) return this.#bytesDone;
    return this.#bytesDone + Math.floor((batch.inputBytes * this.#next) / this.#count);
  }

  /**
   * Works like `#mapSome`, for a reader that gives each distinct string a number. It tells the collector each
   * record's number, so that a record emitted as its own key needs no hash look-up.
   */
  #mapNumbered(numbered: Numbers, collector: Collector): PromiseLike<unknown> | undefined {
    const { chain, context, position, guard } = this.#parts;
    const map = chain.map;
    const emit = this.#emit;
    const { numbers, texts } = numbered;
    notePath("numbered-words");
    collector.expectTexts(numbered, position);
    for (let i = this.#next; i < numbers.length; i++) {
      if ((i & (clockInterval - 1)) === 0) {
        touchTexts(numbered, i, Math.min(i + clockInterval, numbers.length));
      }
      const number = numbers[i]!;
      const record = texts[number];
      position.index = i;
      collector.expectRecord(number);
      const returned: unknown = map(record, emit as never, context);
      this.#next = i + 1;
      if (returned !== undefined) {
        if (isThenable(returned)) return returned;
        this.#look(returned, false);
      }
      if (guard.hasFailed) break;
      if ((i & (clockInterval - 1)) === 0 && this.#pace.isDue()) break;
    }
    collector.expectRecord();
    return undefined;
  }

  /** Maps rows until the batch ends or it is time to yield to the event loop. */
  #mapColumns(loop: ColumnLoop, batch: ColumnBatch): undefined {
    const { count } = batch;
    const { position, guard } = this.#parts;
    while (this.#next < count && !guard.hasFailed) {
      const end = Math.min(count, this.#next + this.#rowsAtOnce);
      loop(batch, this.#next, end, position);
      this.#next = end;
      this.#rowsAtOnce = this.#pace.rowsAfter(this.#rowsAtOnce);
      if (this.#pace.isDue()) break;
    }
  }

  /** Maps records until `map` returns a promise, the batch ends, or it is time to yield to the event loop. */
  #mapSome(read: RowReader, stride: number): PromiseLike<unknown> | undefined {
    const { chain, context, position, guard } = this.#parts;
    const map = chain.map;
    const emit = this.#emit;
    const count = this.#count;
    if (this.#pace.isRowByRow) this.#clockMask = 0;
    for (let i = this.#next; i < count; i += stride) {
      position.index = i;
      const returned: unknown = map(read(i), emit as never, context);
      this.#next = Math.min(i + stride, count);
      if (returned !== undefined) {
        if (isThenable(returned)) return returned;
        this.#look(returned, false);
      }
      if (guard.hasFailed) return undefined;
      if ((i & this.#clockMask) === 0 && this.#pace.isDue()) {
        this.#clockMask = this.#pace.isOverdue() ? 0 : clockInterval - 1;
        return undefined;
      }
    }
    return undefined;
  }
}

function readerOf(batch: RecordBatch): RowReader {
  if (batch.columns !== undefined) return rowReader(batch.columns);
  const { records } = batch;
  return (index) => records[index];
}

/** Returns the position of a record that a reader's error is about. */
function placeOf(
  batch: RecordBatch,
  error: FanfoldError,
): { readonly path: string; readonly offset: number } {
  return { path: batch.path, offset: Number(error.details["offset"] ?? 0) };
}
