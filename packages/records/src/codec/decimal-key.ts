/**
 * The bytes of a `Decimal` in a key, after its tag. They sort by value, and do not depend on the scale.
 *
 * Zero is the byte 0x80. A positive value is 0xc0, the position of its point in 32 bits, its digits in ASCII
 * without zeros at either end, and a zero byte. For a negative value, all these bytes are complemented.
 */
import { Decimal } from "@fanfold/job";
import { offHeap } from "./small-buffers.js";

const [zero, positive] = [0x80, 0xc0];
const pointBias = 2 ** 31;
const headBytes = 5;

export function decimalKey({ units, scale }: Decimal): Uint8Array {
  if (units === 0n) return Uint8Array.of(zero);
  const all = String(units < 0n ? -units : units);
  let count = all.length;
  while (all[count - 1] === "0") count -= 1;
  const bytes = offHeap(Buffer.alloc(headBytes + count + 1));
  bytes[0] = positive;
  bytes.writeUInt32BE(all.length - scale + pointBias, 1);
  bytes.write(all, headBytes, count, "latin1");
  return units < 0n ? bytes.map((byte) => ~byte) : bytes;
}

/** Returns the value with the smallest scale that holds it, and the end of its bytes; undefined if they are invalid. */
export function decimalKeyAt(
  bytes: Buffer,
  start: number,
  end: number,
): readonly [Decimal, end: number] | undefined {
  if (start < end && bytes[start] === zero) return [new Decimal(0n, 0), start + 1];
  const flip = bytes[start] === positive ? 0 : 0xff;
  const stop = bytes.indexOf(flip, start + headBytes);
  if (stop < 0 || stop >= end) return undefined;
  const plain = Buffer.from(bytes.subarray(start, stop).map((byte) => byte ^ flip));
  const digits = plain.toString("latin1", headBytes);
  if (plain[0] !== positive || !/^\d+$/.test(digits)) return undefined;
  const scale = digits.length - (plain.readUInt32BE(1) - pointBias);
  const units = BigInt(digits) * 10n ** BigInt(Math.max(0, -scale));
  return [new Decimal(flip === 0 ? units : -units, Math.max(0, scale)), stop + 1];
}
