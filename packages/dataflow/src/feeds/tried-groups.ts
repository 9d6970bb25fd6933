/**
 * Runs the groups of a reduce attempt that may skip bad records. The effects of a bad key or row are undone.
 */
import type { FanfoldError } from "@fanfold/job";
import type { GroupStream } from "../group/group-stream.js";
import type { Guard } from "../guard.js";
import type { Pace } from "../pace.js";
import { errorOfDeath, type RowWatch } from "../row-watch.js";
import type { Skips } from "../task/skips.js";
import { isBadRecord, type Trial } from "../task/trial.js";
import { printKey, printRow } from "../user-error.js";
import { isTransient } from "./record-retries.js";

/** A cursor over groups, which advances one key at a time. */
export type Groups = Pick<GroupStream, "nextGroup" | "keyOfGroup" | "group" | "records">;

interface TriedGroupsParts {
  readonly trial: Trial;
  readonly skips: Skips;
  readonly guard: Guard;
  readonly pace: Pick<Pace, "restWhenDue">;
  readonly partition: number;
  readonly signal: AbortSignal;
  readonly groups: Groups;
  readonly watch: RowWatch | undefined;
  /** How errors name the user's code. */
  readonly subject: string;
  /** Whether the task gets another attempt if this one fails. */
  readonly hasAttemptsLeft: boolean;
  /** Adds the current key to an error. */
  readonly blame: (thrown: unknown) => FanfoldError;
}

export class TriedGroups {
  readonly #parts: TriedGroupsParts;
  /** The number of watched keys and rows so far. */
  readonly #counts = { key: 0, row: 0 };
  /** Erases the note of the current key or row. */
  #erase: (() => void) | undefined;

  constructor(parts: TriedGroupsParts) {
    this.#parts = parts;
  }

  /**
   * Calls `step` for each group, and skips the groups that are bad.
   * @throws errors that cannot be skipped, such as those that no key caused; `SKIP_LIMIT_EXCEEDED`
   */
  async all(step: () => PromiseLike<unknown> | undefined): Promise<void> {
    const { trial, guard, pace, groups } = this.#parts;
    while (groups.nextGroup()) {
      try {
        trial.begin();
        const pending = this.#admits("key") ? step() : undefined;
        if (pending !== undefined) await pending;
        this.#endNote();
        guard.check();
        trial.commit();
        guard.check();
      } catch (thrown) {
        this.#skip(thrown);
      }
      await pace.restWhenDue();
    }
  }

  /** Processes one row of a key as a record of its own. Skipping it does not affect the key's other rows. */
  row(take: () => void, row: unknown): void {
    const { trial, guard } = this.#parts;
    try {
      trial.begin();
      if (this.#admits("row", row)) take();
      this.#endNote();
      guard.check();
      trial.commit();
      guard.check();
    } catch (thrown) {
      this.#skip(thrown, row);
    }
  }

  /** Returns whether user code may get the current key or row, and notes it if so. */
  #admits(kind: "key" | "row", row?: unknown): boolean {
    const { watch, skips, partition, groups, subject } = this.#parts;
    if (watch === undefined) return true;
    this.#endNote();
    const id = `${kind} ${this.#counts[kind]++}`;
    const death = watch.guilty.get(id);
    // A key's step delivers its rows, so it must run if a row is being tested.
    if (watch.only?.startsWith(kind) && watch.only !== id) return false;
    const key = groups.keyOfGroup();
    if (death === undefined) {
      this.#erase = watch.begin({ ids: [id], place: { function: "reduce", key: printKey(key) } });
      return true;
    }
    const where = `at ${kind} ${kind === "key" ? printKey(key) : printRow(row)}`;
    skips.add({ partition, key }, errorOfDeath(subject, death, where));
    return false;
  }

  #endNote(): void {
    this.#erase?.();
    this.#erase = undefined;
  }

  #skip(thrown: unknown, row?: unknown): void {
    this.#endNote();
    const { trial, skips, partition, signal, groups, blame } = this.#parts;
    const error = blame(thrown);
    if (!trial.canRollBack || signal.aborted || !isBadRecord(error)) throw error;
    // After a transient error, fail the attempt so that the whole task is retried. The key alone cannot be
    // retried, because its values can be read only once.
    if (this.#parts.hasAttemptsLeft && isTransient(error)) throw error;
    trial.rollback();
    skips.add({ partition, key: groups.keyOfGroup(), row }, error);
  }
}
