/**
 * Sends signed requests to S3. They are retried after server errors (5xx), `SlowDown`, and broken or silent
 * connections. The backoff is exponential with jitter, so that many workers do not retry at once.
 */
import { createHash, getFips } from "node:crypto";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { setTimeout } from "node:timers/promises";
import { type Backoff, backoffMs, FanfoldError } from "@fanfold/job";
import aws4 from "aws4";
import { osCodeOf } from "../os-error.js";
import { openRequest } from "./http-connections.js";
import { type S3Access, s3Access } from "./s3-access.js";
import { isUntrusted, S3Error } from "./s3-error.js";
import { textOf } from "./s3-xml.js";

export interface S3Request {
  readonly method: "GET" | "HEAD" | "PUT" | "POST" | "DELETE";
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
  /**
   * Whether the response is an XML document. A successful response with an incomplete document was truncated,
   * and the request is retried.
   */
  readonly hasResult?: true;
  readonly acceptsGzip?: boolean;
  readonly beforeRetry?: (() => Promise<void>) | undefined;
}

export interface S3Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** The number of tries that AWS recommends for 5xx responses. */
const triesMax = 10;
/**
 * The number of tries if connections are refused or the name does not resolve. It is lower, because the
 * endpoint is probably misspelt and the user is waiting for the error.
 */
const unreachableTriesMax = 4;
const expiredTriesMax = 3;
const expiredWaitMs = 1_000;
const backoff: Backoff = { firstMs: 50, maxMs: 10_000 };

/** The actual regions of buckets that are not in the configured region. */
const regions = new Map<string, string>();

/** @throws `S3Error` if the request still fails after all retries; the errors of `s3Access` */
export async function askS3(bucket: string, request: S3Request): Promise<S3Answer> {
  for (let tries = 1; ; tries += 1) {
    const access = await s3Access();
    if (tries > 1) await request.beforeRetry?.();
    const region = regions.get(bucket) ?? access.region;
    let failure: S3Error;
    try {
      const answer = await askOnce(bucket, request, { ...access, region });
      if (answer.status >= 200 && answer.status < 300 && !hasFailedLate(request, answer)) return answer;
      const actual = answer.headers["x-amz-bucket-region"];
      if (access.endpoint === undefined && typeof actual === "string" && actual !== region) {
        regions.set(bucket, actual);
        continue;
      }
      failure = refusalOf(answer, placeOf(bucket, access).origin);
    } catch (error) {
      if (error instanceof FanfoldError) throw error;
      failure = unreached(error, placeOf(bucket, access).origin);
    }
    // Wait and retry if the credentials may have expired, because they may be about to be renewed.
    if (tries <= expiredTriesMax && mayHaveExpired(failure, access)) {
      await setTimeout(expiredWaitMs);
      continue;
    }
    const most = isUnreachable(failure) ? unreachableTriesMax : triesMax;
    if (tries >= most || !isTransient(failure)) throw failure;
    await setTimeout(Math.random() * backoffMs(backoff, tries));
  }
}

/**
 * Returns whether a response with status 200 reports a failure in its body. S3 sends that status before it
 * has assembled an upload.
 */
function hasFailedLate({ hasResult }: S3Request, { body }: S3Answer): boolean {
  if (hasResult === undefined) return false;
  // Check only the suffix of the root element's name, because services differ in the rest.
  const root = /<(\w+)[\s>]/.exec(body.toString("latin1"))?.[1] ?? "";
  return !/(?:Result|Output|Response)$/.test(root) || !body.includes(`</${root}>`);
}

function isTransient({ status, code }: S3Error): boolean {
  if (status === 0 || status >= 500 || status === 429 || status === 408) return status !== 501;
  return ["RequestTimeout", "SlowDown", "InternalError", cutAnswer].includes(code);
}

const cutAnswer = "IncompleteAnswer";

function isUnreachable({ code }: S3Error): boolean {
  return ["ECONNREFUSED", "ENOTFOUND", "EHOSTUNREACH", "ENETUNREACH"].includes(code) || isUntrusted(code);
}

/**
 * Returns whether an error may be caused by expired temporary credentials. It cannot be certain, because a
 * response to `HEAD` has only a status and no error code.
 */
function mayHaveExpired({ code }: S3Error, { sessionToken }: S3Access): boolean {
  return sessionToken !== undefined && ["ExpiredToken", "HTTP 400"].includes(code);
}

function refusalOf({ status, body }: S3Answer, endpoint: string): S3Error {
  const text = body.toString();
  if (status < 300 && textOf(text, "Error") === undefined)
    return new S3Error("the response is truncated", { status, code: cutAnswer, endpoint });
  const code = textOf(text, "Code") ?? codesByStatus[status] ?? `HTTP ${status}`;
  return new S3Error(textOf(text, "Message") ?? code, { status, code, endpoint });
}

/** Error codes for responses to `HEAD`, which have no body. */
const codesByStatus: Readonly<Record<number, string>> = {
  403: "Forbidden",
  404: "NoSuchKey",
  412: "PreconditionFailed",
};

function unreached(error: unknown, endpoint: string): S3Error {
  const code = osCodeOf(error) ?? "ECONNRESET";
  return new S3Error((error as Error).message, { status: 0, code, endpoint, cause: error });
}

function placeOf(
  bucket: string,
  { endpoint, region, addressing, awsService = "s3" }: S3Access,
): { readonly origin: string; readonly path: string } {
  const aws = `https://${awsService}.${region}.amazonaws.com${region.startsWith("cn-") ? ".cn" : ""}`;
  const { protocol, host, pathname } = new URL(endpoint ?? aws);
  const path = pathname.replace(/\/$/, "");
  // By default, put a bucket name with dots into the path, because AWS's certificates do not cover such host
  // names.
  const isVirtual =
    addressing === undefined ? endpoint === undefined && !bucket.includes(".") : addressing === "virtual";
  return isVirtual
    ? { origin: `${protocol}//${bucket}.${host}`, path }
    : { origin: `${protocol}//${host}`, path: `${path}/${bucket}` };
}

/** The headers that S3 refuses on any request that does not create an object. */
const creationHeader =
  /^(?:x-amz-(?:server-side-encryption(?!-customer)|storage-class|acl|grant-|tagging|meta-|object-lock-)|cache-control)/;

function headersOf(
  { method, key, query = {}, headers, body }: S3Request,
  access: S3Access,
): Record<string, string | number> {
  const creates = key !== undefined && (method === "PUT" ? !("uploadId" in query) : "uploads" in query);
  return {
    ...Object.fromEntries(
      Object.entries(access.headers ?? {}).filter(([name]) => creates || !creationHeader.test(name)),
    ),
    ...headers,
    ...(body === undefined
      ? {}
      : { "Content-Type": "application/octet-stream", "Content-Length": body.length }),
    // Buckets with Object Lock require this header.
    ...(body !== undefined && method === "PUT" && !getFips()
      ? { "Content-MD5": createHash("md5").update(body).digest("base64") }
      : {}),
    // With this hash, the service refuses a body that was damaged in transit.
    "X-Amz-Content-Sha256": createHash("sha256")
      .update(body ?? "")
      .digest("hex"),
  };
}

function askOnce(bucket: string, request: S3Request, access: S3Access): Promise<S3Answer> {
  const { method, key, query = {}, body, acceptsGzip } = request;
  const place = placeOf(bucket, access);
  const service = new URL(place.origin);
  const asked = new URLSearchParams(query).toString().replaceAll("+", "%20");
  const path = `${place.path}/${key === undefined ? "" : encoded(key)}${asked === "" ? "" : `?${asked}`}`;
  const signed = aws4.sign(
    {
      service: "s3",
      region: access.region,
      method,
      host: service.host,
      path,
      headers: headersOf(request, access),
    },
    access,
  );
  // `Accept-Encoding` is not signed, because proxies and Google Cloud Storage change it.
  const headers = { ...signed.headers, ...(acceptsGzip ? { "Accept-Encoding": "gzip" } : {}) };
  return new Promise((resolve, reject) => {
    const sent = openRequest(service, { method, path: signed.path ?? path, headers }, access);
    sent.on("response", (response) => {
      bodyOf(response, method === "HEAD").then(
        (bytes) => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: bytes }),
        reject,
      );
    });
    sent.on("error", reject);
    sent.end(body);
  });
}

/**
 * Percent-encodes everything but `/` and unreserved characters, so that no part of a key is interpreted as
 * URL syntax.
 */
function encoded(key: string): string {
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
      else filled += chunk.copy(whole, filled);
    });
    response.on("end", () => resolve(whole?.subarray(0, filled) ?? Buffer.concat(chunks)));
    response.on("error", reject);
  });
}
