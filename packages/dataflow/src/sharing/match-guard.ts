/**
 * Lets the matches of a join share their objects, at a cost for each object instead of each match.
 *
 * The first matches of a task get copies. If no function modifies those, later matches get the objects themselves, whose
 * fingerprints are compared after their first and their last use. A change ends the attempt, which then starts again with copies.
 */
import { FanfoldError } from "@fanfold/job";
import { Fingerprinter } from "./fingerprint.js";
import { isObject } from "./object-parts.js";

/** A task's response to a modified shared object. With `copies`, it shares none. */
export type Sharing = "restarts" | "fails" | "copies";

export interface GuardedStep {
  readonly name: string;
  readonly isPlain?: boolean;
}

const trialMatches = 256;
/** A function may keep a row and modify it in a later call, so the last comparison waits for this many bytes of later values. */
const delayBytes = 64 * 1024;
/** Sharing ends if fingerprints cost more than this, as they do if every row refers to one large table. */
const allowance = { bytes: 64 * 1024 * 1024, bytesPerMatch: 16 * 1024 } as const;

class Watched {
  readonly values: object[] = [];
  readonly prints: number[] = [];
  bytes = 0;
}

export class MatchGuard {
  isSharing = false;
  /** Set once a change may have reached another match. */
  failure: FanfoldError | undefined;
  #isWatching: boolean;
  #trialsLeft = trialMatches;
  #credit: number = allowance.bytes;
  readonly #step: string;
  readonly #delays: boolean;
  readonly #printer: Fingerprinter;
  /** The objects of the buffered side: of a broadcast table, or of the current key. */
  #buffered = new Watched();
  /** The objects of the current streamed row, and those that wait for their last comparison. */
  #recent = new Watched();
  #older = new Watched();
  /** The objects whose first match is running. Without that comparison, an even number of `reverse()` calls would go unnoticed. */
  #unused = new Watched();

  constructor({ name, isPlain = false }: GuardedStep, sharing: Sharing) {
    this.#step = name;
    this.#printer = new Fingerprinter(isPlain);
    this.#isWatching = sharing !== "copies";
    // A producer may reuse its object after the last match, which must not fail a run that cannot restart.
    this.#delays = sharing === "restarts";
  }

  get bufferedBytes(): number {
    return this.#buffered.bytes;
  }

  /** Call it before the first match of a streamed value, and for a copy that a match gets. */
  watch(value: unknown): void {
    if (isObject(value) && this.#isWatching) this.#addTo(this.#recent, value);
  }

  /** Call it before the first match of a buffered value. */
  watchBuffered(value: unknown): void {
    if (isObject(value) && this.#isWatching) this.#addTo(this.#buffered, value);
  }

  /** Call it after each match. @throws `USER_CODE_FAILED`, as the following methods do */
  endMatch(): void {
    this.#credit += allowance.bytesPerMatch;
    if (this.#unused.bytes > 0) this.#unused = this.#checked(this.#unused);
    if (this.isSharing || !this.#isWatching || --this.#trialsLeft > 0) return;
    this.checkAll();
    this.isSharing = this.#isWatching;
  }

  /** Call it after the last match of a streamed value. */
  endRow(): void {
    if (this.#recent.bytes <= (this.#delays ? delayBytes : 0)) return;
    const due = this.#delays ? this.#older : this.#recent;
    if (this.#delays) this.#older = this.#recent;
    this.#recent = this.#checked(due);
  }

  /** Call it after the last match of the buffered values. */
  endKey(): void {
    const { values, prints, bytes } = this.#buffered;
    for (const value of values) this.#recent.values.push(value);
    for (const print of prints) this.#recent.prints.push(print);
    this.#recent.bytes += bytes;
    if (bytes > 0) this.#buffered = new Watched();
    this.endRow();
  }

  checkAll(): void {
    if (this.failure !== undefined) throw this.failure;
    for (const watched of [this.#buffered, this.#recent, this.#older]) this.#checked(watched);
  }

  #addTo(list: Watched, value: object): void {
    const print = this.#printer.of(value, Math.min(this.#credit, allowance.bytes));
    if (Number.isNaN(print)) {
      this.checkAll();
      this.isSharing = this.#isWatching = false;
      return;
    }
    const { bytes } = this.#printer;
    this.#credit -= bytes;
    for (const watched of [list, this.#unused]) {
      watched.values.push(value);
      watched.prints.push(print);
      watched.bytes += bytes;
    }
  }

  /** Compares the objects, and returns an empty list. */
  #checked({ values, prints, bytes }: Watched): Watched {
    if (this.#isWatching && values.some((value, n) => this.#printer.of(value, bytes) !== prints[n])) {
      if (this.isSharing) {
        const message = `A function has modified an object that several matches of "${this.#step}" share. Modify a copy, such as structuredClone(row).`;
        this.failure = new FanfoldError("USER_CODE_FAILED", message, { details: { function: "map" } });
      }
      this.isSharing = this.#isWatching = false;
      if (this.failure !== undefined) throw this.failure;
    }
    return new Watched();
  }
}
