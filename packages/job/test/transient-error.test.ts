import { describe, expect, test } from "vitest";
import { isTransientError } from "../src/index.js";

const withFields = (message: string, fields: object): Error => Object.assign(new Error(message), fields);

/** As clients of services throw them: the fields that each of them sets, and its own words. */
const clientErrors: readonly (readonly [client: string, thrown: unknown])[] = [
  ["pg, no connection left", withFields("sorry, too many clients already", { code: "53300" })],
  ["pg in another language", withFields("désolé, trop de clients sont connectés", { code: "53300" })],
  ["pg, a server that stops", withFields("admin command", { code: "57P01", severity: "FATAL" })],
  ["pg, a server that starts", withFields("not yet", { code: "57P03" })],
  ["pg, wrapped", new Error("prices: the database system is starting up")],
  ["mysql2", withFields("gone", { code: "PROTOCOL_CONNECTION_LOST", sqlState: "08S01" })],
  [
    "AWS, throttled",
    withFields("Rate exceeded", { name: "ThrottlingException", $metadata: { httpStatusCode: 400 } }),
  ],
  ["DynamoDB", withFields("Level too low", { name: "ProvisionedThroughputExceededException" })],
  ["S3 by name", withFields("Please reduce your request rate.", { name: "SlowDown" })],
  ["S3 by status", withFields("UnknownError", { $metadata: { httpStatusCode: 503 } })],
  ["AWS, by its own judgement", withFields("UnknownError", { $retryable: {} })],
  [
    "MongoDB",
    withFields("connection 5 to 10.0.0.7:27017 closed", {
      name: "MongoNetworkError",
      connectionGeneration: 1,
    }),
  ],
  ["gRPC, exhausted", withFields("8 RESOURCE_EXHAUSTED: quota", { code: 8 })],
  ["gRPC, unavailable", withFields("14 UNAVAILABLE: No connection established", { code: 14 })],
  ["gRPC, late", withFields("4 DEADLINE_EXCEEDED: Deadline", { code: 4 })],
  ["Redis", new Error("LOADING Redis is loading the dataset in memory")],
  ["Google, 429", withFields("Quota", { code: 429 })],
  ["Google, 503", withFields("Backend", { code: "503" })],
  ["Elasticsearch", withFields("es_rejected_execution_exception", { meta: { statusCode: 429 } })],
  ["axios", withFields("Request failed", { code: "ERR_BAD_RESPONSE", response: { status: 500 } })],
  ["got", withFields("Response code", { response: { statusCode: 504 } })],
  [
    "axios, a body that breaks off",
    withFields("stream has been aborted", { code: "ERR_BAD_RESPONSE", status: 200 }),
  ],
  ["axios, a signal that timed out", withFields("canceled", { name: "CanceledError", code: "ERR_CANCELED" })],
  [
    "AWS, a gateway's page",
    Object.assign(new SyntaxError("Unexpected token"), { $metadata: { httpStatusCode: 504 } }),
  ],
  ["Route 53", withFields("wait", { name: "PriorRequestNotComplete", $metadata: { httpStatusCode: 400 } })],
  ["AWS SDK 2", withFields("wait", { code: "BandwidthLimitExceeded", statusCode: 400 })],
  ["OpenAI, a conflict", withFields("409 lock", { status: 409, requestID: null })],
  [
    "OpenAI, by its header",
    withFields("400 no", { status: 400, headers: new Headers({ "x-should-retry": "true" }) }),
  ],
  ["OpenAI, a signal that timed out", new Error("Request was aborted.")],
  ["Anthropic, within a stream", withFields("sorry", { type: "api_error" })],
  ["undici, a closed socket", withFields("other side", { code: "UND_ERR_SOCKET" })],
  ["a proxy's page", new Error("502 Bad Gateway")],
];

describe("what user code threw", () => {
  test.each<readonly [what: string, thrown: unknown]>([
    ["a connection that was reset", withFields("read ECONNRESET", { code: "ECONNRESET" })],
    [
      "a fetch without an answer",
      new TypeError("fetch failed", { cause: new Error("connect ECONNREFUSED ::1:80") }),
    ],
    ["a time-out", new DOMException("The operation was aborted due to timeout", "TimeoutError")],
    [
      "mirrors that are all down",
      new AggregateError([new Error("x"), withFields("", { code: "EAI_AGAIN" })]),
    ],
    ["a full disk", withFields("ENOSPC: no space left on device, write", { code: "ENOSPC" })],
    ["an answer 503", withFields("Request failed", { status: 503 })],
    ["an answer 429, told as text", "the shop said HTTP 429"],
    ["an answer that was thrown itself", { status: 502 }],
    ["a deadlock in a database", new Error("deadlock detected")],
    ["no memory", new RangeError("Array buffer allocation failed")],
    ...clientErrors,
  ])("may pass: %s", (_name, thrown) => {
    expect(isTransientError(thrown)).toBe(true);
  });

  test.each([
    ["a missing field", new TypeError("Cannot read properties of undefined (reading 'value')")],
    [
      "a line that is not JSON, whatever it says",
      new SyntaxError('Unexpected token b, "busy" is not valid JSON'),
    ],
    ["a missing file", withFields("ENOENT: no such file or directory, open 'rates.csv'", { code: "ENOENT" })],
    ["an answer 404", withFields("Request failed with status code 404", { status: 404 })],
    ["a conflict of another service", withFields("exists", { status: 409 })],
    ["undici's answer 401", withFields("Response Error", { code: "UND_ERR_RESPONSE", statusCode: 401 })],
    ["undici's invalid argument", withFields("invalid path", { code: "UND_ERR_INVALID_ARG" })],
    [
      "a 500 that the service says not to repeat, also if it is wrapped",
      new Error("HTTP 500", {
        cause: withFields("no", { status: 500, headers: { "X-Should-Retry": "false" } }),
      }),
    ],
    ["a text", "row 503 has no price"],
    ["a number that is also an SQLSTATE", new Error("bad row 53300")],
    [
      "a missing field with a name of networks",
      new TypeError("Cannot read properties of undefined (reading 'timeout')"),
    ],
    ["a unique key that is there", withFields("duplicate key value", { code: "23505", severity: "ERROR" })],
    ["a server that refused the text of a query", withFields("syntax error", { code: "42601" })],
    [
      "a key that AWS does not know",
      withFields("x", { name: "NoSuchKey", $metadata: { httpStatusCode: 404 } }),
    ],
    ["an argument that gRPC refused", withFields("3 INVALID_ARGUMENT: id", { code: 3 })],
    ["a client that says so", withFields("no", { retryable: false, response: { status: 422 } })],
    ["a code of MongoDB", withFields("E11000 duplicate key", { code: 11000 })],
    ["nothing", undefined],
    [
      "what cannot be looked at",
      Object.defineProperty({}, "status", {
        get: () => {
          throw new Error("no");
        },
      }),
    ],
  ])("does not pass: %s", (_name, thrown) => {
    expect(isTransientError(thrown)).toBe(false);
  });
});
