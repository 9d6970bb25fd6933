/**
 * An idle timeout, which limits silence instead of total time, so that a large message on a slow network does
 * not fail.
 */
import type { Cancel, Clock } from "./surroundings.js";

/** Calls back once when nothing has moved for `limitMs`, that is, `movedBytes` has not changed in that time. */
export function afterIdle(clock: Clock, limitMs: number, movedBytes: () => number, call: () => void): Cancel {
  let knownBytes = movedBytes();
  const look = (): void => {
    const bytes = movedBytes();
    if (bytes === knownBytes) {
      call();
      return;
    }
    knownBytes = bytes;
    cancel = clock.after(limitMs, look, true);
  };
  let cancel = clock.after(limitMs, look, true);
  return () => cancel();
}
