/**
 * Whether what user code threw may pass by itself, as a machine's or a network's fault does, so that the same code with the
 * same record deserves all its tries. A wrong "yes" costs time; a wrong "no" a job, so what is doubtful passes.
 *
 * Clients of services agree on no form for this. In turn are read: what the client itself says about another try, the status
 * of the answer, the code, the name, and last the message, which is all that is left of an error that was wrapped.
 */
import { chainOf, isErrorLike } from "./describe-thrown.js";
import { responseHeaderOf } from "./response-header.js";

type Fields = { readonly [name: string]: unknown };

/** Of the operating system and of Node's HTTP client. Not among them: what is wrong with a path or a call, such as `ENOENT`. */
const codes =
  /\b(?:E(?:IO|NOSPC|DQUOT|[MN]FILE|NOMEM|AGAIN|BUSY|STALE|PIPE|TIMEDOUT|TIMEOUT|NOTFOUND|AI_AGAIN|ADDR\w+|CONN\w+|(?:HOST|NET)\w+)|UND_ERR_(?!RESPONSE\b|RESPONSE_STATUS|INVALID_|NOT_SUPPORTED|REQ_CONTENT)\w+|ERR_CANCELED)\b/;
/**
 * SQLSTATE: connections (08), lack of resources (53), a server that stops or starts (57P), and transactions that gave way to
 * others (40001, 40P01, 55P03). Only as a field: in a message, five digits may be anything.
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
/** First words of a Redis server that starts, or whose cluster chooses another master. */
const redisStates = /\b(?:LOADING|CLUSTERDOWN|MASTERDOWN|TRYAGAIN) /;
const names: ReadonlySet<string> = new Set([
  "AbortError",
  "TimeoutError",
  // AWS answers with these and status 400 when it throttles.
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
/** They say what is wrong with code or text, and quote it: a line with "busy" in it is no busy service. */
const lastingNames: ReadonlySet<string> = new Set(["SyntaxError", "ReferenceError"]);
/** The only messages of a `TypeError` that tell of a network: `fetch` throws them. Others quote code, such as `x.timeout`. */
const fetchMessages = /^(?:fetch failed|terminated|network error)$/i;
/** Answers of HTTP services that are worth another request, besides those from 500 on. */
const statuses: ReadonlySet<number> = new Set([408, 425, 429]);
/** What clients set when they hold another try to be worth it; the AWS SDK sets an object. */
const retryFields = ["$retryable", "retryable", "retriable", "isRetryable"];

/** Whether something that was thrown may be gone at the next try: a broken connection, a busy service, a full disk. */
export function mayPass(thrown: unknown): boolean {
  const chain = chainOf(thrown);
  return chain.map(serviceVerdict).find((verdict) => verdict !== undefined) ?? chain.some(isPassing);
}

/** OpenAI and Anthropic say in a header whether to try again. */
function serviceVerdict(thrown: unknown): boolean | undefined {
  try {
    const verdict = responseHeaderOf(thrown, "x-should-retry");
    return verdict === "true" || verdict === "false" ? verdict === "true" : undefined;
  } catch {
    // A getter that throws.
    return undefined;
  }
}

function isPassing(thrown: unknown): boolean {
  if (typeof thrown === "string") return isPassingText(thrown);
  if (typeof thrown !== "object" || thrown === null) return false;
  try {
    const error = thrown as Fields;
    const name = String(error["name"]);
    if (retryFields.some((field) => isSet(error[field])) || statusesOf(error).some(isPassingStatus))
      return true;
    // Only now, because the AWS SDK throws a SyntaxError for the HTML page of a gateway.
    if (lastingNames.has(name)) return false;
    // For OpenAI and Anthropic, whose errors have this field, a conflict is a timeout of a lock.
    if (error["status"] === 409 && "requestID" in error) return true;
    if (error["status"] === undefined && streamErrorTypes.has(error["type"])) return true;
    if ([error["code"], error["sqlState"]].some(isPassingCode)) return true;
    if (!isErrorLike(thrown)) return false;
    const message = String(error["message"]);
    if (name === "TypeError") return fetchMessages.test(message) || codes.test(message);
    return names.has(name) || words.test(spaced(name)) || isPassingText(message);
  } catch {
    // A getter that throws.
    return false;
  }
}

function isSet(value: unknown): boolean {
  return value === true || (typeof value === "object" && value !== null);
}

/** The status of the answer, wherever clients put it: on the error, or on the answer that they hang on it. */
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

function isPassingCode(code: unknown): boolean {
  return (
    typeof code === "string" &&
    (codes.test(code) || names.has(code) || sqlStates.test(code) || words.test(spaced(code)))
  );
}

function isPassingText(text: string): boolean {
  const status = /\b(?:HTTP|status)\D{0,12}(\d{3})\b/i.exec(text)?.[1];
  return codes.test(text) || redisStates.test(text) || words.test(spaced(text)) || isPassingStatus(status);
}

/** `TooManyRequestsException` and `RESOURCE_EXHAUSTED` as the words that they are made of. */
function spaced(text: string): string {
  return text.replace(/([a-z])(?=[A-Z])/g, "$1 ").replaceAll("_", " ");
}

function isPassingStatus(status: unknown): boolean {
  if (typeof status !== "number" && (typeof status !== "string" || !/^\d{3}$/.test(status))) return false;
  const value = Number(status);
  return statuses.has(value) || (value >= 500 && value < 600);
}
