/** The window on lines of several kinds, in simulated time. */
import { expect, it } from "vitest";
import { partBytes } from "../src/links/part-frame.js";
import { SendWindow } from "../src/links/send-window.js";

interface Line {
  readonly bytesPerMs: number;
  readonly latencyMs: number;
  /** Every other part comes so much later, and all behind it. */
  readonly spreadMs?: number;
}

/** Sends so much; gives the share of the line that was used, and how long parts waited in its queue once it had settled. */
function send(
  totalBytes: number,
  { bytesPerMs, latencyMs, spreadMs = 0 }: Line,
): { used: number; queuedMs: number } {
  const window = new SendWindow();
  const onTheWay: { readonly sentMs: number; readonly takenMs: number }[] = [];
  const waits: number[] = [];
  let [nowMs, freeMs, sentBytes] = [0, 0, 0];
  for (let takenBytes = 0; takenBytes < totalBytes; takenBytes += partBytes) {
    while (sentBytes < totalBytes && (onTheWay.length + 1) * partBytes <= window.bytes) {
      waits.push(Math.max(0, freeMs - nowMs));
      freeMs = Math.max(freeMs, nowMs) + partBytes / bytesPerMs;
      const lateMs = latencyMs + ((sentBytes / partBytes) % 2) * spreadMs;
      onTheWay.push({ sentMs: nowMs, takenMs: Math.max(freeMs + lateMs, onTheWay.at(-1)?.takenMs ?? 0) });
      sentBytes += partBytes;
    }
    const next = onTheWay.shift();
    if (next === undefined) throw new Error("nothing is on its way");
    nowMs = next.takenMs;
    window.taken(partBytes, nowMs - next.sentMs, sentBytes < totalBytes);
  }
  const settled = waits.slice(waits.length / 2);
  return { used: totalBytes / bytesPerMs / nowMs, queuedMs: Math.max(...settled) };
}

it.each([
  ["8 Mbit/s", { bytesPerMs: 1_000, latencyMs: 20 }],
  ["100 Mbit/s across an ocean", { bytesPerMs: 12_500, latencyMs: 100 }],
  ["8 Mbit/s to a busy process", { bytesPerMs: 1_000, latencyMs: 20, spreadMs: 60 }],
  ["1 Gbit/s next door", { bytesPerMs: 125_000, latencyMs: 1 }],
])("a line of %s is used, and its queue stays short", (_line, line) => {
  const { used, queuedMs } = send(4_096 * partBytes, line);
  expect(used).toBeGreaterThan(0.8);
  expect(queuedMs).toBeLessThan(250);
});

it("one part at least is always allowed", () => {
  const window = new SendWindow();
  window.taken(partBytes, 1, true);
  for (let n = 0; n < 1_000; n += 1) window.taken(partBytes, 60_000, true);
  expect(window.bytes).toBe(partBytes);
});
