/** Prints how many milliseconds a fixed piece of computing takes: the median of a few times. */
import { performance } from "node:perf_hooks";
import { spreadOf } from "./statistics.js";

const rounds = 10_000_000;
const times = 9;

/** Sums that do not wait for each other: only these tell whether the core's arithmetic units are shared. */
function compute(count: number): number {
  let [a, b, c, d, e, f] = [1, 2, 3, 4, 5, 6];
  for (let i = 0; i < count; i++) {
    a = (a + i) | 0;
    b = (b ^ i) | 0;
    c = (c + a) | 0;
    d = (d ^ b) | 0;
    e = (e + 7) | 0;
    f = (f - i) | 0;
  }
  return a ^ b ^ c ^ d ^ e ^ f;
}

let kept = compute(rounds);
const taken = Array.from({ length: times }, () => {
  const start = performance.now();
  kept ^= compute(rounds);
  return performance.now() - start;
});
// Used, so that the computing is not left out.
console.log(kept === undefined ? "" : spreadOf(taken).median);
