/**
 * A pipelined async step. Rows wait in an ordered queue while `Caller` makes their calls, and leave it from the front.
 *
 * The *window* limits the paid rows in the queue, which an early end would waste. It starts at twice the rows that can be in calls. It grows only while
 * a slow call at the front leaves others idle, and is then limited by bytes. Before a known end, it grows by no more than the rows that have passed.
 */
import { setImmediate } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import type { SideValues, StepOf } from "@fanfold/planner";
import { decodeValue } from "@fanfold/records";
import { ownLedger } from "./call-gate.js";
import { digestOfCode, digestOfSides, keyOfCopy, rangeOfPartition } from "./call-keys.js";
import { drainMs, errorOfCall, isAnswered } from "./call-outcomes.js";
import type { Caller, CallRow, Settled } from "./caller.js";
import type { Demand, Flow, FlowNode } from "./flow.js";
import { KeyedResults } from "./keyed-results.js";
import { asUser, openCaller } from "./open-caller.js";
import { RowQueue } from "./row-queue.js";
import { TaskJournal } from "./task-journal.js";
import { twinOutcome } from "./twin-outcome.js";
import { earlierResultOf } from "./upgrade-keys.js";
import { UsedKeys } from "./used-keys.js";

interface Row extends CallRow {
  outcome?: Settled<Row>;
  /** The earlier row with the same cache key, whose call this one shares. */
  readonly sharing?: Row | undefined;
  isCalled?: true;
}

interface PipelinedStep {
  readonly id: number;
  readonly step: StepOf<"mapAsync">;
  readonly push: (row: unknown) => void;
  readonly demand: Demand | undefined;
  readonly bytesMax: number;
  sides(): SideValues;
}

/** The estimated memory of a row in the queue, without its data. */
const rowBytes = 600;
/** A batch that is not full starts after this time, if a call is free. */
const batchWaitMs = 500;
/** Bounds the time between two looks at the event loop. */
const rowsPerTurn = 256;

export class PipelinedCalls implements FlowNode {
  readonly id: number;
  readonly hasLimit: boolean;
  dueMs: number = Number.POSITIVE_INFINITY;
  readonly #parts: PipelinedStep;
  readonly #flow: Flow;
  /** The rows that have arrived, but have no place in the queue yet. */
  readonly #arrived = new RowQueue<CallRow>();
  readonly #queue = new RowQueue<Row>();
  /** The rows whose calls have not ended, oldest first. */
  readonly #unsettled = new Set<Row>();
  readonly #counts = { taken: 0, paid: 0, passed: 0, bytes: 0 };
  /** The number of rows that can be in calls at once. */
  readonly #width: number;
  #window: number;
  #side: SideValues | undefined;
  #cache:
    | { journal: TaskJournal; results: KeyedResults; used: UsedKeys | undefined; calling: Map<string, Row> }
    | undefined;
  #caller: Caller<Row> | undefined;
  /** Set while the cache is read, the resource is opened, or the journal is behind. */
  #waiting: Promise<void> | undefined;
  #mistake: { readonly error: unknown } | undefined;
  /** Set once a row has failed for good: the earlier rows whose calls have not ended. */
  #beforeFailure: Set<Row> | undefined;
  #batchDueMs: number = Number.POSITIVE_INFINITY;
  /** Set once the step has stopped: until when it waits for its calls. */
  #drainEndsMs: number | undefined;
  readonly #closing = new AbortController();

  constructor(parts: PipelinedStep, flow: Flow) {
    const { concurrency = 1, size = 1 } = parts.step.policy;
    this.id = parts.id;
    this.hasLimit = parts.demand?.hasLimit === true;
    this.#parts = parts;
    this.#flow = flow;
    this.#width = concurrency * size;
    this.#window = 2 * this.#width;
    this.#arrived.spillTo(flow.settings.workDir);
  }

  add(key: string, bytes: Uint8Array): void {
    if (this.#drainEndsMs !== undefined) return;
    const position = this.#counts.taken++;
    this.#arrived.push({ key: this.#parts.step.policy.isWrite ? keyOfCopy(key, position) : key, bytes });
    this.#admit();
    this.#flow.wake();
  }

  isWanted(): boolean {
    return this.#parts.demand?.isWanted() ?? true;
  }

  isBlocked(): boolean {
    return this.#arrived.length > 0 || !this.#hasRoom;
  }

  get passedShare(): number {
    const { passed, taken } = this.#counts;
    return taken === 0 ? 1 : passed / taken;
  }

  get isIdle(): boolean {
    if (this.#drainEndsMs === undefined) return this.#arrived.length + this.#queue.length === 0;
    return !this.#caller?.gate.running || performance.now() >= this.#drainEndsMs;
  }

  turn(hasInput: boolean): boolean {
    const [caller, before] = [this.#caller, this.#counts.passed - this.#arrived.length];
    for (const settled of caller?.takeSettled() ?? []) this.#settle(settled);
    if (this.#drainEndsMs === undefined) this.#deliver();
    // Without a cache, nothing would keep the results that come after a limit.
    if (!this.isWanted()) this.stop(this.#cache === undefined ? 0 : drainMs);
    if (this.#drainEndsMs !== undefined) {
      this.dueMs = this.isIdle ? Number.POSITIVE_INFINITY : this.#drainEndsMs;
      return false;
    }
    if (this.#mistake ?? caller?.mistake) throw this.#mistake?.error ?? caller?.mistake;
    this.#widen();
    this.#admit();
    if (caller !== undefined) this.#startCalls(caller, hasInput || this.#arrived.length > 0);
    return this.#counts.passed - this.#arrived.length !== before;
  }

  stop(waitMs: number = drainMs): void {
    if (this.#drainEndsMs !== undefined) return;
    this.#drainEndsMs = performance.now() + waitMs;
    this.#caller?.stop();
    this.#flow.wake();
  }

  async close(isWhole: boolean): Promise<void> {
    const reason =
      this.#flow.settings.signal.reason ?? new FanfoldError("JOB_CANCELLED", "The run has ended.");
    this.#closing.abort(reason);
    this.#caller?.close(reason);
    await this.#waiting;
    this.#arrived.close();
    if (this.#cache === undefined) return;
    const { journal, results, used } = this.#cache;
    results.close();
    for (const { entry } of this.#caller?.takeSettled() ?? [])
      if (entry.note?.error === undefined) journal.append(entry);
    await (isWhole ? journal.close() : journal.close().catch(() => undefined));
    // A run that has stopped early does not show which results are unused.
    if (isWhole && this.#drainEndsMs === undefined) await used?.save(digestOfSides(this.#side!), false);
  }

  get #hasRoom(): boolean {
    const { paid, bytes } = this.#counts;
    const isOpen =
      this.#waiting === undefined && this.#beforeFailure === undefined && this.#mistake === undefined;
    return (
      isOpen && paid < this.#window && this.#unsettled.size < 2 * this.#width && bytes < this.#parts.bytesMax
    );
  }

  #admit(): void {
    while (this.#arrived.length > 0 && this.#hasRoom) {
      if (this.#side === undefined) this.#wait(this.#openCache());
      else if (!this.#enqueue(this.#arrived.peek())) this.#wait(this.#openCaller());
      else this.#arrived.shift();
    }
  }

  /** Returns false if the row needs the first call. A run whose results are all cached opens nothing. */
  #enqueue({ key, bytes }: CallRow): boolean {
    const cache = this.#cache;
    const row: Row = { key, bytes, sharing: cache?.calling.get(key) };
    const stored = row.sharing
      ? undefined
      : (cache?.results.find(key) ?? earlierResultOf(this.#parts.step, row.bytes, cache?.results));
    if (stored !== undefined) row.outcome = { row, entry: stored };
    else if (row.sharing === undefined) {
      if (this.#caller === undefined) return false;
      this.#call(row, this.#caller);
    }
    cache?.used?.add(stored?.key ?? key);
    this.#queue.push(row);
    this.#counts.bytes += sizeOf(row);
    return true;
  }

  #call(row: Row, caller: Caller<Row>): void {
    row.isCalled = true;
    this.#counts.paid += 1;
    this.#unsettled.add(row);
    this.#cache?.calling.set(row.key, row);
    caller.add(row);
    if (caller.batched === this.#parts.step.policy.size) caller.endBatch();
    if (caller.batched === 1) this.#batchDueMs = performance.now() + batchWaitMs;
  }

  #widen(): void {
    const idle = this.#width - this.#unsettled.size;
    if (idle <= 0 || this.#counts.paid < this.#window || outcomeOf(this.#queue.peek()) !== undefined) return;
    const endsEarly = this.hasLimit || this.#flow.ports.endsEarly;
    this.#window = Math.min(
      this.#window + idle,
      endsEarly ? 2 * this.#width + this.#counts.passed : Number.POSITIVE_INFINITY,
    );
  }

  #startCalls(caller: Caller<Row>, hasInput: boolean): void {
    const [nowMs, journal] = [performance.now(), this.#cache?.journal];
    const mayEndBatch = caller.batched > 0 && caller.gate.isBelow(this.#parts.step.policy.concurrency ?? 1);
    const cannotFill = !hasInput || (caller.batched === this.#counts.paid && !this.#hasRoom);
    if (mayEndBatch && (cannotFill || nowMs >= this.#batchDueMs)) caller.endBatch();
    const backlog =
      this.#waiting === undefined && nowMs >= (journal?.dueMs ?? Infinity)
        ? journal!.flush(nowMs)
        : undefined;
    if (backlog !== undefined) this.#wait(backlog);
    while (caller.startNext(performance.now()));
    this.dueMs = Math.min(
      caller.gate.tend(performance.now()),
      journal?.dueMs ?? Infinity,
      mayEndBatch && caller.batched > 0 ? this.#batchDueMs : Infinity,
    );
  }

  #settle(settled: Settled<Row>): void {
    const { row, entry } = settled;
    row.outcome = settled;
    this.#counts.bytes += entry.result.length;
    if (!isAnswered(entry) && !this.#flow.settings.skipBadRecords) {
      const all = [...this.#unsettled];
      const earlier = new Set(all.slice(0, all.indexOf(row)));
      if (earlier.size < (this.#beforeFailure?.size ?? Infinity)) this.#beforeFailure = earlier;
    }
    this.#unsettled.delete(row);
    this.#beforeFailure?.delete(row);
    // Earlier rows may still need their retries.
    if (this.#beforeFailure?.size === 0) this.#caller!.stop();
    if (this.#cache === undefined) return;
    this.#cache.calling.delete(row.key);
    if (entry.note?.error !== undefined) return;
    this.#cache.journal.append(entry);
    this.#cache.results.add([entry]);
  }

  #deliver(): void {
    const [{ step, push, demand }, flow, counts] = [this.#parts, this.#flow, this.#counts];
    for (let left = rowsPerTurn; left > 0 && this.#queue.length > 0; left -= 1) {
      const row = this.#queue.peek();
      const outcome = outcomeOf(row);
      if (outcome === undefined || !this.isWanted() || demand?.isBlocked()) return;
      this.#queue.shift();
      counts.passed += 1;
      counts.bytes -= sizeOf(row);
      if (row.isCalled) counts.paid -= 1;
      for (const [name, n] of Object.entries(row.outcome?.entry.note?.counters ?? {})) flow.count(name, n);
      const entry = row.sharing ? twinOutcome(step, outcome, row) : outcome.entry;
      if (!isAnswered(entry)) flow.skip(row.bytes, errorOfCall(entry.note!.error!, outcome.cause), step.name);
      else if (step.policy.isWrite) flow.written += 1;
      else flow.deliver(push, decodeValue(entry.result));
    }
  }

  #wait(work: Promise<void>): void {
    this.#waiting = work
      .catch((error: unknown) => {
        this.#mistake = { error };
      })
      .then(() => {
        this.#waiting = undefined;
        this.#flow.wake();
      });
  }

  async #openCache(): Promise<void> {
    const [{ step }, { ports, jobName, settings }] = [this.#parts, this.#flow];
    this.#side = await asUser("a side value", this.#parts.sides);
    if (step.policy.version === undefined || ports.journals === undefined) return;
    const [{ workDir, params }, range] = [settings, rangeOfPartition(0, 1)];
    const digests = { sides: digestOfSides(this.#side), code: digestOfCode(step, params) };
    const [journal, results] = [
      new TaskJournal({ step, range, ...digests }, ports.journals),
      new KeyedResults(workDir),
    ];
    this.#cache = {
      journal,
      results,
      used: UsedKeys.of({ step, range, workDir, jobName }, ports),
      calling: new Map(),
    };
    for await (const { entries } of journal.stored()) {
      this.#closing.signal.throwIfAborted();
      results.add(entries);
      await setImmediate();
    }
  }

  async #openCaller(): Promise<void> {
    const { settings, ports, wake } = this.#flow;
    const parts = {
      side: this.#side!,
      sides: digestOfSides(this.#side!),
      resources: ports.resources!,
      link: ownLedger(),
      wake,
    };
    this.#caller = await openCaller(this.#parts.step, parts, { ...settings, signal: this.#closing.signal });
    this.#caller.gate.keepsShare = true;
  }
}

function outcomeOf(row: Row): Settled<Row> | undefined {
  return (row.sharing ?? row).outcome;
}

function sizeOf({ bytes, outcome }: Row): number {
  return rowBytes + bytes.length + (outcome?.entry.result.length ?? 0);
}
