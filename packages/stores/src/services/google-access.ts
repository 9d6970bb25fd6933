/// <reference path="./credential-libraries.d.ts" />
/** Finds the credentials for Google Cloud Storage: a token, the key of a service account, or whatever Google's library finds. */
import { sign } from "node:crypto";
import { readFile } from "node:fs/promises";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf } from "../os-error.js";
import { type Expiring, givenAccess, Renewed } from "../places/store-access.js";
import { checkedEndpoint, type Proxies, proxiesOf } from "../requests/s3-settings.js";
import { currentVariables } from "../store-run.js";
import { type Variables, variableNames } from "../store-variables.js";
import { AccessSources } from "./access-sources.js";

export interface GoogleAccess extends Expiring {
  /** The URL of a service other than Google's. */
  readonly endpoint?: string | undefined;
  readonly token?: string | undefined;
  readonly proxies?: Proxies | undefined;
}

const scope = "https://www.googleapis.com/auth/devstorage.read_write";
/** The longest life of a token that Google accepts. */
const tokenSeconds = 3600;
const howToAuthorize =
  "Set GOOGLE_APPLICATION_CREDENTIALS to the key file of a service account, where the workers run.";

const sources = new AccessSources(
  variableNames.google,
  (variables, afterSearch) => new Renewed(() => findGoogleAccess(variables).finally(afterSearch)),
);

/** @throws `USAGE` if a setting is invalid */
export async function googleAccess(): Promise<GoogleAccess> {
  return givenAccess<GoogleAccess>("gs") ?? sources.current().get();
}

export async function googleVariables(): Promise<Variables> {
  return { STORAGE_EMULATOR_HOST: endpointIn(currentVariables()) };
}

/** @throws `USAGE` */
export async function findGoogleAccess(variables: Variables): Promise<GoogleAccess> {
  const settings = { endpoint: endpointIn(variables), proxies: proxiesOf(variables) };
  const [token, path] = [variables["GOOGLE_OAUTH_ACCESS_TOKEN"], variables["GOOGLE_APPLICATION_CREDENTIALS"]];
  if (token) return { ...settings, token: token.trim() };
  const signed = path ? await tokenOfKey(path) : undefined;
  // Like Google's own clients, look for no credentials for an emulator.
  if (signed !== undefined || (settings.endpoint !== undefined && !path)) return { ...settings, ...signed };
  return { ...settings, ...(await libraryToken()) };
}

function endpointIn({ STORAGE_EMULATOR_HOST: host }: Variables): string | undefined {
  if (!host) return undefined;
  return new URL(
    checkedEndpoint(
      host.includes("://") ? host : `http://${host}`,
      "Google Cloud Storage",
      "STORAGE_EMULATOR_HOST",
    ),
  ).origin;
}

/**
 * Returns a token that is signed with the key of a service account. The service accepts it without an exchange, and executors
 * never get the key. Returns undefined for other kinds of credential files.
 */
async function tokenOfKey(path: string): Promise<Pick<GoogleAccess, "token" | "expiresMs"> | undefined> {
  try {
    const file = JSON.parse(await readFile(path, "utf8")) as Readonly<Record<string, string>>;
    if (file["type"] !== "service_account") return undefined;
    const [email, iat] = [file["client_email"], Math.floor(Date.now() / 1000)];
    const parts = [
      { alg: "RS256", typ: "JWT", kid: file["private_key_id"] },
      { iss: email, sub: email, scope, iat, exp: iat + tokenSeconds },
    ];
    const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    const signature = sign("sha256", Buffer.from(text), file["private_key"]!).toString("base64url");
    return { token: `${text}.${signature}`, expiresMs: 1000 * (iat + tokenSeconds) };
  } catch (error) {
    // The variable may hold the key itself, and a parser's message may quote it.
    const reason = osCodeOf(error)?.match(/^E[A-Z]+$/)?.[0] ?? "it is not a valid key in JSON";
    throw new FanfoldError(
      "USAGE",
      `The file that GOOGLE_APPLICATION_CREDENTIALS names cannot be used (${reason}).`,
    );
  }
}

async function libraryToken(): Promise<Pick<GoogleAccess, "token" | "expiresMs" | "lacks">> {
  const library = await import("google-auth-library").catch(() => undefined);
  if (library === undefined)
    return {
      lacks: `There are no credentials for Google Cloud here. ${howToAuthorize} For workload identity, a machine's service account and gcloud logins, install Google's library next to fanfold: npm install google-auth-library`,
    };
  try {
    const client = await new library.GoogleAuth({ scopes: scope }).getClient();
    const { token } = await client.getAccessToken();
    return { token: token ?? undefined, expiresMs: client.credentials.expiry_date ?? Date.now() + 600_000 };
  } catch (error) {
    return {
      lacks: `google-auth-library found no credentials on this machine (${(error as Error).message.split("\n")[0]}). ${howToAuthorize}`,
    };
  }
}
