/** The interface of the replicated state machine, which the user of this library implements. */

/**
 * A deterministic state machine. Replicas that apply the same commands in the same order must reach the same
 * state, so it must not use clocks, random numbers or unordered iteration.
 */
export interface StateMachine<Command, Result, State> {
  /** Carries out a decided command. `index` is its place in the log. Refusals are results, never exceptions. */
  apply(command: Command, index: number): Result;
  /** Returns a copy of the state, which later commands must not change. */
  snapshot(): State;
  /** Forgets the present state and takes over one that `snapshot()` returned, here or on another replica. */
  restore(state: State): void;
  /**
   * Returns a 32-bit checksum of the state, which replicas compare. If it is omitted, divergence is not
   * detected.
   */
  checksum?(): number;
  /**
   * Returns how long an operation on the whole state, such as a snapshot, may block a replica. Election
   * rounds are extended by that time; otherwise every leader with a large state would be replaced before it
   * could start.
   */
  busyTicks?(): number;
}

/** A state machine with opaque values, as the replica sees it. */
export type AnyStateMachine = StateMachine<unknown, unknown, unknown>;
