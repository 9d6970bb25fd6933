/**
 * Converts the errors of object stores into messages for users. They contain neither signed data nor keys.
 */
import { type ErrorCode, FanfoldError } from "@fanfold/job";
import { inputChanged } from "../bytes/input-change.js";
import { isInStore } from "../places/object-place.js";
import { isMissing, isReplaced } from "../places/object-store.js";
import { ServiceError } from "../requests/service-error.js";

export function objectInputError(location: string, error: unknown): FanfoldError {
  if (error instanceof FanfoldError) return error;
  const isGone = isMissing(error) || (error instanceof ServiceError && error.status === 404);
  return failure(isGone ? "INPUT_NOT_FOUND" : "INPUT_UNREADABLE", `cannot read ${location}`, location, error);
}

/** Like `objectInputError`, for an object that is known to have existed. */
export function listedObjectError(location: string, error: unknown): FanfoldError {
  if (isReplaced(error)) return inputChanged(location, "it was replaced by another object");
  return isMissing(error) ? inputChanged(location, "it was removed") : objectInputError(location, error);
}

export function objectOutputError(location: string, error: unknown): FanfoldError {
  if (error instanceof FanfoldError) return error;
  return failure("OUTPUT_UNWRITABLE", `cannot write ${location}`, location, error);
}

/** Whether a store has refused the output. The message then has the store's own reason, such as expired credentials. */
export function isRefusedByStore({ code, details }: FanfoldError): boolean {
  return code === "OUTPUT_UNWRITABLE" && isInStore(String(details["path"]));
}

/** Whether a request has failed for lack of permission; undefined if the store's errors do not tell. */
export function isAccessDenied(error: unknown): boolean | undefined {
  return error instanceof ServiceError ? error.status === 403 : undefined;
}

function failure(code: ErrorCode, what: string, path: string, error: unknown): FanfoldError {
  const osCode = error instanceof ServiceError ? error.code : undefined;
  const details = {
    path,
    ...(osCode === undefined ? {} : { osCode }),
    ...(isPermanent(error) ? { retry: "never" } : {}),
  };
  return new FanfoldError(code, `${what}: ${reasonOf(error)}`, { details, cause: error });
}

/** Whether a retry would be refused too. */
function isPermanent(error: unknown): boolean {
  return error instanceof ServiceError && [401, 403, 404].includes(error.status);
}

function reasonOf(error: unknown): string {
  return isMissing(error) ? "there is no such object" : (error as Error).message;
}
