import { FanfoldError } from "@fanfold/job";

/** Receives the calls that user code makes after its last function has returned. */
interface LateCalls {
  begin(guard: Guard): void;
  refuse(call: string): void;
}

/**
 * Records the first error that the framework throws to user code, so that the attempt fails even if user code
 * catches it.
 */
export class Guard {
  hasFailed = false;
  failure: unknown;
  readonly #late: LateCalls | undefined;
  #end: "none" | "returned" | "failed" = "none";

  constructor(late?: LateCalls) {
    this.#late = late;
  }

  /**
   * Runs `action` for a call that user code makes to the function named `call`. An error fails the attempt.
   */
  perform(call: string, action: (given: unknown) => void, given?: unknown): void {
    if (this.#end !== "none") {
      this.refuseLate(call);
      return;
    }
    try {
      action(given);
    } catch (thrown) {
      throw this.fail(thrown);
    }
  }

  /** Runs `action`. An error fails the attempt. */
  run<T>(action: () => T): T {
    try {
      return action();
    } catch (thrown) {
      throw this.fail(thrown);
    }
  }

  fail(thrown: unknown): unknown {
    if (!this.hasFailed) this.failure = thrown;
    this.hasFailed = true;
    return thrown;
  }

  /** Clears the error, after the failed record was rolled back. */
  forgive(): void {
    this.hasFailed = false;
    this.failure = undefined;
  }

  /** Refuses all further calls, because the last user function has returned or the attempt has failed. */
  end(how: "returned" | "failed"): void {
    this.#end = how;
    if (how === "returned") this.#late?.begin(this);
  }

  /**
   * Handles a call that user code makes after its last function has returned, or after the attempt has
   * failed.
   */
  refuseLate(call: string): void {
    if (this.#end === "returned" && this.#late !== undefined) this.#late.refuse(call);
    else throw new FanfoldError("USER_CODE_FAILED", `${call} was called after its task had failed`);
  }

  /** @throws the recorded error, if any */
  check(): void {
    if (this.hasFailed) throw this.failure;
  }
}
