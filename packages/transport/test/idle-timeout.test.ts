import { afterEach, expect, it, vi } from "vitest";
import { afterIdle } from "../src/idle-timeout.js";
import { systemSurroundings } from "../src/surroundings.js";

const { clock } = systemSurroundings;
afterEach(() => void vi.useRealTimers());

it("calls back once after a silence of the limit, which moving bytes interrupt", () => {
  vi.useFakeTimers();
  const call = vi.fn();
  let bytes = 0;
  afterIdle(clock, 4_000, () => bytes, call);
  for (; bytes < 5; bytes += 1) vi.advanceTimersByTime(3_900);
  vi.advanceTimersByTime(3_999);
  expect(call).not.toHaveBeenCalled();
  vi.advanceTimersByTime(4_000);
  expect(call).toHaveBeenCalledOnce();
  expect(vi.getTimerCount()).toBe(0);
});

it("waits for a whole further limit if bytes have moved at the start, as a request does", () => {
  vi.useFakeTimers();
  const call = vi.fn();
  let bytes = 0;
  afterIdle(clock, 4_000, () => bytes, call);
  bytes += 1;
  vi.advanceTimersByTime(7_999);
  expect(call).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(call).toHaveBeenCalledOnce();
});

it("does not take a pause of its own process for silence", async () => {
  const call = vi.fn();
  const cancel = afterIdle(clock, 20, () => 0, call);
  // Node runs this right after the overdue timers above, as it does for an answer that has arrived meanwhile.
  const answered = new Promise<void>((resolve) => setTimeout(() => resolve(cancel()), 21));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  await answered;
  expect(call).not.toHaveBeenCalled();
});
