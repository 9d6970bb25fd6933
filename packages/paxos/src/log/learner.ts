/**
 * Decides when an entry is known to be chosen, and applies the chosen ones in order.
 *
 * A replica can learn that an entry is chosen in three ways. The leader counts a quorum of votes. A follower
 * hears the leader's decided index, and has accepted the slot in that leader's ballot. Or a peer sends
 * decided slots, or a snapshot of them.
 */

import type { Ballot } from "../protocol/ballot.js";
import type { DurableState } from "../protocol/durable.js";
import type { LogSnapshot, Outcome, Slot } from "../protocol/messages.js";
import type { Settings } from "../protocol/options.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";
import type { Applier } from "./applier.js";
import { bytesOf, commandBytes, Log } from "./log.js";

export interface LearnerDependencies {
  readonly settings: Settings;
  readonly rules: Rules;
  readonly outbox: Outbox;
  readonly applier: Applier;
  /** Called after each entry that was applied, in order. */
  readonly onDecided: (index: number, slot: Slot, outcome: Outcome | undefined) => void;
}

/** The expansion factor of Ongaro's thesis, section 5.1.2: snapshots then take at most a third of what is written. */
const logPerSnapshot = 2;

export class Learner {
  readonly #with: LearnerDependencies;
  readonly log: Log;
  #decidedIndex = 0;
  #snapshot: LogSnapshot | undefined;
  /** The size of the commands that were applied since the snapshot. */
  #appliedBytes = 0;

  constructor(stored: DurableState, dependencies: LearnerDependencies) {
    this.#with = dependencies;
    this.#snapshot = stored.snapshot;
    this.log = new Log(stored.slots, stored.snapshot?.index ?? 0);
    if (stored.snapshot) {
      dependencies.applier.restore(stored.snapshot);
      this.#decidedIndex = stored.snapshot.index;
    }
  }

  /** Every slot up to this one is known to be chosen, and applied. */
  get decidedIndex(): number {
    return this.#decidedIndex;
  }

  /** The latest snapshot that was taken or installed. It may not be durable yet. */
  get snapshot(): LogSnapshot | undefined {
    return this.#snapshot;
  }

  /**
   * Applies the slots up to `index`, which must all be chosen as stored. Returns the first missing index, if
   * any.
   */
  decideUpTo(index: number): number | undefined {
    while (this.#decidedIndex < index) {
      const next = this.#decidedIndex + 1;
      const slot = this.log.get(next);
      if (slot === undefined) return next;
      this.#decidedIndex = next;
      const outcome = this.#with.applier.apply(next, slot.entry);
      const { ballot, entry } = slot;
      this.#with.outbox.emit({ type: "decide", index: next, ballot, entry, outcome });
      this.#with.onDecided(next, slot, outcome);
      this.#appliedBytes += commandBytes(entry);
      this.#snapshotIfDue();
    }
    return undefined;
  }

  /**
   * Applies the slots up to the leader's decided `index`, as far as they were accepted here in its `ballot`.
   */
  decideAsLed(ballot: Ballot, index: number): void {
    let last = this.#decidedIndex;
    while (last < index) {
      const slot = this.log.get(last + 1);
      if (slot === undefined || !this.#with.rules.isDecidedSlot(slot.ballot, ballot)) break;
      last += 1;
    }
    this.decideUpTo(last);
  }

  /** Takes over decided slots from a peer. */
  learn(first: number, slots: readonly Slot[]): void {
    const known = this.#decidedIndex;
    if (first > known + 1 || first + slots.length - 1 <= known) return;
    const fresh = slots.slice(known + 1 - first);
    fresh.forEach((slot, i) => {
      this.log.set(known + 1 + i, slot);
    });
    this.#with.outbox.record({ type: "learned", first: known + 1, slots: fresh });
    this.decideUpTo(known + fresh.length);
  }

  /** Takes over a snapshot from a peer, if it is ahead of what is known here. */
  install(snapshot: LogSnapshot): boolean {
    if (snapshot.index <= this.#decidedIndex) return false;
    const { outbox, applier } = this.#with;
    applier.restore(snapshot);
    this.#decidedIndex = snapshot.index;
    this.#snapshot = snapshot;
    this.#appliedBytes = 0;
    this.log.truncate(snapshot.index);
    outbox.record({ type: "snapshot", snapshot });
    outbox.emit({ type: "installSnapshot", snapshot });
    outbox.whenDurable(() => outbox.emit({ type: "truncate", upTo: snapshot.index }));
    return true;
  }

  #snapshotIfDue(): void {
    const { settings, outbox, applier, rules } = this.#with;
    const bytesMax = Math.max(settings.snapshotBytes, logPerSnapshot * bytesOf(this.#snapshot?.state));
    const entries = this.#decidedIndex - (this.#snapshot?.index ?? 0);
    if (entries < settings.snapshotEvery && this.#appliedBytes < bytesMax) return;
    const snapshot = applier.snapshot();
    this.#snapshot = snapshot;
    this.#appliedBytes = 0;
    const truncate = (): void => {
      const upTo = Math.min(snapshot.index, this.#decidedIndex - settings.entriesKept);
      if (upTo <= this.log.truncatedTo) return;
      this.log.truncate(upTo);
      outbox.emit({ type: "truncate", upTo });
    };
    if (!rules.truncationWaitsForDisk()) truncate();
    outbox.record({ type: "snapshot", snapshot });
    outbox.whenDurable(truncate);
  }
}
