/** Keeps and shows the warnings of one run in the calling process, and ends the run if they forbid its result. */
import {
  type ChainOptions,
  checkedJobOptions,
  FanfoldError,
  isIgnored,
  refusalOf,
  type SaveResult,
  textsOf,
  type Warn,
  type Warning,
  WarningList,
} from "@fanfold/job";
import { printWarning, warnOnce } from "../process-warnings.js";

export type SavedWarnings = Pick<SaveResult, "warnings" | "warningCodes">;

export class RunWarnings {
  readonly #options: ChainOptions;
  readonly #stop: (error: unknown) => void;
  readonly #list = new WarningList();
  #failure: { readonly error: unknown } | undefined;

  /** @throws `USAGE` for an unknown code */
  constructor(options: ChainOptions, stop: (error: unknown) => void) {
    checkedJobOptions({ failOnWarnings: options.failOnWarnings, ignoreWarnings: options.ignoreWarnings });
    this.#options = options;
    this.#stop = stop;
  }

  /** It never throws, because a reader would take the error for that of a bad record. */
  readonly add: Warn = (warning) => {
    if (isIgnored(warning.code, this.#options)) return;
    const refusal = refusalOf([warning], this.#options);
    if (refusal !== undefined) this.#fail(FanfoldError.fromReport(refusal));
    else if (this.#list.add(warning)) this.#show(warning);
  };

  /** Call it before a result is given out, because the last rows may not have met a check of the run's signal. */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  end(): void {
    for (const warning of this.#list.rest) this.#show(warning);
  }

  get saved(): SavedWarnings {
    return textsOf(this.#list.shown);
  }

  #show(warning: Warning): void {
    const { onWarning } = this.#options;
    // These are about the rows of this run, even if an earlier run gave the same text.
    const print = ["RECORDS_SKIPPED", "COMMIT_REPORT", "WAITING"].includes(warning.code)
      ? printWarning
      : warnOnce;
    try {
      if (onWarning === undefined) print(warning);
      else onWarning(warning.text);
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#stop(error);
  }
}
