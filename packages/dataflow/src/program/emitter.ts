/** The function that user code gets as `emit`. */

import type { Guard } from "../guard.js";
import type { EmitTarget } from "../shuffle-spec.js";

export type EmitFunction = (key: unknown, value: unknown) => void;

export interface Emitter {
  /**
   * Passes a pair to the target. Throws if the target rejects it; the attempt then fails even if user code
   * catches the error.
   */
  readonly emit: EmitFunction;
  /** Returns the number of pairs that the target has accepted. */
  readonly pairs: () => number;
  /** Refuses all further pairs, because the attempt has ended. */
  readonly close: () => void;
}

/**
 * Creates the `emit` function. It keeps its state in local variables of a closure, which is the fastest form.
 */
export function createEmitter(open: EmitTarget, guard: Guard): Emitter {
  let target = open;
  let pairs = 0;
  return {
    emit: (key, value) => {
      try {
        target.emit(key, value);
        pairs += 1;
      } catch (thrown) {
        throw guard.fail(thrown);
      }
    },
    pairs: () => pairs,
    close: () => {
      const refuse = (): void => guard.refuseLate("emit");
      target = { emit: refuse, check: refuse };
    },
  };
}
