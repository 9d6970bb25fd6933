/** Finds the catalog in the environment, and proves to it who is asking: by a token, OAuth client credentials or AWS's signatures. */
import { createHash } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import { checkedEndpoint, proxiesOf, Renewed, s3Access, type Variables } from "@fanfold/stores";
import aws4 from "aws4";
import { ask, type Request } from "./requests.js";

interface Token {
  readonly token: string;
  readonly expiresMs: number | undefined;
}

export class Login {
  /** The catalog's address, without a final slash. */
  readonly url: string;
  readonly warehouse: string | undefined;
  readonly connections: Request["connections"];
  /** The user's own headers, for each request to the catalog. */
  readonly headers: Request["headers"];
  readonly #variables: Variables;
  #token: Renewed<Token> | undefined;

  /** @throws `USAGE` */
  constructor(variables: Variables) {
    const { ICEBERG_CATALOG_URL: url, ICEBERG_CLIENT_ID: id, ICEBERG_CLIENT_SECRET: secret } = variables;
    if (!url)
      throw new FanfoldError(
        "USAGE",
        "iceberg({ table }) needs a catalog. Set ICEBERG_CATALOG_URL to the address of its REST API, also where the workers run.",
      );
    if (id && !secret) throw new FanfoldError("USAGE", "ICEBERG_CLIENT_ID needs ICEBERG_CLIENT_SECRET.");
    const logins = ["ICEBERG_TOKEN", "ICEBERG_CLIENT_SECRET", "ICEBERG_SIGV4"].filter(
      (name) => variables[name],
    );
    if (logins.length > 1) throw new FanfoldError("USAGE", `Set only one of ${logins.join(" and ")}.`);
    if (/[^ -~]/.test(variables["ICEBERG_TOKEN"]?.trim() ?? ""))
      throw new FanfoldError("USAGE", "ICEBERG_TOKEN has a character that no token can have.");
    this.url = catalogUrl(url);
    this.warehouse = variables["ICEBERG_WAREHOUSE"] || undefined;
    this.connections = { proxies: proxiesOf(variables) };
    this.headers = headersIn(variables["ICEBERG_HEADERS"] ?? "");
    this.#variables = variables;
  }

  /** Drops a token that the catalog has refused. Returns whether another one can be had. */
  renew(): boolean {
    this.#token = undefined;
    return Boolean(this.#variables["ICEBERG_CLIENT_SECRET"]);
  }

  /** Returns the request's headers with the proof. */
  async headersFor(request: Request): Promise<Request["headers"]> {
    const { ICEBERG_TOKEN: token, ICEBERG_CLIENT_SECRET: secret, ICEBERG_SIGV4: service } = this.#variables;
    if (service) return await signed(request, service);
    if (!secret) return { ...request.headers, ...(token && { authorization: `Bearer ${token.trim()}` }) };
    this.#token ??= new Renewed(() => this.#fetchToken(secret));
    return { ...request.headers, authorization: `Bearer ${(await this.#token.get()).token}` };
  }

  /** Follows section 4.4 of RFC 6749, with the credentials in the body as the REST specification has them. */
  async #fetchToken(secret: string): Promise<Token> {
    const { ICEBERG_CLIENT_ID: id, ICEBERG_SCOPE: scope, ICEBERG_OAUTH_URL: url } = this.#variables;
    const form = { grant_type: "client_credentials", ...(id && { client_id: id }), client_secret: secret };
    const startedMs = Date.now();
    const answer = await ask<{ access_token?: string; expires_in?: number | string }>({
      method: "POST",
      url: new URL(url ? checkedEndpoint(url, "OAuth", "ICEBERG_OAUTH_URL") : `${this.url}/v1/oauth/tokens`),
      headers: { ...(!url && this.headers), "content-type": "application/x-www-form-urlencoded" },
      body: new URLSearchParams({ ...form, scope: scope || "catalog" }).toString(),
      connections: this.connections,
    }).catch((cause: Error) => {
      const message = `The login to the Iceberg catalog has failed: ${cause.message}. Check ICEBERG_CLIENT_ID, ICEBERG_CLIENT_SECRET, ICEBERG_SCOPE and ICEBERG_OAUTH_URL.`;
      throw new FanfoldError("INPUT_UNREADABLE", message, { cause });
    });
    if (typeof answer?.access_token !== "string")
      throw new FanfoldError(
        "INPUT_UNREADABLE",
        "The login to the Iceberg catalog has given no access token.",
      );
    const seconds = Number(answer.expires_in);
    return { token: answer.access_token, expiresMs: seconds > 0 ? startedMs + 1000 * seconds : undefined };
  }
}

export function catalogUrl(url: string): string {
  return checkedEndpoint(url, "the Iceberg catalog", "ICEBERG_CATALOG_URL").replace(/\/+$/, "");
}

function headersIn(text: string): Request["headers"] {
  const entries = text.split("\n").flatMap((line, at) => {
    if (line.trim() === "") return [];
    const [, name, value] = /^([\w-]+): *([ -~]*)$/.exec(line.trim()) ?? [];
    if (name !== undefined) return [[name.toLowerCase(), value!] as const];
    // The message leaves out the line, because it may contain a secret.
    throw new FanfoldError("USAGE", `Line ${at + 1} of ICEBERG_HEADERS must look like this: Name: value`);
  });
  return Object.fromEntries(entries);
}

async function signed(
  { method, url, headers, body = "" }: Request,
  service: string,
): Promise<Request["headers"]> {
  const access = await s3Access();
  if (access.lacks !== undefined) throw new FanfoldError("USAGE", `ICEBERG_SIGV4 is set. ${access.lacks}`);
  const region = /\.([a-z]{2}(?:-[a-z]+)+-\d+)\.amazonaws\.com/.exec(url.hostname)?.[1] ?? access.region;
  const hash = { "x-amz-content-sha256": createHash("sha256").update(body).digest("hex") };
  const request = { method, host: url.host, path: url.pathname + url.search, service, region, body };
  return aws4.sign({ ...request, headers: { ...headers, ...hash } }, access).headers as Request["headers"];
}
