/** Sends authorized requests to Azure Blob Storage. */

import { createHmac } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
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
import { type AzureAccess, azureAccess, howToAuthorize } from "./azure-access.js";

export interface AzureRequest {
  readonly method: "GET" | "HEAD" | "PUT" | "DELETE";
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
  /** With names in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The key of the blob to copy. */
  readonly source?: string;
  /** The root element of the response. If it is not closed, the request is retried. */
  readonly root?: string;
  readonly beforeRetry?: (() => Promise<void>) | undefined;
}

const service: Try["service"] = {
  name: "Azure",
  ifUnreached: "is the name of the storage account right?",
  ifUntrusted: "set NODE_EXTRA_CA_CERTS to the certificate authorities to trust",
};

const version = "2021-12-02";

/**
 * @param bucket a container, or `container@account.dfs.core.windows.net`
 * @throws `ServiceError`; `USAGE` for invalid settings, and for a change without credentials
 */
export function askAzure(bucket: string, request: AzureRequest): Promise<Answer> {
  const [container = "", host] = bucket.split("@");
  const kind = classOf(request.method, request.query?.["comp"] === "block");
  return withRetries(
    kind,
    async () => {
      const access = forHost(await azureAccess(), host);
      const { endpoint, lacks, token } = access;
      if (endpoint === undefined)
        throw new FanfoldError(
          "USAGE",
          `az://${container} needs a storage account. ${howToAuthorize} Or name it in the path: abfss://${container}@ACCOUNT.dfs.core.windows.net/.`,
        );
      if (lacks !== undefined && !["GET", "HEAD"].includes(request.method))
        throw new FanfoldError("USAGE", lacks);
      const { origin, pathname } = new URL(endpoint);
      return {
        service,
        origin,
        send: () => askOnce(origin, `${pathname.replace(/\/$/, "")}/${container}`, request, access),
        refusalOf: (answer) => refusalOf(answer, request, origin, access),
        mayHaveExpired: ({ status }) => token !== undefined && status === 401,
      };
    },
    request.beforeRetry,
  );
}

/** Returns the access to the account that a path names. */
function forHost(access: AzureAccess, host: string | undefined): AzureAccess {
  const [account, , ...suffix] = host?.split(".") ?? [];
  if (account === undefined || account === access.account) return access;
  const other = { ...access, account, endpoint: `https://${account}.blob.${suffix.join(".")}` };
  if (access.account === undefined) return { ...other, endpoint: access.endpoint ?? other.endpoint };
  if ((access.key ?? access.sas) === undefined) return other;
  const lacks = `The workers' credentials for Azure are for the account ${access.account}, not ${account}.`;
  return { ...other, key: undefined, sas: undefined, lacks };
}

function askOnce(origin: string, root: string, request: AzureRequest, access: AzureAccess): Promise<Answer> {
  const { method, key, query = {}, body, source } = request;
  const sas = access.key === undefined ? access.sas : undefined;
  const withQuery = (path: string, text = ""): string =>
    [path, [text, sas].filter(Boolean).join("&")].filter(Boolean).join("?");
  const path = key === undefined ? root : `${root}/${encoded(key)}`;
  const md5 = body?.length ? md5Of(body) : undefined;
  const headers: Record<string, string> = {
    ...request.headers,
    "x-ms-version": version,
    "x-ms-date": new Date().toUTCString(),
    ...(method === "PUT" && { "content-length": String(body?.length ?? 0) }),
    ...(md5 !== undefined && { "content-md5": md5 }),
    ...(source !== undefined && { "x-ms-copy-source": withQuery(`${origin}${root}/${encoded(source)}`) }),
  };
  if (access.key !== undefined)
    headers["authorization"] =
      `SharedKey ${access.account}:${signatureOf({ method, query, headers }, path, access)}`;
  else if (access.token !== undefined) headers["authorization"] = `Bearer ${access.token}`;
  return send(origin, { method, path: withQuery(path, queryText(query)), headers }, body, access);
}

/** The standard headers whose values are signed, in their order. */
const signedHeaders = [
  "content-encoding",
  "content-language",
  "content-length",
  "content-md5",
  "content-type",
  "date",
  "if-modified-since",
  "if-match",
  "if-none-match",
  "if-unmodified-since",
  "range",
] as const;

function signatureOf(
  { method, query, headers }: Required<Pick<AzureRequest, "method" | "query" | "headers">>,
  path: string,
  { account, key }: AzureAccess,
): string {
  const lines = (values: Readonly<Record<string, string>>, prefix: string): string[] =>
    Object.keys(values)
      .filter((name) => name.startsWith(prefix))
      .sort()
      .map((name) => `${name}:${values[name]}`);
  const standard = signedHeaders.map((name) =>
    name === "content-length" && headers[name] === "0" ? "" : (headers[name] ?? ""),
  );
  const text = [
    method,
    ...standard,
    ...lines(headers, "x-ms-"),
    `/${account}${path}`,
    ...lines(query, ""),
  ].join("\n");
  return createHmac("sha256", Buffer.from(key!, "base64")).update(text).digest("base64");
}

const reasons: Readonly<Record<string, string>> = {
  ContainerNotFound: "there is no such container",
  AuthenticationFailed:
    "the workers' key is wrong, their SAS token is wrong or has expired, or the clock of this machine is wrong",
  InvalidAuthenticationInfo: "the workers' token is not valid for this account, or has expired",
  AuthorizationFailure: "the workers' credentials or the account's firewall do not allow it",
  AuthorizationPermissionMismatch: "the credentials of the workers do not allow it",
  ServerBusy: throttled,
};

function refusalOf(
  { status, headers, body }: Answer,
  { root }: AzureRequest,
  endpoint: string,
  { lacks }: AzureAccess,
): ServiceError | undefined {
  if (status < 300) {
    if (
      root === undefined ||
      body.includes(`</${root}>`) ||
      new RegExp(`<${root}\\s*/>`).test(body.toString())
    )
      return undefined;
    return new ServiceError(`the response of ${endpoint} is truncated`, {
      status,
      code: cutAnswer,
      endpoint,
    });
  }
  const text = body.toString();
  const code = String(headers["x-ms-error-code"] ?? textOf(text, "Code") ?? `HTTP ${status}`);
  // An anonymous request cannot tell a private container from a missing one.
  const isPrivate =
    lacks !== undefined &&
    [401, 403, 404, 409].includes(status) &&
    !/^(?:Blob|Container)NotFound$/.test(code);
  const known = isPrivate ? `it is not public. ${lacks}` : reasons[code];
  // Later lines and elements of the message may quote a signature.
  const message = textOf(text, "Message")?.split("\n")[0] ?? `status ${status}`;
  const reason =
    known === undefined
      ? `Azure at ${endpoint} says ${code}: ${message}`
      : `${known} (${code} from ${endpoint})`;
  return new ServiceError(reason, { status, code, endpoint });
}
