/** Sends requests to a REST catalog, with the connections and retries of the stores. */
import { type Answer, ServiceError, sendRequest, withRetries } from "@fanfold/stores";
import { parseJson } from "../format/metadata.js";

export interface Request {
  readonly method: "GET" | "POST";
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly connections: Parameters<typeof sendRequest>[3];
}

export interface Sending {
  /** Is called for each try. */
  headersFor?(request: Request): Promise<Request["headers"]>;
  /** Is called if the login is refused. It returns whether another try may succeed. */
  renew?(): boolean;
  /** Runs before a request is sent again after a transient failure. It may throw to prevent that. */
  readonly beforeRetry?: (() => Promise<void>) | undefined;
  /** Set for a commit, whose answer repeats all snapshots of the table, and is not worth parsing. */
  readonly ignoresAnswer?: true;
  /** Set if the table's `snapshot-log` is needed. */
  readonly keepsLog?: boolean;
}

const service = {
  name: "the Iceberg catalog",
  ifUnreached: "is ICEBERG_CATALOG_URL right?",
  ifUntrusted: "add its authority with NODE_EXTRA_CA_CERTS",
} as const;

/** The catalog's own status for an expired token. */
const tokenExpired = 419;
const reasonCharsMax = 500;

/** Returns the JSON of the answer. @throws `ServiceError` */
export async function ask<T>(request: Request, sending: Sending = {}): Promise<T> {
  const { method, url, body, connections } = request;
  const answer = await withRetries(
    "read",
    async () => {
      const headers = (await sending.headersFor?.(request)) ?? request.headers;
      const bytes = body === undefined ? undefined : Buffer.from(body);
      return {
        service,
        origin: url.origin,
        send: () =>
          sendRequest(url.origin, { method, path: url.pathname + url.search, headers }, bytes, connections),
        refusalOf: (each) => refusalOf(each, url.origin),
        mayHaveExpired: ({ status }) =>
          (status === 401 || status === tokenExpired) && sending.renew?.() === true,
      };
    },
    sending.beforeRetry,
  );
  if (sending.ignoresAnswer && /^\s*\{\s*"/.test(answer.body.toString("latin1", 0, 64))) return {} as T;
  const json = jsonIn<T>(answer, sending.keepsLog);
  if (json !== undefined) return json;
  const message = `${url.origin}${url.pathname} does not answer with JSON; ${service.ifUnreached}`;
  throw new ServiceError(message, { status: answer.status, code: "NotJson", endpoint: url.origin });
}

function refusalOf(answer: Answer, endpoint: string): ServiceError | undefined {
  const { status } = answer;
  if (status >= 200 && status < 300) return undefined;
  // The catalog, OAuth and AWS each have their own form.
  const { error, error_description: description, message } = Object(jsonIn(answer));
  const [code, reason] = [error?.type ?? error, error?.message ?? description ?? message ?? error];
  const said = typeof reason === "string" ? `: ${reason.slice(0, reasonCharsMax).replace(/\.$/, "")}` : "";
  return new ServiceError(`${endpoint} answers ${status}${said}`, {
    status,
    code: String(code ?? ""),
    endpoint,
  });
}

function jsonIn<T>({ body }: Answer, keepsLog = false): T | undefined {
  try {
    return parseJson<T>(body, keepsLog);
  } catch {
    return undefined;
  }
}
