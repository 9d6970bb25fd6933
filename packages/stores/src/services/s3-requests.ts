/** Sends signed requests to S3. */

import { createHash } from "node:crypto";
import { FanfoldError, withFlags } from "@fanfold/job";
import aws4 from "aws4";
import { textOf } from "../places/s3-xml.js";
import { classOf } from "../requests/request-turn.js";
import { ServiceError } from "../requests/service-error.js";
import {
  type Answer,
  cutAnswer,
  encoded,
  md5Of,
  queryText,
  send,
  type Try,
  throttled,
  withRetries,
} from "../requests/service-requests.js";
import { grantFor } from "./granted-access.js";
import { type S3Access, s3Access } from "./s3-access.js";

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

const service: Try["service"] = {
  name: "S3",
  get ifUnreached(): string {
    return withFlags`is --s3-endpoint right?`;
  },
  ifUntrusted: "set AWS_CA_BUNDLE to the certificate authorities to trust",
};

/** The actual regions of buckets that are not in the configured region, by the settings and the bucket. */
const regions = new Map<string, string>();

/** @throws `ServiceError` if the request still fails after all retries; the errors of `s3Access` */
export function askS3(bucket: string, request: S3Request): Promise<Answer> {
  const { method, query = {} } = request;
  const kind = classOf(method, "uploads" in query || "partNumber" in query);
  return withRetries(
    kind,
    async () => {
      const access = await accessTo(bucket, request.key);
      if (access.lacks !== undefined && !["GET", "HEAD"].includes(request.method))
        throw new FanfoldError("USAGE", access.lacks);
      const { origin } = placeOf(bucket, access);
      return {
        service,
        origin,
        send: () => askInRegion(bucket, request, access),
        refusalOf: (answer) =>
          answer.status >= 200 && answer.status < 300 && !hasFailedLate(request, answer)
            ? undefined
            : refusalOf(answer, origin, access),
        mayHaveExpired: (refusal) => mayHaveExpired(refusal, access),
      };
    },
    request.beforeRetry,
  );
}

async function accessTo(bucket: string, key: string | undefined): Promise<S3Access> {
  const [own, grant] = [await s3Access(), await grantFor(bucket, key)];
  if (grant === undefined) return own;
  const { lacks: _lacks, sessionToken: _token, ...settings } = own;
  return { ...settings, ...grant };
}

async function askInRegion(bucket: string, request: S3Request, access: S3Access): Promise<Answer> {
  const key = `${access.endpoint} ${access.region} ${bucket}`;
  const region = regions.get(key) ?? access.region;
  const answer = await askOnce(bucket, request, { ...access, region });
  const actual = answer.headers["x-amz-bucket-region"];
  if (answer.status < 300 || access.endpoint !== undefined || typeof actual !== "string" || actual === region)
    return answer;
  regions.set(key, actual);
  return askOnce(bucket, request, { ...access, region: actual });
}

/**
 * Returns whether a response with status 200 reports a failure in its body. S3 sends that status before it
 * has assembled an upload.
 */
function hasFailedLate({ hasResult }: S3Request, { body }: Answer): boolean {
  if (hasResult === undefined) return false;
  // Check only the suffix of the root element's name, because services differ in the rest.
  const root = /<(\w+)[\s>]/.exec(body.toString("latin1"))?.[1] ?? "";
  return !/(?:Result|Output|Response)$/.test(root) || !body.includes(`</${root}>`);
}

/**
 * Returns whether an error may be caused by expired temporary credentials. It cannot be certain, because a
 * response to `HEAD` has only a status and no error code.
 */
function mayHaveExpired({ code }: ServiceError, { sessionToken }: S3Access): boolean {
  return sessionToken !== undefined && ["ExpiredToken", "HTTP 400"].includes(code);
}

function refusalOf({ status, body }: Answer, endpoint: string, { lacks }: S3Access): ServiceError {
  const text = body.toString();
  const isCut = status < 300 && textOf(text, "Error") === undefined;
  const code = isCut ? cutAnswer : (textOf(text, "Code") ?? codesByStatus[status] ?? `HTTP ${status}`);
  const message = isCut ? "the response is truncated" : (textOf(text, "Message") ?? code);
  const known = lacks !== undefined && status === 403 ? `it is not public. ${lacks}` : reasons[code];
  // The service's message names the missing permission, such as one for a KMS key.
  const detail = code === "AccessDenied" && !/^Access ?Denied\.?$|^$/.test(message) ? `: ${message}` : "";
  const reason =
    known === undefined
      ? `S3 at ${endpoint} says ${code}: ${message}`
      : `${known} (${code} from ${endpoint}${detail})`;
  return new ServiceError(reason, { status, code, endpoint });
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
  SlowDown: throttled,
};

/** Error codes for responses to `HEAD`, which have no body. */
const codesByStatus: Readonly<Record<number, string>> = {
  403: "Forbidden",
  404: "NoSuchKey",
  412: "PreconditionFailed",
};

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
  const md5 = body !== undefined && method === "PUT" ? md5Of(body) : undefined;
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
    ...(md5 === undefined ? {} : { "Content-MD5": md5 }),
    // With this hash, the service refuses a body that was damaged in transit.
    "X-Amz-Content-Sha256": createHash("sha256")
      .update(body ?? "")
      .digest("hex"),
  };
}

function askOnce(bucket: string, request: S3Request, access: S3Access): Promise<Answer> {
  const { method, key, query = {}, body, acceptsGzip } = request;
  const place = placeOf(bucket, access);
  const asked = queryText(query);
  const path = `${place.path}/${key === undefined ? "" : encoded(key)}${asked === "" ? "" : `?${asked}`}`;
  const { host } = new URL(place.origin);
  const plain = {
    service: "s3",
    region: access.region,
    method,
    host,
    path,
    headers: headersOf(request, access),
  };
  const signed =
    access.lacks === undefined
      ? aws4.sign(plain, access)
      : { path, headers: { ...plain.headers, Host: host } };
  // `Accept-Encoding` is not signed, because proxies and Google Cloud Storage change it.
  const headers = { ...signed.headers, ...(acceptsGzip ? { "Accept-Encoding": "gzip" } : {}) };
  return send(place.origin, { method, path: signed.path ?? path, headers }, body, access);
}
