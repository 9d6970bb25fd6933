/** Tells the program what a run has skipped: each record through `onSkipped`, and all of them in one warning. */
import type { SkipListener } from "@fanfold/dataflow";
import { atLine, withRowNumber } from "@fanfold/formats";
import { describeThrown, FanfoldError, type Skipped, shownOption } from "@fanfold/job";
import { skipMessageMax } from "@fanfold/records";
import { type RunScope, untilAborted } from "./run-scope.js";

export class SkipReport {
  records = 0;
  #files = 0;
  #first = "";
  readonly #scope: RunScope;
  /** Resolves when all promises of `onSkipped` have settled. */
  #pending: Promise<unknown> | undefined;
  #failure: FanfoldError | undefined;
  /** The skipped input of each source that several stages read. */
  readonly #seen = new Set<string>();

  /** @throws `USAGE` */
  constructor(scope: RunScope) {
    const { onSkipped } = scope.options;
    if (onSkipped !== undefined && typeof onSkipped !== "function")
      throw new FanfoldError("USAGE", `onSkipped must be a function, not ${shownOption(onSkipped)}.`);
    this.#scope = scope;
  }

  /** @param sharedInput the number of the stage's input, if another stage reads it too */
  listener(countsRows: boolean, sharedInput: number | undefined): SkipListener {
    return {
      countsRows,
      placed: (error, unit, number) => (unit === "row" ? withRowNumber(error) : atLine(error, number)),
      take: (skipped, unit) => {
        const { path, error } = skipped;
        if (sharedInput !== undefined && !("function" in error.details)) {
          const place = `${sharedInput} ${path} ${error.details["offset"]}`;
          if (this.#seen.size === this.#seen.add(place).size) return;
        }
        if (unit === "file") this.#files += 1;
        else this.records += 1;
        this.#first ||= `${error.code}: ${error.message.slice(0, skipMessageMax)}`;
        this.#call(skipped);
      },
    };
  }

  /** A task checks the limits only for itself. @throws `SKIP_LIMIT_EXCEEDED`, and the failure of `onSkipped` */
  async endTask(): Promise<void> {
    if (this.#pending !== undefined) await untilAborted(this.#pending, this.#scope.signal);
    if (this.#failure !== undefined) throw this.#failure;
    const { skipBadRecords = 0, skipBadFiles = 0 } = this.#scope.options;
    if (this.records <= skipBadRecords && this.#files <= skipBadFiles) return;
    const limit = this.#files > skipBadFiles ? `${skipBadFiles} bad files` : `${skipBadRecords} bad records`;
    throw new FanfoldError("SKIP_LIMIT_EXCEEDED", `more than ${limit}; the first was ${this.#first}`);
  }

  warn(): void {
    if (this.records + this.#files === 0) return;
    this.#scope.warn({
      code: "RECORDS_SKIPPED",
      text: `Bad records skipped: ${this.records}. Bad files skipped: ${this.#files}. The first was ${this.#first}`,
    });
  }

  #call(skipped: Skipped): void {
    const fail = (cause: unknown): void => {
      this.#failure ??= new FanfoldError("USER_CODE_FAILED", `onSkipped threw ${describeThrown(cause)}`, {
        cause,
        details: { function: "onSkipped", retry: "never" },
      });
    };
    try {
      const returned = this.#failure ?? this.#scope.options.onSkipped?.(skipped);
      if ("then" in Object(returned)) {
        const earlier = this.#pending;
        this.#pending = Promise.resolve(returned)
          .catch((cause: unknown) => {
            fail(cause);
            this.#scope.fail(this.#failure);
          })
          .then(() => earlier);
      }
    } catch (thrown) {
      fail(thrown);
    }
    if (this.#failure !== undefined) throw this.#failure;
  }
}
