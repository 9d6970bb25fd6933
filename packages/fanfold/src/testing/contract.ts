/** The building blocks of the contract suites, which work with any test runner. */
import { isDeepStrictEqual } from "node:util";
import { describeThrown, FanfoldError } from "@fanfold/job";

/** One test case of a contract. */
export interface ContractCase {
  /** A sentence that says what must hold. */
  readonly name: string;
  /**
   * Runs the case. If it fails, rejects with `LAW_BROKEN` and a description of what happened, or with the error that the tested code
   * threw.
   */
  run(): Promise<void>;
}

/** @throws `LAW_BROKEN` with both values, where they differ */
export function expectEqual(what: string, seen: unknown, expected: unknown): void {
  if (isDeepStrictEqual(seen, expected)) return;
  throw broken(`${what}: got ${describeThrown(seen)}, expected ${describeThrown(expected)}`);
}

export function broken(message: string): FanfoldError {
  return new FanfoldError("LAW_BROKEN", message);
}
