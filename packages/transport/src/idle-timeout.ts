/**
 * An idle timeout, which limits silence instead of total time, so that a large message on a slow network does
 * not fail.
 */
import type { Cancel, Clock } from "./surroundings.js";

/**
 * Calls back once when nothing has moved for `limitMs`, that is, `movedBytes` has not changed in that time.
 * It waits in two halves: after a pause of this process, a timer fires before the answer that has arrived is read.
 */
export function afterIdle(clock: Clock, limitMs: number, movedBytes: () => number, call: () => void): Cancel {
  let knownBytes = movedBytes();
  let wasIdle = false;
  const look = (): void => {
    const bytes = movedBytes();
    const isIdle = bytes === knownBytes;
    if (isIdle && wasIdle) {
      call();
      return;
    }
    [knownBytes, wasIdle] = [bytes, isIdle];
    cancel = clock.after(limitMs / 2, look, true);
  };
  let cancel = clock.after(limitMs / 2, look, true);
  return () => cancel();
}
