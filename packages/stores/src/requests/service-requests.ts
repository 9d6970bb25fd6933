/**
 * Sends requests to a storage service. They are retried after server errors (5xx), throttling, and broken or silent
 * connections.
 */
import { createHash, getFips } from "node:crypto";
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { type Backoff, FanfoldError } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import { osCodeOf } from "../os-error.js";
import { type Connections, openRequest } from "./http-connections.js";
import type { RequestClass } from "./request-limit.js";
import { askedPauseMs, retried, Transient } from "./retries.js";
import { isUntrusted, ServiceError } from "./service-error.js";

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** One try of a request, with the credentials of that moment. */
export interface Try {
  /** The service's name, and a question about the setting that gives its address. */
  readonly service: { readonly name: string; readonly ifUnreached: string; readonly ifUntrusted: string };
  readonly origin: string;
  send(): Promise<Answer>;
  /** Returns undefined for a response that reports success, and is complete. */
  refusalOf(answer: Answer): ServiceError | undefined;
  mayHaveExpired(refusal: ServiceError): boolean;
}

/** The code of a successful response whose body is incomplete. */
export const cutAnswer = "IncompleteAnswer";

/** The number of tries that AWS recommends for 5xx responses. */
const triesMax = 10;
/**
 * The number of tries if connections are refused or the name does not resolve, and the endpoint has never answered.
 * It is lower, because the endpoint is probably misspelt and the user is waiting for the error.
 */
const unreachableTriesMax = 4;
const expiredTriesMax = 3;
const expiredWaitMs = 1_000;
const backoff: Backoff = { firstMs: 25, maxMs: 5_000 };

/** The endpoints that have answered this process. */
const answered = new Set<string>();

/** @throws `ServiceError` if the request still fails after all retries; the errors of `next` and `beforeRetry` */
export async function withRetries(
  kind: RequestClass,
  next: () => Promise<Try>,
  beforeRetry?: () => Promise<void>,
): Promise<Answer> {
  return retried(backoff, kind, async (tries, turn) => {
    let each = await next();
    if (tries > 1) await beforeRetry?.();
    // The credentials may have been renewed during a wait.
    if (await turn.take("service", each.origin)) each = await next();
    turn.signal?.throwIfAborted();
    let failure: ServiceError | undefined;
    let askedMs = 0;
    try {
      const answer = await each.send();
      answered.add(each.origin);
      askedMs = askedPauseMs(answer.headers);
      failure = each.refusalOf(answer);
      if (failure === undefined) return answer;
    } catch (error) {
      if (error instanceof FanfoldError) throw error;
      failure = unreached(error, each);
    }
    turn.fail(failure.status);
    // Wait and retry if the credentials may have expired, because they may be about to be renewed.
    if (tries <= expiredTriesMax && each.mayHaveExpired(failure))
      throw new Transient(failure, triesMax, expiredWaitMs);
    if (!isTransient(failure)) throw failure;
    throw new Transient(failure, isUnreachable(failure) ? unreachableTriesMax : triesMax, askedMs);
  });
}

function isTransient({ status, code }: ServiceError): boolean {
  if (status === 0 || status >= 500 || status === 429 || status === 408) return status !== 501;
  return ["RequestTimeout", "SlowDown", "InternalError", cutAnswer].includes(code);
}

function isUnreachable({ code, endpoint }: ServiceError): boolean {
  if (isUntrusted(code)) return true;
  return (
    !answered.has(endpoint) && ["ECONNREFUSED", "ENOTFOUND", "EHOSTUNREACH", "ENETUNREACH"].includes(code)
  );
}

function unreached(cause: unknown, { service, origin: endpoint }: Try): ServiceError {
  const [code, { message }] = [osCodeOf(cause) ?? "ECONNRESET", cause as Error];
  const advice = answered.has(endpoint) ? "it has answered before" : service.ifUnreached;
  const reason = isUntrusted(code)
    ? `the certificate of ${endpoint} is not trusted (${message}); ${service.ifUntrusted}`
    : `${service.name} cannot be reached at ${endpoint} (${message}); ${advice}`;
  return new ServiceError(reason, { status: 0, code, endpoint, cause });
}

export const throttled =
  "the service has throttled requests for too long; try again later, or with fewer workers";

export function send(
  origin: string,
  request: { readonly method: string; readonly path: string; readonly headers: OutgoingHttpHeaders },
  body: Uint8Array | undefined,
  settings: Connections,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const sent = openRequest(new URL(origin), request, settings);
    sent.on("response", (response) => {
      bodyOf(response, request.method === "HEAD").then(
        (bytes) => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: bytes }),
        reject,
      );
    });
    sent.on("error", reject);
    sent.end(body);
  });
}

/** Returns the checksum by which a service detects a body that was damaged in transit; undefined if FIPS mode forbids it. */
export function md5Of(body: Uint8Array): string | undefined {
  return getFips() ? undefined : createHash("md5").update(body).digest("base64");
}

export function queryText(query: Readonly<Record<string, string>>): string {
  return new URLSearchParams(query).toString().replaceAll("+", "%20");
}

/**
 * Percent-encodes everything but `/` and unreserved characters, so that no part of a key is interpreted as
 * URL syntax.
 */
export function encoded(key: string): string {
  return encodeURIComponent(key)
    .replaceAll("%2F", "/")
    .replaceAll(/[!'()*]/g, (each) => `%${each.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Returns the body as one buffer. If its length is known, it is copied only once. */
function bodyOf(response: IncomingMessage, isHead: boolean): Promise<Buffer> {
  const length = isHead ? 0 : Number(response.headers["content-length"]);
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const whole = Number.isNaN(length) ? undefined : Buffer.allocUnsafeSlow(length);
    let filled = 0;
    response.on("data", (chunk: Buffer) => {
      if (whole === undefined) chunks.push(chunk);
      else filled += copyBuffer(chunk, whole, filled);
    });
    response.on("end", () => resolve(whole?.subarray(0, filled) ?? Buffer.concat(chunks)));
    response.on("error", reject);
  });
}
