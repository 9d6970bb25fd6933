/**
 * The base class of the feeds that read shuffles. It merges each shuffle's segments, loops over the keys, and
 * adds the current key to errors.
 */

import { join } from "node:path";
import type { FanfoldError } from "@fanfold/job";
import type { PendingRows, ReduceChain } from "../program/program.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import { addWorkFolder } from "../segment/work-area.js";
import type { Shuffle } from "../shuffle-spec.js";
import type { Attempt, Feed } from "../task/attempt.js";
import type { ReduceAttemptOptions } from "../task/attempt-options.js";
import { ShuffledSide } from "./shuffled-side.js";
import { type Groups, TriedGroups } from "./tried-groups.js";

/** How many groups are reduced between two checks of the clock; a power of two. */
export const clockInterval = 64;

/** From this attempt number on, a failing key is skipped even if its error is transient. */
const skippingAttempt = 3;

type Input = Pick<ShuffledSide, "bytesRead" | "keys" | "spills" | "spilledBytes" | "close">;

export abstract class PartitionFeed implements Feed {
  protected readonly attempt: Attempt;
  protected readonly options: ReduceAttemptOptions;
  protected readonly chain: ReduceChain;
  /** The open inputs, such as the merged segments of one shuffle. */
  protected readonly sides: Input[] = [];
  protected groups: Groups | undefined;
  /** Set if bad records are skipped. */
  protected tried: TriedGroups | undefined;
  /** Set if rows are buffered as columns before they are passed on. */
  protected waiting: PendingRows | undefined;
  #rowsAtOnce = 1;

  constructor(attempt: Attempt, options: ReduceAttemptOptions) {
    this.attempt = attempt;
    this.options = options;
    this.chain = options.program.open(attempt);
  }

  abstract run(): Promise<void>;

  end(): boolean {
    return this.chain.end?.() ?? false;
  }

  progress(): ReturnType<Feed["progress"]> {
    const { recordsIn, bytesIn } = this.metrics();
    const passed = Math.max(0, recordsIn - (this.waiting?.length ?? 0));
    return { recordsIn: passed, bytesIn: this.#sum(({ bytesRead }) => bytesRead), bytesTotal: bytesIn };
  }

  metrics(): ReturnType<Feed["metrics"]> {
    const { segments, others = [] } = this.options;
    return {
      recordsIn: this.groups?.records ?? 0,
      bytesIn: [...segments, ...others].reduce((total, slice) => total + slice.end - slice.start, 0),
      pairsEmitted: 0,
      groups: this.groups?.group ?? this.sides[0]?.keys ?? 0,
      spills: this.#sum(({ spills }) => spills),
      spilledBytes: this.#sum(({ spilledBytes }) => spilledBytes),
    };
  }

  close(): void {
    for (const side of this.sides) side.close();
  }

  /**
   * Opens the merged segments of one shuffle.
   * @param count how many sides share the memory for merges
   */
  protected async openSide(
    segments: readonly SegmentSlice[],
    shuffle: Shuffle,
    count: number,
  ): Promise<ShuffledSide> {
    const { partition, workDir } = this.options;
    const dir = count === 1 ? workDir : join(workDir, `side-${this.sides.length}`);
    if (dir !== workDir) addWorkFolder(dir);
    const reserved = this.attempt.memory.reserve("merge", 1 / count);
    const side = await ShuffledSide.open(segments, {
      shuffle,
      partition,
      memoryBytes: reserved.bytes,
      workDir: dir,
      pace: this.attempt.pace,
    });
    reserved.resize(Math.min(reserved.bytes, side.heldBytes));
    this.sides.push(side);
    return side;
  }

  /**
   * Sets the stream of groups that is being read. Errors take their key from it, and metrics their counts.
   */
  protected use(groups: Groups): void {
    const { trial, skips, guard, pace } = this.attempt;
    const { partition, signal, attempt, maxAttempts = skippingAttempt } = this.options;
    this.groups = groups;
    if (trial === undefined || skips === undefined) return;
    this.tried = new TriedGroups({
      trial,
      skips,
      guard,
      pace,
      partition,
      signal,
      groups,
      watch: this.options.rowWatch,
      subject: this.options.program.subject ?? "reduce",
      hasAttemptsLeft: attempt < Math.min(maxAttempts, skippingAttempt),
      blame: (thrown) => this.blame(thrown),
    });
    this.attempt.tried = this.tried;
  }

  /** Calls `step` for each group. */
  protected async eachGroup(groups: Groups, step: () => PromiseLike<unknown> | undefined): Promise<void> {
    if (this.tried !== undefined) return await this.tried.all(step);
    const [{ pace }, { waiting }] = [this.attempt, this];
    let clockMask = clockInterval - 1;
    for (let count = 0; groups.nextGroup(); count++) {
      const pending = this.inGroup(step);
      if (pending !== undefined) await this.#settle(pending);
      if (waiting?.isFull === true && !(await this.deliver(waiting))) return;
      if ((count & clockMask) !== 0 && pending === undefined) continue;
      clockMask = pace.isOverdue() ? 0 : clockInterval - 1;
      await pace.restWhenDue();
      if (this.chain.isDone?.() === true) return;
    }
    if (waiting !== undefined) await this.deliver(waiting);
  }

  /**
   * Passes on all buffered rows, and yields to the event loop between chunks. Returns false if the following
   * steps need no more rows.
   */
  protected async deliver(waiting: PendingRows): Promise<boolean> {
    const { pace } = this.attempt;
    for (let isEmpty = false; !isEmpty;) {
      isEmpty = this.inGroup(() => waiting.deliver(this.#rowsAtOnce));
      this.#rowsAtOnce = pace.rowsAfter(this.#rowsAtOnce);
      await pace.restWhenDue();
      if (this.chain.isDone?.() === true) return false;
    }
    return true;
  }

  /** Wraps an error of user code with the key or row that the code was processing. */
  protected blame(thrown: unknown): FanfoldError {
    const place = this.waiting?.failed ?? { key: this.groups!.keyOfGroup() };
    return this.attempt.blame(thrown, { function: "reduce", ...place });
  }

  /** Runs user code for the current key, and wraps its errors with that key. */
  protected inGroup<T>(step: () => T): T {
    const { guard } = this.attempt;
    try {
      const pending = step();
      if (guard.hasFailed) throw guard.failure;
      return pending;
    } catch (thrown) {
      throw this.blame(thrown);
    }
  }

  async #settle(pending: PromiseLike<unknown>): Promise<void> {
    try {
      await pending;
      this.attempt.guard.check();
    } catch (thrown) {
      throw this.blame(thrown);
    }
  }

  #sum(of: (side: Input) => number): number {
    return this.sides.reduce((total, side) => total + of(side), 0);
  }
}
