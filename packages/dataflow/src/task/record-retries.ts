/**
 * Decides whether a failed record is retried before it is skipped. A busy service does not make a record bad.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { FanfoldError } from "@fanfold/job";
import { backoffAfter } from "../calls/retry-delay.js";

const retriesMax = 3;
/**
 * If retries fail for this many records without a success between them, the errors are not really transient.
 */
const vainRecordsMax = 10;

/** Returns whether user code has thrown an error that may be gone at the next try. */
export function isTransient({ code, details }: FanfoldError): boolean {
  return code === "USER_CODE_FAILED" && "function" in details && details["retry"] === undefined;
}

export class RecordRetries {
  /** The retries that the current record has had. */
  count = 0;
  #vainRecords = 0;

  /** Waits and returns true if the record is to be tried again. @throws the signal's reason */
  async wait(error: FanfoldError, signal: AbortSignal): Promise<boolean> {
    if (!isTransient(error) || this.count === retriesMax || this.#vainRecords === vainRecordsMax) {
      if (this.count === retriesMax) this.#vainRecords += 1;
      this.count = 0;
      return false;
    }
    this.count += 1;
    await pause(backoffAfter(this.count), undefined, { signal }).catch(() => signal.throwIfAborted());
    return true;
  }

  succeeded(): void {
    if (this.count > 0) this.#vainRecords = 0;
    this.count = 0;
  }
}
