/**
 * Decides whether a failed record is retried before it is skipped. A transient error, such as one from an
 * overloaded service, does not mean that the record is bad.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { FanfoldError } from "@fanfold/job";
import { backoffAfter } from "../calls/retry-delay.js";

const retriesMax = 3;
/**
 * Retrying stops once this many records have used up their retries with no successful retry in between,
 * because the errors are then evidently not transient.
 */
const vainRecordsMax = 10;

/** Returns whether the error comes from user code and may be transient, so that a retry could succeed. */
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
