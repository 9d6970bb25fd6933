/**
 * Converts the errors of object stores into messages for users. They contain neither signed data nor keys.
 */
import { type ErrorCode, FanfoldError } from "@fanfold/job";
import { inputChanged } from "../bytes/input-change.js";
import { isInStore } from "./object-place.js";
import { isMissing, isReplaced } from "./object-store.js";
import { isUntrusted, S3Error } from "./s3-error.js";

export function objectInputError(location: string, error: unknown): FanfoldError {
  if (error instanceof FanfoldError) return error;
  const isGone = isMissing(error) || (error instanceof S3Error && error.code.startsWith("NoSuch"));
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
  return error instanceof S3Error ? error.status === 403 : undefined;
}

function failure(code: ErrorCode, what: string, path: string, error: unknown): FanfoldError {
  const osCode = error instanceof S3Error ? error.code : undefined;
  const details = {
    path,
    ...(osCode === undefined ? {} : { osCode }),
    ...(isPermanent(error) ? { retry: "never" } : {}),
  };
  return new FanfoldError(code, `${what}: ${reasonOf(error)}`, { details, cause: error });
}

/** Whether a retry would be refused too. */
function isPermanent(error: unknown): boolean {
  return error instanceof S3Error && [401, 403, 404].includes(error.status);
}

function reasonOf(error: unknown): string {
  if (isMissing(error)) return "there is no such object";
  if (!(error instanceof S3Error)) return (error as Error).message;
  const { status, code, endpoint, message } = error;
  if (isUntrusted(code))
    return `the certificate of ${endpoint} is not trusted (${message}); set AWS_CA_BUNDLE to the certificate authorities to trust`;
  if (status === 0) return `S3 cannot be reached at ${endpoint} (${message}); is --s3-endpoint right?`;
  const known = reasons[code];
  // The service's message names the missing permission, such as one for a KMS key.
  if (code === "AccessDenied" && !/^Access ?Denied\.?$|^$/.test(message))
    return `${known} (${code} from ${endpoint}: ${message})`;
  return known === undefined
    ? `S3 at ${endpoint} says ${code}: ${message}`
    : `${known} (${code} from ${endpoint})`;
}

const reasons: Readonly<Record<string, string>> = {
  NoSuchBucket: "there is no such bucket",
  NoSuchKey: "there is no such object",
  AccessDenied: "the credentials of the workers do not allow it",
  Forbidden: "the credentials of the workers are wrong, or do not allow it",
  InvalidAccessKeyId: "the service does not know the workers' access key",
  SignatureDoesNotMatch: "the workers' secret key is wrong",
  ExpiredToken: "the workers' credentials have expired",
  RequestTimeTooSkewed: "the clock of this machine is wrong",
  SlowDown: "the service has throttled requests for too long; try again later, or with fewer workers",
};
