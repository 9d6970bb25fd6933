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
    cancel = wait();
  };
  // A pause of this process can use up only one half. A single timer would fire before a waiting answer is read.
  const wait = (): Cancel => clock.after(limitMs / 2, secondHalf, true);
  const secondHalf = (): void => {
    cancel = clock.after(limitMs / 2, look, true);
  };
  let cancel = wait();
  return () => cancel();
}
