/**
 * Schedules a link's outgoing messages. Small ones are sent at once, and large ones in parts, so that others
 * can pass between them.
 *
 * Messages of one lane keep their order. Lanes do not wait for each other, and take turns part by part.
 */
import { FanfoldError } from "@fanfold/job";
import { encodePart, partBytes } from "./part-frame.js";
import { SendWindow } from "./send-window.js";

/** Messages up to this size travel whole. */
export const wholeBytesMax: number = 4 * partBytes;

interface Lane {
  readonly name: string;
  /** The queued messages, in order. The first may be partly sent. */
  readonly frames: Uint8Array[];
  /** The number of the message that is being sent. */
  number: number;
  sentBytes: number;
  /** The queued bytes, plus the unacknowledged bytes of large messages. */
  pendingBytes: number;
}

interface Sent {
  readonly lane: Lane;
  readonly bytes: number;
  readonly atMs: number;
}

export interface PartSenderOptions {
  /** The receiver's limit on the total size of incomplete messages. */
  readonly bytesMax: number;
  readonly nowMs: () => number;
  readonly send: (frame: Uint8Array) => void;
}

export class PartSender {
  readonly #options: PartSenderOptions;
  readonly #window = new SendWindow();
  /** The lanes with queued or unacknowledged data, in round-robin order. */
  readonly #lanes = new Map<string, Lane>();
  /** The unacknowledged parts, oldest first. */
  readonly #onTheWay: Sent[] = [];
  #onTheWayBytes = 0;
  #waitingBytes = 0;
  #pendingBytes = 0;
  /** The total size of the messages that are being sent. */
  #startedBytes = 0;
  #takenBytes = 0;
  #lastNumber = 0;

  constructor(options: PartSenderOptions) {
    this.#options = options;
  }

  /** The total acknowledged bytes of large messages. */
  get takenBytes(): number {
    return this.#takenBytes;
  }

  /** Returns the queued bytes plus the unacknowledged bytes of large messages, for one lane or for all. */
  pendingBytes(lane?: string): number {
    return lane === undefined ? this.#pendingBytes : (this.#lanes.get(lane)?.pendingBytes ?? 0);
  }

  send(frame: Uint8Array, name: string): void {
    const lane = this.#lanes.get(name) ?? { name, frames: [], number: 0, sentBytes: 0, pendingBytes: 0 };
    if (frame.length <= wholeBytesMax && lane.frames.length === 0) {
      this.#options.send(frame);
      return;
    }
    this.#lanes.set(name, lane);
    lane.frames.push(frame);
    this.#waitingBytes += frame.length;
    this.#addPending(lane, frame.length);
    this.#fill();
  }

  /** Processes the acknowledgement of a part. @throws `MESSAGE_INVALID` if no such part was sent. */
  taken(count: number): void {
    const sent = this.#onTheWay.shift();
    if (sent === undefined || sent.bytes !== count)
      throw new FanfoldError("MESSAGE_INVALID", "Bytes were taken that had not been sent.");
    const { lane, bytes, atMs } = sent;
    this.#takenBytes += bytes;
    this.#onTheWayBytes -= bytes;
    this.#window.taken(bytes, this.#options.nowMs() - atMs, this.#waitingBytes > 0);
    this.#addPending(lane, -bytes);
    if (lane.pendingBytes === 0) this.#lanes.delete(lane.name);
    this.#fill();
  }

  /** Sends everything that is queued in a lane at once, because the link is about to close. */
  flush(name: string): void {
    const lane = this.#lanes.get(name);
    while (lane !== undefined && lane.frames.length > 0) this.#sendPart(lane);
  }

  #fill(): void {
    while (this.#onTheWayBytes === 0 || this.#onTheWayBytes + this.#window.partBytes <= this.#window.bytes) {
      const lane = this.#next();
      if (lane === undefined) return;
      // Move the lane to the end of the round-robin order.
      this.#lanes.delete(lane.name);
      this.#lanes.set(lane.name, lane);
      this.#sendPart(lane);
    }
  }

  /**
   * Returns the next lane that may send. A new message starts only if the receiver has room for it besides
   * the incomplete ones.
   */
  #next(): Lane | undefined {
    for (const lane of this.#lanes.values()) {
      const bytes = lane.frames[0]?.length;
      if (bytes === undefined) continue;
      const isStarted = lane.sentBytes > 0 || this.#startedBytes === 0;
      if (isStarted || this.#startedBytes + bytes <= this.#options.bytesMax) return lane;
    }
    return undefined;
  }

  #sendPart(lane: Lane): void {
    const frame = lane.frames[0] as Uint8Array;
    if (lane.sentBytes === 0) {
      this.#lastNumber = (this.#lastNumber + 1) % 2 ** 32;
      lane.number = this.#lastNumber;
      this.#startedBytes += frame.length;
    }
    const bytes = frame.subarray(lane.sentBytes, lane.sentBytes + this.#window.partBytes);
    lane.sentBytes += bytes.length;
    const isLast = lane.sentBytes === frame.length;
    this.#waitingBytes -= bytes.length;
    this.#onTheWayBytes += bytes.length;
    this.#onTheWay.push({ lane, bytes: bytes.length, atMs: this.#options.nowMs() });
    this.#options.send(encodePart({ type: isLast ? "lastPart" : "part", number: lane.number, bytes }));
    if (!isLast) return;
    this.#startedBytes -= frame.length;
    lane.sentBytes = 0;
    lane.frames.shift();
    this.#sendSmall(lane);
  }

  /** Sends the small messages that were queued behind a large one. */
  #sendSmall(lane: Lane): void {
    for (
      let next = lane.frames[0];
      next !== undefined && next.length <= wholeBytesMax;
      next = lane.frames[0]
    ) {
      lane.frames.shift();
      this.#waitingBytes -= next.length;
      this.#addPending(lane, -next.length);
      this.#options.send(next);
    }
  }

  #addPending(lane: Lane, bytes: number): void {
    lane.pendingBytes += bytes;
    this.#pendingBytes += bytes;
  }
}
