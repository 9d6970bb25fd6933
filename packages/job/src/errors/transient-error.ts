/**
 * Decides whether an error from user code is transient, like a network failure, so that the task should get
 * all its attempts. A wrong "yes" costs time but a wrong "no" fails the job, so unclear errors count as
 * transient.
 *
 * Client libraries have no common form for this. The checks are, in order: the client's own retry flag, the
 * response status, the code, the name, and the message. Only the message survives if an error was wrapped.
 */
import { chainOf, isErrorLike } from "./describe-thrown.js";
import { responseHeaderOf } from "./response-header.js";

type Fields = { readonly [name: string]: unknown };

/**
 * Transient error codes of the operating system and of Node's HTTP client. Codes for a wrong path or call,
 * such as `ENOENT`, are excluded.
 */
const codes =
  /\b(?:E(?:IO|NOSPC|DQUOT|[MN]FILE|NOMEM|AGAIN|BUSY|STALE|PIPE|TIMEDOUT|TIMEOUT|NOTFOUND|AI_AGAIN|ADDR\w+|CONN\w+|(?:HOST|NET)\w+)|UND_ERR_(?!RESPONSE\b|RESPONSE_STATUS|INVALID_|NOT_SUPPORTED|REQ_CONTENT)\w+|ERR_CANCELED)\b/;
/**
 * Transient SQLSTATEs: connection errors (08), insufficient resources (53), shutdown or start-up (57P), and
 * transaction conflicts (40001, 40P01, 55P03). They are matched only in fields, because five digits in a
 * message may mean anything.
 */
const sqlStates = /^(?:08\w{3}|53\w{3}|57P\w\w|40001|40P01|55P03)$/;
const words = new RegExp(
  [
    "time(?:d[ -]?|-)?out|deadline exceeded|socket hang up|fetch failed|premature close|network error",
    "(?:connection|socket) (?:\\S+ ){0,5}(?:terminated|closed|reset|lost|refused|ended)|terminating connection",
    "rate limit|rate exceeded|too many (?:requests|connections|clients)|connection slots|throttl|slow ?down",
    "(?:throughput|request limit) exceeded|resource exhausted|overloaded|busy|unavailable|temporar|try again",
    "(?:stream|request) (?:has been|was) aborted",
    "internal server error|bad gateway|database system is (?:starting|shutting|in recovery)",
    "dead ?lock|could not serialize|is locked|out of memory|allocation failed",
  ].join("|"),
  "i",
);
/** Error prefixes of a Redis server during start-up or failover. */
const redisStates = /\b(?:LOADING|CLUSTERDOWN|MASTERDOWN|TRYAGAIN) /;
const names: ReadonlySet<string> = new Set([
  "AbortError",
  "TimeoutError",
  // AWS answers with these error names and status 400 when it throttles.
  "BandwidthLimitExceeded",
  "LimitExceededException",
  "PriorRequestNotComplete",
  "TransactionInProgressException",
]);
/** The `type` of an error that OpenAI or Anthropic sends within a stream, whose status is 200. */
const streamErrorTypes: ReadonlySet<unknown> = new Set([
  "server_error",
  "api_error",
  "overloaded_error",
  "rate_limit_error",
]);
/**
 * Errors that are never transient. Their messages quote code or data, which may contain a word such as
 * "busy".
 */
const lastingNames: ReadonlySet<string> = new Set(["SyntaxError", "ReferenceError"]);
/**
 * The `TypeError` messages that `fetch` throws for network errors. Other messages quote code, such as
 * `x.timeout`.
 */
const fetchMessages = /^(?:fetch failed|terminated|network error)$/i;
/** The transient HTTP statuses below 500. */
const statuses: ReadonlySet<number> = new Set([408, 425, 429]);
/** Fields by which clients mark an error as retryable. The AWS SDK sets an object. */
const retryFields = ["$retryable", "retryable", "retriable", "isRetryable"];

/**
 * Whether a thrown value is a transient error, such as a broken connection, a busy service or a full disk.
 */
export function isTransientError(thrown: unknown): boolean {
  const chain = chainOf(thrown);
  return chain.map(serviceVerdict).find((verdict) => verdict !== undefined) ?? chain.some(looksTransient);
}

/**
 * Returns whether the service says that a request should be retried. OpenAI and Anthropic send a header for
 * that.
 */
function serviceVerdict(thrown: unknown): boolean | undefined {
  try {
    const verdict = responseHeaderOf(thrown, "x-should-retry");
    return verdict === "true" || verdict === "false" ? verdict === "true" : undefined;
  } catch {
    // A getter of the error has thrown.
    return undefined;
  }
}

function looksTransient(thrown: unknown): boolean {
  if (typeof thrown === "string") return isTransientText(thrown);
  if (typeof thrown !== "object" || thrown === null) return false;
  try {
    const error = thrown as Fields;
    const name = String(error["name"]);
    if (retryFields.some((field) => isSet(error[field])) || statusesOf(error).some(isTransientStatus))
      return true;
    // This check comes after the status, because the AWS SDK throws a SyntaxError for a gateway's HTML error
    // page.
    if (lastingNames.has(name)) return false;
    // Errors of OpenAI and Anthropic have `requestID`, and use status 409 for a lock timeout.
    if (error["status"] === 409 && "requestID" in error) return true;
    if (error["status"] === undefined && streamErrorTypes.has(error["type"])) return true;
    if ([error["code"], error["sqlState"]].some(isTransientCode)) return true;
    if (!isErrorLike(thrown)) return false;
    const message = String(error["message"]);
    if (name === "TypeError") return fetchMessages.test(message) || codes.test(message);
    return names.has(name) || words.test(spaced(name)) || isTransientText(message);
  } catch {
    // A getter of the error has thrown.
    return false;
  }
}

function isSet(value: unknown): boolean {
  return value === true || (typeof value === "object" && value !== null);
}

/** Returns the candidates for the HTTP status, from the error and from its attached response. */
function statusesOf(error: Fields): readonly unknown[] {
  const { status, statusCode, code } = error;
  const [response, meta, metadata] = ["response", "meta", "$metadata"].map((name) => fieldsOf(error[name]));
  return [
    ...[status, statusCode, code],
    ...[response?.["status"], response?.["statusCode"], meta?.["statusCode"], metadata?.["httpStatusCode"]],
  ];
}

function fieldsOf(value: unknown): Fields | undefined {
  return typeof value === "object" && value !== null ? (value as Fields) : undefined;
}

function isTransientCode(code: unknown): boolean {
  return (
    typeof code === "string" &&
    (codes.test(code) || names.has(code) || sqlStates.test(code) || words.test(spaced(code)))
  );
}

function isTransientText(text: string): boolean {
  const status = /\b(?:HTTP|status)\D{0,12}(\d{3})\b/i.exec(text)?.[1];
  return codes.test(text) || redisStates.test(text) || words.test(spaced(text)) || isTransientStatus(status);
}

/** Splits names such as `TooManyRequestsException` and `RESOURCE_EXHAUSTED` into words. */
function spaced(text: string): string {
  return text.replace(/([a-z])(?=[A-Z])/g, "$1 ").replaceAll("_", " ");
}

function isTransientStatus(status: unknown): boolean {
  if (typeof status !== "number" && (typeof status !== "string" || !/^\d{3}$/.test(status))) return false;
  const value = Number(status);
  return statuses.has(value) || (value >= 500 && value < 600);
}
