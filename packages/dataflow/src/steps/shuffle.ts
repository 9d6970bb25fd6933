import { hashOf, hashOfText, identity, mixBits, wholeHasher } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { ucs2Write } from "@fanfold/records";
import type { OperatorKind } from "../codegen/operator.js";
import { wholeRows } from "./sort.js";

/** A key has 32 bits of one hash and 21 of another, which a double holds exactly. */
const keys: number = 2 ** 53;

const shortTextMax = 128;
const words = new Int32Array(4096);
const wordBytes = Buffer.from(words.buffer);

/** Hashes a long text four times as fast as `hashOfText`, whose results `sample` must keep. */
function hashOfLongText(text: string, seed: number): number {
  if (text.length <= shortTextMax) return hashOfText(text, seed);
  // Two independent lanes, because each round waits for the multiplication before it.
  let even = mixBits(seed, text.length);
  let odd = mixBits(even, 1);
  for (let start = 0; start < text.length; start += 2 * words.length) {
    const end = ucs2Write(wordBytes, text.slice(start, start + 2 * words.length), 0);
    wordBytes.fill(0, end, (end + 7) & ~7);
    for (let n = 0; 4 * n < end; n += 2) {
      even = Math.imul(even ^ (even >>> 15) ^ words[n]!, 0x85ebca6b);
      odd = Math.imul(odd ^ (odd >>> 15) ^ words[n + 1]!, 0xc2b2ae35);
    }
  }
  return mixBits(even, odd);
}

/** Keys are uniform, so equal ranges need no sample, and the order does not depend on the number of partitions. */
export const shuffle: OperatorKind<StepOf<"shuffle">> = {
  shuffle: () => ({
    reduce: identity(),
    partitioner: (key: unknown, partitions: number) =>
      Math.min(partitions - 1, Math.floor(((key as number) / keys) * partitions)),
  }),
  write({ seed, isSecond }, emit) {
    const start = hashOf(seed, 0x5f3759df);
    const [highOf, lowOf] = [wholeHasher(start, hashOfLongText), wholeHasher(~start, hashOfLongText)];
    let [lastHigh, lastLow, repeat] = [0, 0, 0];
    return {
      push(row) {
        const high = highOf(row);
        const low = lowOf(row);
        if (isSecond) repeat = high === lastHigh && low === lastLow ? repeat + 1 : 1;
        lastHigh = high;
        lastLow = low;
        emit((mixBits(high, repeat) >>> 0) * 2 ** 21 + (mixBits(low, repeat) >>> 11), row);
      },
    };
  },
  read: (_step, next, at) => wholeRows(next, at.task.path),
};
