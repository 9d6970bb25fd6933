/**
 * Runs the stage of an async step. It reads rows in the order of their hashes, uses stored results where they
 * exist, and calls the step's function for the other rows. One loop does all the work. Finished calls,
 * replies from the rate and concurrency limiter, and timers only wake that loop.
 */

import { join } from "node:path";
import { type CallCounts, FanfoldError } from "@fanfold/job";
import { decodeValueAt, progressIntervalMs } from "@fanfold/records";
import { Alarm } from "../calls/alarm.js";
import { ownLedger } from "../calls/call-gate.js";
import { digestOfCode, digestOfSides, keyOfCopy, prefixOf } from "../calls/call-keys.js";
import { drainMs, errorOfCall, isAnswered } from "../calls/call-outcomes.js";
import type { CallPorts } from "../calls/call-ports.js";
import { type Caller, type CallRow, rowText, type Settled, sortedBatches } from "../calls/caller.js";
import type { Entry } from "../calls/journal-format.js";
import { KeyedResults } from "../calls/keyed-results.js";
import { asUser, openCaller } from "../calls/open-caller.js";
import { Resources } from "../calls/resources.js";
import { TaskJournal } from "../calls/task-journal.js";
import { twinOutcome } from "../calls/twin-outcome.js";
import { earlierKeyOf, earlierResultOf } from "../calls/upgrade-keys.js";
import { UsedKeys } from "../calls/used-keys.js";
import { GroupStream } from "../group/group-stream.js";
import type { CallChain } from "../program/program.js";
import { removeWorkFolder } from "../segment/work-area.js";
import type { Attempt, Feed } from "../task/attempt.js";
import type { ReduceAttemptOptions } from "../task/attempt-options.js";
import { skippedRowOf } from "../task/shortened-row.js";
import { PartitionFeed } from "./partition-feed.js";
import { StoredResults } from "./stored-results.js";

/** One distinct input row. Equal rows share it, and so share one call. */
interface Row extends CallRow {
  /**
   * The input positions at which this row occurs and still waits for the call's result. Each position takes
   * two array elements: the `place` and `index` arguments of `CallChain.take`.
   */
  readonly positions: number[];
  /** The waiting twins (see `twin-outcome.ts`), by their index in `positions`. */
  twins?: Map<number, CallRow>;
  outcome: Entry | undefined;
  thrown?: Error | undefined;
  cause?: unknown;
  /**
   * Whether the metrics count this row's next occurrence as `called` rather than `cached`. Only the first
   * occurrence can count as `called`.
   */
  isCalled: boolean;
}

type Position = readonly [place: number, index: number];

/** The maximum number of rows that the main loop reads before it checks for finished calls again. */
const rowsPerTurn = 256;
/** Estimated memory use in bytes: the overhead of a row that waits for its result, and one input position. */
const [rowBytes, positionBytes] = [400, 16];
/**
 * How many calls are prepared beyond those that can run, so that calls which wait for a retry do not hold up
 * the others.
 */
const spareCalls = 16;

/**
 * Says how to retry a task that a row has failed. A call that threw has had its retries. One that ended its process has
 * had only two tries, and may work later or on another machine. Hangs are slow to repeat.
 */
function retryAfter(code: string): { readonly retry?: string } {
  return code === "EXECUTOR_EXITED" ? {} : { retry: code === "TASK_STALLED" ? "once" : "never" };
}

export class CallFeed extends PartitionFeed {
  readonly #waitingBytesMax: number = this.attempt.memory.reserve("waitingCalls").bytes;
  readonly #ports: CallPorts;
  readonly #calls: CallChain;
  readonly #alarm = new Alarm();
  #input: GroupStream | undefined;
  #hasInput = true;
  #journal: TaskJournal | undefined;
  #stored: StoredResults | undefined;
  #earlier: KeyedResults | undefined;
  #caller: Caller<Row> | undefined;
  /**
   * `#row` is the row that is being read. `#first` holds the first row that needs a call, until the step's
   * `open` function has created the resource that calls use.
   */
  #row: Row | undefined;
  #first: Row | undefined;
  readonly #waiting = { rows: 0, bytes: 0 };
  readonly #counts = { read: 0, done: 0, called: 0, cached: 0 };
  #failure: FanfoldError | undefined;
  /** The key of the current group of equal rows, and how many of them have got a call of their own. */
  #group = { key: "", copies: 0 };
  #used: UsedKeys | undefined;

  constructor(attempt: Attempt, options: ReduceAttemptOptions, ports: CallPorts = {}) {
    super(attempt, options);
    this.#ports = ports;
    this.#calls = this.chain.calls!;
  }

  async run(): Promise<void> {
    const { segments, signal, workDir, params } = this.options;
    const { step, range } = this.#calls;
    this.#used = UsedKeys.of({ step, range, workDir, jobName: this.options.program.jobName }, this.#ports);
    // Return early for an empty input, because the function of a side value may fail for it.
    if (segments.every(({ start, end }) => start === end)) return await this.#used?.save("");
    const side = await asUser("a side value", () => this.#calls.sides());
    const sides = digestOfSides(side);
    const { journals, resources = new Resources(), link = ownLedger() } = this.#ports;
    const parts = { side, sides, resources, link, wake: this.#alarm.ring };
    const open = (): Promise<Caller<Row>> => openCaller(step, parts, this.options);
    signal.addEventListener("abort", this.#alarm.ring);
    try {
      this.#journal =
        journals && new TaskJournal({ step, range, sides, code: digestOfCode(step, params) }, journals);
      const { memory, pace } = this.attempt;
      const room = { workDir, memoryBytes: memory.reserve("storedResults").bytes, pace };
      this.#stored = this.#journal && (await StoredResults.open(this.#journal, room));
      this.#input = new GroupStream((await this.openSide(segments, {}, 2)).stream);
      await this.#work(open);
      this.#caller?.close(undefined);
      if (this.#ports.ifMissing === undefined) await this.#journal?.seal();
      await this.#used?.save(sides);
    } catch (thrown) {
      await this.#saveResults(signal.reason ?? new FanfoldError("JOB_CANCELLED", "The task has failed."));
      throw thrown;
    } finally {
      signal.removeEventListener("abort", this.#alarm.ring);
      this.#alarm.close();
      if (resources !== this.#ports.resources) await resources.dispose();
    }
  }

  /**
   * Estimates progress from the current row's hash, since hashes are evenly spread and are read in order.
   * Bytes read would mislead, because a small input is read at once.
   */
  override progress(): ReturnType<Feed["progress"]> {
    const { bytesIn: bytesTotal, recordsIn } = this.metrics();
    const { first, last } = this.#calls.range;
    const prefix = this.#row === undefined ? first : prefixOf(this.#row.key);
    const readShare = this.#hasInput ? (prefix - first) / (last + 1 - first) : 1;
    const bytesIn = Math.floor((bytesTotal * readShare * recordsIn) / Math.max(1, this.#counts.read));
    return { recordsIn, bytesIn, bytesTotal, ...this.#callCounts };
  }

  override metrics(): ReturnType<Feed["metrics"]> {
    return { ...super.metrics(), recordsIn: this.#counts.done, ...this.#callCounts };
  }

  override close(): void {
    super.close();
    this.#stored?.close();
    this.#earlier?.close();
    removeWorkFolder(join(this.options.workDir, "stored"));
  }

  get #callCounts(): CallCounts {
    const { called, cached } = this.#counts;
    return { called, cached, retried: this.#caller?.retried ?? 0 };
  }

  async #work(open: () => Promise<Caller<Row>>): Promise<void> {
    const { pace } = this.attempt;
    let [endsMs, reportedEnds] = [Number.POSITIVE_INFINITY, 0];
    for (;;) {
      this.options.signal.throwIfAborted();
      const caller = this.#caller;
      for (const settled of caller?.takeSettled() ?? []) this.#settle(settled);
      const hasRead = this.#failure === undefined && this.#read();
      if (this.#first !== undefined) {
        await this.#openEarlier(this.#first);
        if (this.#tookEarlier(this.#first)) {
          this.#first = undefined;
          if (pace.isDue()) await Promise.all([this.#journal?.flush(performance.now()), pace.rest()]);
          continue;
        }
        // Open the step's resource at the first row that needs a call, so that a task whose results are all
        // stored opens nothing.
        this.#caller = await open();
        this.#caller.add(this.#first);
        this.#first = undefined;
        continue;
      }
      this.#failure ??= caller?.mistake;
      const nowMs = performance.now();
      if (this.#failure !== undefined) {
        caller?.stop();
        endsMs = Math.min(endsMs, nowMs + drainMs);
        if (!caller?.gate.running || nowMs >= endsMs) throw this.#failure;
      } else if (!this.#hasInput && this.#waiting.rows === 0) return;
      const backlog = nowMs >= (this.#journal?.dueMs ?? Infinity) ? this.#journal!.flush(nowMs) : undefined;
      if (backlog !== undefined) await backlog;
      const hasStarted = caller?.startNext(performance.now()) === true;
      const dueMs = Math.min(
        caller?.gate.tend(performance.now()) ?? Infinity,
        this.#journal?.dueMs ?? Infinity,
      );
      await (hasRead || hasStarted
        ? undefined
        : this.#alarm.sleep(Math.min(dueMs, nowMs + progressIntervalMs)));
      // Report no progress while the task only waits for calls that it cannot end. If they hang, the worker
      // then replaces the process.
      const mayHang = caller?.mayHang;
      if (!pace.isDue() || (mayHang && !hasRead && !hasStarted && caller.ended === reportedEnds)) continue;
      reportedEnds = caller?.ended ?? 0;
      await pace.rest();
    }
  }

  /** Reads some rows if there is room for them, and returns whether it did. */
  #read(): boolean {
    const input = this.#input!;
    const waiting = this.#waiting;
    const { size = 1, concurrency = 1, isWrite } = this.#calls.step.policy;
    const callsMax = 2 * concurrency + spareCalls + (size === 1 ? 0 : sortedBatches);
    const [rowsMax, bytesMax] = [callsMax * size, this.#waitingBytesMax];
    let count = 0;
    for (; count < rowsPerTurn && this.#hasInput && this.#first === undefined; count++) {
      const isNew = !input.isInGroup;
      if (waiting.bytes > bytesMax || (waiting.rows >= rowsMax && (isNew || isWrite))) break;
      this.#hasInput = input.isInGroup || input.nextGroup();
      if (!this.#hasInput) {
        this.#caller?.endBatch();
        return true;
      }
      const { bytes, valueStart, valueEnd } = input.view;
      const [place, index, row] = decodeValueAt(bytes, valueStart, valueEnd) as [number, number, Uint8Array];
      if (isNew) this.#group = { key: input.keyOfGroup() as string, copies: 0 };
      if (isNew || isWrite) this.#row = this.#begin(keyOfCopy(this.#group.key, this.#group.copies++), row);
      input.advance();
      this.#counts.read += 1;
      this.#occur(this.#row!, [place, index], row);
    }
    // Run an incomplete batch if there is no memory for more rows.
    if (waiting.bytes > bytesMax && this.#caller?.batched === waiting.rows) this.#caller.endBatch();
    return count > 0;
  }

  /** Delivers one occurrence of a row's key, or lets it wait for the call. */
  #occur(row: Row, position: Position, bytes: Uint8Array): void {
    const { key, onError } = this.#calls.step.policy;
    // Twins matter only if the job goes on after a failed call.
    const needsTwins = key !== undefined && (onError ?? this.attempt.skips) !== undefined;
    const twin = needsTwins && Buffer.compare(bytes, row.bytes) !== 0 ? { key: row.key, bytes } : undefined;
    if (row.outcome !== undefined) this.#deliver(row, position, twin);
    else if (this.#ports.ifMissing === undefined) {
      if (twin !== undefined) row.twins = (row.twins ?? new Map()).set(row.positions.length, twin);
      row.positions.push(...position);
      this.#waiting.bytes += positionBytes + (twin === undefined ? 0 : rowBytes + bytes.length);
    }
  }

  #begin(key: string, bytes: Uint8Array): Row {
    if (this.#calls.step.policy.isWrite && !this.#ports.isRealRun)
      return { key, bytes, positions: [], outcome: { key, result: bytes }, isCalled: false };
    this.#used?.add(key);
    const stored = this.#stored?.find(key);
    const row: Row = { key, bytes, positions: [], outcome: stored, isCalled: stored?.isOwnJob ?? true };
    if (stored?.isOwnJob) this.#count(stored);
    if (stored !== undefined) return row;
    if (this.#ports.ifMissing === "fail") throw this.#notStored(row);
    if (this.#ports.ifMissing === undefined) {
      this.#waiting.rows += 1;
      this.#waiting.bytes += rowBytes + bytes.length;
      if (this.#caller === undefined) this.#first = row;
      else if (!this.#tookEarlier(row)) this.#caller.add(row);
    }
    return row;
  }

  /** Earlier keys are in another order and in any range, so they need an index of the whole cache. */
  async #openEarlier({ key, bytes }: Row): Promise<void> {
    if (this.#earlier || !this.#journal || (earlierKeyOf(this.#calls.step, bytes) ?? key) === key) return;
    this.#earlier = new KeyedResults(this.options.workDir);
    for await (const { entries } of this.#journal.ofAllKeys().stored()) {
      this.#earlier.add(entries.filter(({ note }) => note?.error === undefined));
      await this.attempt.pace.rest();
    }
  }

  /** Settles a waiting row with the result of its earlier key, which is thereby stored under the present key. */
  #tookEarlier(row: Row): boolean {
    const found = earlierResultOf(this.#calls.step, row.bytes, this.#earlier);
    if (found === undefined) return false;
    row.isCalled = false;
    this.#settle({ row, entry: { key: row.key, result: found.result } });
    return true;
  }

  #settle({ row, entry, thrown, cause }: Settled<Row>): void {
    const { positions, twins } = row;
    const error = entry.note?.error;
    if (error !== undefined && !isAnswered(entry) && this.attempt.skips === undefined) {
      this.#failure ??= errorOfCall({ ...error, details: retryAfter(error.code) }, cause);
      return;
    }
    this.#journal?.append(entry);
    this.#count(entry);
    row.outcome = entry;
    row.thrown = thrown;
    row.cause = cause;
    for (const { bytes } of twins?.values() ?? []) this.#waiting.bytes -= rowBytes + bytes.length;
    this.#waiting.rows -= 1;
    this.#waiting.bytes -= rowBytes + row.bytes.length + (positions.length / 2) * positionBytes;
    for (let i = 0; i < positions.length; i += 2)
      this.#deliver(row, [positions[i]!, positions[i + 1]!], twins?.get(i));
  }

  #deliver(row: Row, [place, index]: Position, twin: CallRow | undefined): void {
    if (this.#failure !== undefined) return;
    const entry = row.outcome!;
    const outcome = twin ? twinOutcome(this.#calls.step, { row, entry, thrown: row.thrown }, twin) : entry;
    const { result, note } = outcome;
    this.#counts.done += 1;
    this.#counts[row.isCalled ? "called" : "cached"] += 1;
    row.isCalled = false;
    try {
      const isWritten = this.#calls.step.policy.isWrite && this.#ports.isRealRun;
      if (note?.error !== undefined && !isAnswered(outcome))
        this.#skip(twin ?? row, errorOfCall(note.error, row.cause));
      else if (!isWritten) this.#calls.take(place, index, result);
    } catch (thrown) {
      this.#failure = FanfoldError.from(thrown);
    }
  }

  #skip(row: CallRow, error: FanfoldError): void {
    if (this.attempt.skips === undefined) throw error;
    const saved = skippedRowOf(row.bytes);
    this.attempt.skips.add({ partition: this.options.partition, ...saved }, error, this.#calls.step.name);
  }

  #count({ note }: Entry): void {
    if (note?.counters === undefined) return;
    for (const [name, n] of Object.entries(note.counters)) this.attempt.context.counters.add(name, n);
  }

  /**
   * Stores the results that a failed or stopped attempt has already received. The error that ended the
   * attempt takes precedence over errors here.
   */
  async #saveResults(reason: unknown): Promise<void> {
    for (const { entry } of this.#caller?.takeSettled() ?? [])
      if (entry.note?.error === undefined) this.#journal?.append(entry);
    this.#caller?.close(reason);
    await this.#journal?.close().catch(() => undefined);
  }

  #notStored(row: Row): FanfoldError {
    return new FanfoldError(
      "USAGE",
      `"${this.#calls.step.name}" has no stored result for the row ${rowText(row)}, and a replay of a later step does not call it. Without cache, results are removed when the job ends.`,
    );
  }
}
