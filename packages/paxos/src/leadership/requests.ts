/** Keeps the open requests of this replica. Every request gets exactly one `reply`, `readReady` or `refuse`. */
import { type Ballot, compareBallots, type ReplicaId } from "../protocol/ballot.js";
import type { Refusal, Request } from "../protocol/effects.js";
import type { Entry, Outcome, Slot } from "../protocol/messages.js";
import type { Outbox } from "../protocol/outbox.js";

interface WaitingRead {
  readonly id: string;
  readonly index: number;
  readonly ballot: Ballot;
}

export class Requests {
  readonly #outbox: Outbox;
  readonly #commands = new Map<string | Entry, Request>();
  /** Reads that wait for the entry proposed in this slot of this term. */
  readonly #reads: WaitingRead[] = [];
  /** The ids of read requests for which no log entry has been proposed yet. */
  #newReads: string[] = [];
  #change: { readonly id: string; readonly entry: Entry } | undefined;

  constructor(outbox: Outbox) {
    this.#outbox = outbox;
  }

  /** The number of requests without an answer. */
  get size(): number {
    return this.#commands.size + this.#reads.length + this.#newReads.length + (this.#change ? 1 : 0);
  }

  get hasNewReads(): boolean {
    return this.#newReads.length > 0;
  }

  /** Returns false if the same command is waiting already. */
  addCommand(request: Request, entry: Entry): boolean {
    const key = keyOf(entry);
    const isNew = !this.#commands.has(key);
    this.#commands.set(key, request);
    return isNew;
  }

  addRead(id: string): void {
    this.#newReads.push(id);
  }

  /** An entry was proposed after the new reads arrived. When it is decided in its slot, they can be answered. */
  assignReads(index: number, ballot: Ballot): void {
    for (const id of this.#newReads) this.#reads.push({ id, index, ballot });
    this.#newReads = [];
  }

  /** The leader is confirmed, so all waiting reads can be answered. */
  releaseReads(index: number): void {
    for (const id of this.#newReads) this.#outbox.emit({ type: "readReady", id, index });
    this.#newReads = [];
  }

  addChange(id: string, entry: Entry): void {
    this.#change = { id, entry };
  }

  /** The entry is decided and applied at `index`. */
  onDecided(index: number, { ballot, entry }: Slot, outcome: Outcome | undefined): void {
    if (this.#commands.size > 0 && outcome) this.#answerCommand(entry, outcome);
    this.#releaseReadsOf(index, ballot);
    if (entry.type === "members" && this.#change?.entry === entry) this.#answerChange(index, entry.members);
  }

  #answerCommand(entry: Entry, outcome: Outcome): void {
    const key = keyOf(entry);
    const request = this.#commands.get(key);
    if (!request) return;
    this.#commands.delete(key);
    this.#outbox.emit({ type: "reply", request, outcome });
  }

  #releaseReadsOf(index: number, ballot: Ballot): void {
    const first = this.#reads[0];
    if (first?.index !== index || compareBallots(first.ballot, ballot) !== 0) return;
    while (this.#reads[0]?.index === index) {
      const read = this.#reads.shift();
      if (read) this.#outbox.emit({ type: "readReady", id: read.id, index });
    }
  }

  #answerChange(index: number, members: readonly ReplicaId[]): void {
    const request: Request = { type: "changeMembership", id: this.#change?.id ?? "" };
    this.#change = undefined;
    this.#outbox.emit({ type: "reply", request, outcome: { type: "applied", index, result: members } });
  }

  /** Refuses all requests. The proposed commands may still be decided. */
  refuseAll(believedLeader: ReplicaId | undefined): void {
    const refusal: Refusal = { type: "leadershipLost", believedLeader };
    const reads = [...this.#reads.map(({ id }) => id), ...this.#newReads];
    for (const request of this.#commands.values()) this.#outbox.emit({ type: "refuse", request, refusal });
    for (const id of reads) this.#outbox.emit({ type: "refuse", request: { type: "read", id }, refusal });
    if (this.#change) {
      const request: Request = { type: "changeMembership", id: this.#change.id };
      this.#outbox.emit({ type: "refuse", request, refusal });
    }
    this.#commands.clear();
    this.#reads.length = 0;
    this.#newReads = [];
    this.#change = undefined;
  }
}

/**
 * Returns the key by which a decided entry is matched to its request: the client's own numbering if there is one, so
 * that an entry proposed by an earlier leader counts; else the entry itself.
 */
function keyOf(entry: Entry): string | Entry {
  if (entry.type === "command" && entry.session !== 0) return `command ${entry.session} ${entry.sequence}`;
  return entry.type === "open" ? `open ${entry.request}` : entry;
}
