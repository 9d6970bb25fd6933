/**
 * The frames of large messages: parts, which can be interleaved with other messages, and an acknowledgement for
 * each part. They start with a byte that msgpack never uses, so they cannot be confused with ordinary frames.
 *
 * A frame has a marker byte, a kind byte, a big-endian 32-bit number, and then the part's bytes.
 */
import { FanfoldError } from "@fanfold/job";

const mark = 0xc1;
const headBytes = 6;
const kinds = ["part", "lastPart", "taken"] as const;

/**
 * The minimum size of every part but the last; fast networks use larger parts. It takes an eighth of a second
 * at 1 Mbit/s.
 */
export const partBytes: number = 16 * 1024;

export type PartFrame =
  /** `number` identifies the message within this link and direction. */
  | { readonly type: "part" | "lastPart"; readonly number: number; readonly bytes: Uint8Array }
  /** Acknowledges one part of `count` bytes. */
  | { readonly type: "taken"; readonly count: number };

export function isPartFrame(frame: Uint8Array): boolean {
  return frame[0] === mark;
}

/**
 * Whether a frame is an acknowledgement, or a part other than the last. These need no rate limit, because
 * parts have a minimum size, and an unexpected acknowledgement closes the link.
 */
export function isProgress(frame: Uint8Array): boolean {
  return isPartFrame(frame) && kinds[frame[1] ?? kinds.length] !== "lastPart";
}

export function encodePart(frame: PartFrame): Uint8Array {
  const bytes = frame.type === "taken" ? undefined : frame.bytes;
  const encoded = Buffer.allocUnsafe(headBytes + (bytes?.length ?? 0));
  encoded[0] = mark;
  encoded[1] = kinds.indexOf(frame.type);
  encoded.writeUInt32BE(frame.type === "taken" ? frame.count : frame.number, 2);
  if (bytes !== undefined) encoded.set(bytes, headBytes);
  return encoded;
}

/** @throws `MESSAGE_INVALID` */
export function decodePart(frame: Buffer): PartFrame {
  const type = kinds[frame[1] ?? kinds.length];
  if (type === undefined || frame.length < headBytes) throw invalid("A part of a message is malformed.");
  const number = frame.readUInt32BE(2);
  return type === "taken" ? { type, count: number } : { type, number, bytes: frame.subarray(headBytes) };
}

/** Reassembles messages from their parts. */
export class PartAssembler {
  readonly #bytesMax: number;
  readonly #messages = new Map<number, Uint8Array[]>();
  #bytes = 0;

  /** `bytesMax` limits the total size of all incomplete messages. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Adds a part. Returns the whole message if it was the last one. @throws `MESSAGE_INVALID` */
  add({ type, number, bytes }: Extract<PartFrame, { bytes: Uint8Array }>): Uint8Array | undefined {
    const isLast = type === "lastPart";
    // Reject short parts, with which a peer could make this process keep millions of empty ones.
    if (!isLast && bytes.length < partBytes) throw invalid(`A part has ${bytes.length} bytes.`);
    this.#bytes += bytes.length;
    if (this.#bytes > this.#bytesMax)
      throw invalid(`Messages in parts have more than ${this.#bytesMax} bytes.`);
    const parts = this.#messages.get(number) ?? [];
    parts.push(bytes);
    if (!isLast) {
      this.#messages.set(number, parts);
      return undefined;
    }
    this.#messages.delete(number);
    const whole = Buffer.concat(parts);
    this.#bytes -= whole.length;
    return whole;
  }
}

function invalid(message: string): FanfoldError {
  return new FanfoldError("MESSAGE_INVALID", message);
}
