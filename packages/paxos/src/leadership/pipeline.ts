/**
 * Decides when to send which entries to each follower: phase 2, pipelined and batched.
 *
 * A few messages may be in flight to each follower. Meanwhile, new entries accumulate and are sent together.
 *
 * Silence does not show that entries were lost, because the follower may still be writing them. So it gets probes
 * without entries, at growing intervals. It answers them after its writes, and the entries are sent again only if that
 * answer does not acknowledge them.
 */

import type { Learner } from "../log/learner.js";
import { commandBytes } from "../log/log.js";
import type { Ballot, ReplicaId } from "../protocol/ballot.js";
import type { Entry } from "../protocol/messages.js";
import type { Settings } from "../protocol/options.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";

/** A follower gets no further entries while this many bytes of commands are unacknowledged. */
const inFlightBytesMax: number = 4 * 2 ** 20;
/** The longest pause between probes, as a multiple of the first. A follower that returns waits at most this long. */
const backoffMax = 8;

interface Follower {
  /** The follower has accepted every slot of the term up to here. */
  acked: number;
  /** The next slot to send. */
  next: number;
  /** The last slot and the size of each unacknowledged message. */
  onTheWay: { readonly last: number; readonly bytes: number }[];
  /** Whether a probe is unanswered. */
  isProbed: boolean;
  /** The number of probes since the follower last made progress. */
  probes: number;
  /** When the follower last got entries or a probe, or made progress. */
  activeAt: number;
  /** The decided index that the follower was last sent. */
  told: number;
}

export interface PipelineDependencies {
  readonly settings: Settings;
  readonly rules: Rules;
  readonly outbox: Outbox;
  readonly learner: Learner;
}

export class Pipeline {
  readonly #ballot: Ballot;
  readonly #base: number;
  readonly #with: PipelineDependencies;
  readonly #followers = new Map<ReplicaId, Follower>();
  #ownAcked: number;
  /** Every slot up to here was decided before this term, or by votes counted here. */
  #counted: number;
  #hasNews = false;

  /** `base`: the first slot of the term. */
  constructor(ballot: Ballot, base: number, dependencies: PipelineDependencies) {
    this.#ballot = ballot;
    this.#base = base;
    this.#with = dependencies;
    this.#ownAcked = base - 1;
    this.#counted = base - 1;
  }

  /** Updates the followers after a change of members. */
  setMembers(members: readonly ReplicaId[], now: number): void {
    this.#hasNews = true;
    for (const id of this.#followers.keys()) if (!members.includes(id)) this.#followers.delete(id);
    const next = Math.max(this.#base, this.#with.learner.decidedIndex + 1);
    for (const id of members) {
      if (id === this.#with.settings.id || this.#followers.has(id)) continue;
      this.#followers.set(id, {
        acked: this.#base - 1,
        next,
        onTheWay: [],
        isProbed: false,
        probes: 0,
        activeAt: now,
        told: 0,
      });
    }
  }

  /** This replica's own votes are durable up to `upTo`. */
  onOwnVotes(upTo: number): void {
    this.#ownAcked = Math.max(this.#ownAcked, upTo);
    this.#hasNews = true;
  }

  onAccepted(from: ReplicaId, upTo: number, now: number): void {
    const follower = this.#followers.get(from);
    if (!follower) return;
    if (follower.isProbed && upTo <= follower.acked) {
      follower.next = follower.acked + 1;
      follower.onTheWay = [];
    }
    follower.isProbed = false;
    if (upTo <= follower.acked) return;
    follower.probes = 0;
    follower.acked = upTo;
    this.#hasNews = true;
    follower.next = Math.max(follower.next, upTo + 1);
    follower.onTheWay = follower.onTheWay.filter(({ last }) => last > upTo);
    follower.activeAt = now;
  }

  /** Returns whether there were new votes or members since the last call. */
  takeNews(): boolean {
    const hadNews = this.#hasNews;
    this.#hasNews = false;
    return hadNews;
  }

  /** Returns the last slot that a quorum of `members` has accepted. */
  chosenIndex(members: readonly ReplicaId[], quorum: number): number {
    const { settings } = this.#with;
    const acked = members.map((id) =>
      id === settings.id ? this.#ownAcked : (this.#followers.get(id)?.acked ?? this.#base - 1),
    );
    return acked.sort((a, b) => b - a)[quorum - 1] ?? this.#base - 1;
  }

  /** Notes that every slot up to `index` has a quorum of votes. */
  onCounted(index: number): void {
    this.#counted = Math.max(this.#counted, index);
  }

  /** Sends the entries up to `last`, as far as the limits allow. */
  flush(last: number, now: number): void {
    for (const [to, follower] of this.#followers) {
      while (follower.next <= last && this.#hasRoom(follower)) this.#sendEntries(to, follower, last, now);
    }
  }

  /** Probes the followers that have not answered for a while, and tells the others the decided index. */
  tick(last: number, now: number): void {
    const { settings, outbox } = this.#with;
    const announced = this.#announced();
    for (const [to, follower] of this.#followers) {
      const waitTicks = settings.retransmitTicks * Math.min(2 ** follower.probes, backoffMax);
      if (follower.acked < last && now - follower.activeAt >= waitTicks) {
        follower.isProbed = true;
        follower.probes += 1;
        this.#send(to, follower, [], now);
      } else if (follower.told < announced) {
        follower.told = announced;
        outbox.send(to, { type: "decided", ballot: this.#ballot, decidedIndex: announced });
      }
    }
    this.flush(last, now);
  }

  #hasRoom({ onTheWay }: Follower): boolean {
    if (onTheWay.length >= this.#with.settings.pipelineMax) return false;
    return onTheWay.reduce((sum, { bytes }) => sum + bytes, 0) < inFlightBytesMax;
  }

  #announced(): number {
    const { rules, learner } = this.#with;
    return rules.announcedIndex(this.#counted, learner.decidedIndex);
  }

  #sendEntries(to: ReplicaId, follower: Follower, last: number, now: number): void {
    const { settings, learner } = this.#with;
    // Entries that were truncated here are sent as a snapshot.
    follower.next = Math.max(follower.next, learner.log.truncatedTo + 1);
    const entries = learner.log.run(follower.next, last, settings.batchMax).map(({ entry }) => entry);
    const bytes = entries.reduce((sum, entry) => sum + commandBytes(entry), 0);
    this.#send(to, follower, entries, now);
    follower.onTheWay.push({ last: follower.next - 1, bytes });
  }

  #send(to: ReplicaId, follower: Follower, entries: readonly Entry[], now: number): void {
    const { outbox } = this.#with;
    const first = follower.next;
    const decidedIndex = this.#announced();
    follower.next += entries.length;
    follower.activeAt = now;
    follower.told = decidedIndex;
    outbox.send(to, { type: "accept", ballot: this.#ballot, base: this.#base, first, entries, decidedIndex });
  }
}
