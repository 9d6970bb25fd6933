/**
 * Holds back each message until the records that it depends on are durable.
 *
 * Records accumulate while a write is in progress, and share the next one (group commit), so one fsync serves
 * many proposals. Actions that depend on a record are queued under its sequence number.
 */
import type { ReplicaId } from "./ballot.js";
import type { DurableRecord } from "./durable.js";
import type { Effect } from "./effects.js";
import type { DiskMark, Message } from "./messages.js";
import type { Rules } from "./rules.js";

interface Waiting {
  readonly after: number;
  readonly run: () => void;
  readonly key: string | undefined;
}

export class Outbox {
  readonly #rules: Rules;
  #effects: Effect[] = [];
  #staged: DurableRecord[] = [];
  #recorded = 0;
  #durable = 0;
  #writing = 0;
  #waiting: Waiting[] = [];
  readonly #boot: number;
  /** The number of writes that were on the disk at boot, that were started, and that are durable. */
  readonly #found: number;
  #written: number;
  #durableWrites: number;

  /** `boot` is the id of this boot, and `found` the number of writes on the disk. */
  constructor(rules: Rules, boot: number, found: number) {
    this.#rules = rules;
    this.#boot = boot;
    this.#found = found;
    this.#written = found;
    this.#durableWrites = found;
  }

  /** Whether the next write has anything in it. */
  get hasStaged(): boolean {
    return this.#staged.length > 0;
  }

  emit(effect: Effect): void {
    this.#effects.push(effect);
  }

  /** Adds a record to the next write. */
  record(record: DurableRecord): void {
    this.#staged.push(record);
    this.#recorded += 1;
  }

  /** Sends without waiting: for messages that promise nothing. */
  send(to: ReplicaId, message: Message): void {
    this.emit({
      type: "send",
      to,
      message: isMarked(message) ? { ...message, disk: this.#mark() } : message,
    });
  }

  /**
   * Sends once everything recorded so far is durable. The message is dropped if one with the same `key` still waits, so
   * that the answers to a repeated question do not pile up behind a slow disk.
   */
  sendDurably(to: ReplicaId, message: Message, key?: string): void {
    if (key !== undefined && this.#waiting.some((waiting) => waiting.key === key)) return;
    if (this.#rules.waitsForDisk(message)) this.whenDurable(() => this.send(to, message), key);
    else this.send(to, message);
  }

  /** Runs `action` once everything recorded so far is durable; at once if it is already. */
  whenDurable(action: () => void, key?: string): void {
    if (this.#durable >= this.#recorded) action();
    else this.#waiting.push({ after: this.#recorded, run: action, key });
  }

  /**
   * Processes the storage's acknowledgement. Unknown numbers are ignored, because they are from before a
   * restart.
   */
  persisted(upTo: number): void {
    if (upTo > this.#writing || upTo <= this.#durable) return;
    this.#durable = upTo;
    this.#durableWrites = this.#written;
    const ready = this.#waiting.filter(({ after }) => after <= upTo);
    this.#waiting = this.#waiting.filter(({ after }) => after > upTo);
    for (const { run } of ready) run();
  }

  /** Returns the effects since the last call, and starts the next write if none is in progress. */
  drain(): Effect[] {
    if (this.#staged.length > 0 && this.#writing === this.#durable) {
      this.#writing = this.#recorded;
      this.#written += 1;
      const records: DurableRecord[] = [...this.#staged, { type: "mark", writes: this.#written }];
      this.emit({ type: "persist", upTo: this.#writing, records });
      this.#staged = [];
    }
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Reports only durable writes. After a crash, a peer would mistake a missing one for a rollback. */
  #mark(): DiskMark {
    const durable = this.#rules.toldWrites(this.#durableWrites, this.#written);
    return { boot: this.#boot, found: this.#found, durable };
  }
}

/** Whether a message depends on its sender's disk, and so carries a `DiskMark`. */
function isMarked(message: Message): message is Extract<Message, { readonly disk?: DiskMark }> {
  switch (message.type) {
    case "heartbeat":
    case "heartbeatReply":
    case "prepare":
    case "promise":
    case "accept":
    case "accepted":
      return true;
    default:
      return false;
  }
}
