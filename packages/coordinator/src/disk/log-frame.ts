/**
 * Frames, the atomic unit of a log file. Each frame is written by one write and one sync, and counts only if
 * it is complete.
 *
 * A frame consists of a CRC-32 (u32), the payload length (u32), a sequence number (u64) and the payload. The
 * checksum covers everything after it, and is salted with a random number per file. So neither the remains of
 * another file nor bytes in a client's command can pass for a frame.
 *
 * At most one frame is written but not yet synced, so a crash can damage only the last frame. A bad last
 * frame is therefore a torn write, but a bad frame that is followed by a valid one is corruption.
 */
import { crc32 } from "node:zlib";
import { FanfoldError } from "@fanfold/job";

export const frameHeaderBytes = 16;

/** The records of one step take a few megabytes at most, so a larger length means corruption. */
export const framePayloadBytesMax: number = 256 * 1024 * 1024;

export interface Frame {
  readonly sequence: number;
  /** A view of the file's bytes. */
  readonly payload: Uint8Array;
  /** The position after the frame. */
  readonly end: number;
}

/** @throws `LIMIT_EXCEEDED` for a payload that a reader would take for damage. */
export function encodeFrame(salt: number, sequence: number, payload: Uint8Array): Buffer {
  if (payload.length > framePayloadBytesMax) {
    const message = `The records of one step take ${payload.length} bytes, but the log's limit is ${framePayloadBytesMax}.`;
    throw new FanfoldError("LIMIT_EXCEEDED", message, {
      details: { bytes: payload.length, limit: framePayloadBytesMax },
    });
  }
  const frame = Buffer.allocUnsafe(frameHeaderBytes + payload.length);
  frame.writeUInt32LE(payload.length, 4);
  frame.writeBigUInt64LE(BigInt(sequence), 8);
  frame.set(payload, frameHeaderBytes);
  frame.writeUInt32LE(crc32(frame.subarray(4), salt), 0);
  return frame;
}

/** Returns the frame at `position`, or undefined if it is incomplete or invalid. */
export function frameAt(bytes: Buffer, position: number, salt: number): Frame | undefined {
  if (position + frameHeaderBytes > bytes.length) return undefined;
  const length = bytes.readUInt32LE(position + 4);
  const end = position + frameHeaderBytes + length;
  if (length > framePayloadBytesMax || end > bytes.length) return undefined;
  if (crc32(bytes.subarray(position + 4, end), salt) !== bytes.readUInt32LE(position)) return undefined;
  const payload = bytes.subarray(position + frameHeaderBytes, end);
  return { sequence: sequenceAt(bytes, position), payload, end };
}

/** Whether a valid frame with a sequence number above `above` starts anywhere after `position`. */
export function hasLaterFrame(
  bytes: Buffer,
  position: number,
  { salt, above }: { readonly salt: number; readonly above: number },
): boolean {
  for (let at = position + 1; at + frameHeaderBytes <= bytes.length; at += 1) {
    const ahead = sequenceAt(bytes, at) - above;
    // Check the sequence number first. Computing a checksum at every byte would take quadratic time.
    if (ahead < 1 || ahead > (at - position) / frameHeaderBytes + 1) continue;
    if (frameAt(bytes, at, salt) !== undefined) return true;
  }
  return false;
}

function sequenceAt(bytes: Buffer, position: number): number {
  return bytes.readUInt32LE(position + 8) + bytes.readUInt32LE(position + 12) * 2 ** 32;
}
