/** Sends authorized requests to the JSON API of Google Cloud Storage. */

import { FanfoldError } from "@fanfold/job";
import { classOf } from "../requests/request-turn.js";
import { ServiceError } from "../requests/service-error.js";
import {
  type Answer,
  cutAnswer,
  queryText,
  send,
  type Try,
  throttled,
  withRetries,
} from "../requests/service-requests.js";
import { type GoogleAccess, googleAccess } from "./google-access.js";

export interface GoogleRequest {
  readonly method: "GET" | "POST" | "DELETE";
  /** Already encoded. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Whether the response is JSON. If it is not valid, it was truncated, and the request is retried. */
  readonly hasResult?: true;
  readonly beforeRetry?: (() => Promise<void>) | undefined;
}

const service: Try["service"] = {
  name: "Google Cloud Storage",
  ifUnreached: "is STORAGE_EMULATOR_HOST set, or a proxy needed?",
  ifUntrusted: "set NODE_EXTRA_CA_CERTS to the certificate authorities to trust",
};

/** @throws `ServiceError`; `USAGE` for invalid settings, and for a change without credentials */
export function askGoogle(request: GoogleRequest): Promise<Answer> {
  const { method, query = {}, body } = request;
  const path = [request.path, queryText(query)].filter(Boolean).join("?");
  const kind = classOf(method);
  return withRetries(
    kind,
    async () => {
      const access = await googleAccess();
      const { endpoint: origin = "https://storage.googleapis.com", token, lacks } = access;
      if (lacks !== undefined && method !== "GET") throw new FanfoldError("USAGE", lacks);
      const headers = {
        ...request.headers,
        ...(body !== undefined && { "content-length": body.length }),
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
      };
      return {
        service,
        origin,
        send: () => send(origin, { method, path, headers }, body, access),
        refusalOf: (answer) => refusalOf(answer, request, origin, access),
        mayHaveExpired: ({ status }) => token !== undefined && status === 401,
      };
    },
    request.beforeRetry,
  );
}

const reasons: Readonly<Record<number, string>> = {
  401: "the workers' credentials are wrong or have expired, or the clock of this machine is wrong",
  403: "the credentials of the workers do not allow it",
  // Callers handle a missing object themselves.
  404: "there is no such bucket",
  429: throttled,
};

function refusalOf(
  { status, body }: Answer,
  { hasResult }: GoogleRequest,
  endpoint: string,
  { lacks }: GoogleAccess,
): ServiceError | undefined {
  if (status < 300) {
    if (hasResult === undefined || parsed(body) !== undefined) return undefined;
    return new ServiceError(`the response of ${endpoint} is truncated`, {
      status,
      code: cutAnswer,
      endpoint,
    });
  }
  const code = `HTTP ${status}`;
  // The service's message names the account and the missing permission.
  const message = parsed(body)?.error?.message;
  const known =
    lacks !== undefined && [401, 403].includes(status) ? `it is not public. ${lacks}` : reasons[status];
  const detail = typeof message === "string" ? `: ${message}` : "";
  const reason =
    known === undefined
      ? `${service.name} at ${endpoint} says ${code}${detail}`
      : `${known} (${code} from ${endpoint}${detail})`;
  return new ServiceError(reason, { status, code, endpoint });
}

function parsed(body: Buffer): { readonly error?: { readonly message?: unknown } } | undefined {
  try {
    return JSON.parse(body.toString()) ?? undefined;
  } catch {
    return undefined;
  }
}
