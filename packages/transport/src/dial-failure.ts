import { FanfoldError } from "@fanfold/job";

/** Returns the error of a dial that nothing answered. */
export function dialFailure(url: string, reason: string, cause?: unknown): FanfoldError {
  return new FanfoldError("CONNECTION_LOST", `Cannot reach ${url}: ${reason}.`, {
    details: { unreachedBecause: reason },
    cause,
  });
}

/** Returns why nothing answered a dial, for a message that already says who cannot be reached; `undefined` for other errors. */
export function dialReason({ details }: FanfoldError): string | undefined {
  return details["unreachedBecause"]?.toString();
}
