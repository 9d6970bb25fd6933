/** Makes the pauses of waiting jobs take no time. It patches a built-in, so only isolated tests may import it. */
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { afterEach, beforeEach, vi } from "vitest";

/** `onPause` runs in each pause, and `totalMs` includes that pause. */
export const pauses = { totalMs: 0, onPause: (): unknown => undefined };

const { setTimeout } = timers;

async function pause(ms: number): Promise<void> {
  pauses.totalMs += ms;
  await pauses.onPause();
  await timers.setImmediate();
}

beforeEach(() => {
  Object.assign(pauses, { totalMs: 0, onPause() {} });
  vi.useFakeTimers({ toFake: ["Date", "setInterval", "clearInterval"] });
  Object.assign(timers, { setTimeout: pause });
  syncBuiltinESMExports();
});

afterEach(() => {
  vi.useRealTimers().restoreAllMocks();
  Object.assign(timers, { setTimeout });
  syncBuiltinESMExports();
});
