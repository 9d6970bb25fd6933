/**
 * Opens a connection as libpq does. It tries each server, with and without TLS, until it finds one of the
 * requested kind, such as a primary.
 */
import type { ConnectionOptions } from "node:tls";
import { isTransientError } from "@fanfold/job";
import type { Client, ClientConfig } from "pg";
import {
  chosen,
  connectionSettings,
  type Endpoint,
  endpointsOf,
  passwordFor,
  type Settings,
} from "./connection-settings.js";
import { notConnected, whereFrom } from "./server-errors.js";
import { PostgresError } from "./server-options.js";
import { tlsAttempts } from "./tls-options.js";

const connectTimeoutSeconds = 30;
/** Load balancers drop connections that are idle for a few minutes, as one is during a long statement. */
const keepAliveSeconds = 60;
const versionLeast = 12;
const sessionKinds = ["any", "read-write", "read-only", "primary", "standby", "prefer-standby"] as const;
type SessionKind = (typeof sessionKinds)[number];

/** @throws `PostgresError` with the reason of each server */
export async function openConnection(urlFrom: string | undefined): Promise<Client> {
  const settings = connectionSettings(urlFrom);
  if (settings["gssencmode"] === "require")
    throw new PostgresError("gssencmode=require is not supported: use TLS");
  const wanted = chosen(settings, "target_session_attrs", sessionKinds);
  const endpoints = endpointsOf(settings);
  const errors: PostgresError[] = [];
  for (const kind of wanted === "prefer-standby" ? (["standby", "any"] as const) : [wanted]) {
    for (const endpoint of endpoints) {
      const client = await connectTo(settings, endpoint, kind, errors);
      if (client !== undefined) return client;
    }
  }
  const reasons = [...new Set(errors.map(({ message }) => message))].join("; ");
  const isAstray = errors.some(({ message }) => /^there is no |for a password/.test(message));
  const { code } = errors.find(isTransientError) ?? errors.at(-1)!;
  throw new PostgresError(isAstray ? `${reasons}: ${whereFrom()}` : reasons, code);
}

/** Ends a connection, which may be gone already. */
export async function close(client: Client): Promise<void> {
  await client.end().catch(() => undefined);
}

/** Connects to one server. On failure, it adds the reason to `errors` and returns undefined. */
async function connectTo(
  settings: Settings,
  endpoint: Endpoint,
  kind: SessionKind,
  errors: PostgresError[],
): Promise<Client | undefined> {
  const attempts = tlsAttempts(settings, endpoint);
  for (const ssl of attempts) {
    const { client, checkAuthentication } = await clientFor(settings, endpoint, ssl);
    let hasAnswered = false;
    let version = Number.NaN;
    client.connection.stream.once("data", () => (hasAnswered = true));
    client.connection.on("parameterStatus", ({ parameterName, parameterValue }) => {
      if (parameterName === "server_version") version = Number.parseInt(parameterValue, 10);
    });
    try {
      await client.connect();
      checkAuthentication();
      if (version < versionLeast)
        throw new PostgresError(
          `${placeOf(client)} runs PostgreSQL ${version}; Fanfold needs ${versionLeast} or newer`,
        );
      await checkKind(client, kind);
      return client;
    } catch (error) {
      // Destroy the socket, because a server that waits for the password, or is silent, would not answer a
      // normal `end()`.
      client.connection.stream.destroy();
      const lacksTls = /does not support SSL/.test(String(error));
      if (!lacksTls || attempts.length === 1) errors.push(notConnected(error, client));
      if (!hasAnswered || error instanceof PostgresError) break;
    }
  }
  return undefined;
}

async function clientFor(
  settings: Settings,
  endpoint: Endpoint,
  ssl: ConnectionOptions | false,
): Promise<{ readonly client: Client; checkAuthentication(): void }> {
  // Load the driver on first use, because the client that submits a job needs only its definition.
  const { default: pg } = await import("pg");
  const binding = chosen(settings, "channel_binding", ["disable", "prefer", "require"]);
  let method = "none";
  let isBound = false;
  const checkAuthentication = (): void => {
    if (binding === "require" && !isBound)
      throw new PostgresError(
        `${placeOf(client)} does not offer channel binding, which channel_binding requires`,
      );
    if (!isAllowed(method, settings["require_auth"]))
      throw new PostgresError(
        `${placeOf(client)} authenticates with "${method}", which require_auth does not allow`,
      );
  };
  const password = (): string => {
    checkAuthentication();
    const found = passwordFor(settings, endpoint);
    if (found !== undefined) return found;
    throw new PostgresError(`${placeOf(client)} asks ${settings.user} for a password, but none was given`);
  };
  const config = {
    ...configOf(settings, endpoint, ssl),
    password,
    enableChannelBinding: binding !== "disable",
  };
  const client: Client = new pg.Client(config);
  // Ignore errors on an idle connection. The next query fails instead.
  client.on("error", () => undefined);
  client.connection
    .on("authenticationCleartextPassword", () => (method = "password"))
    .on("authenticationMD5Password", () => (method = "md5"))
    .on("authenticationSASL", ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
      method = "scram-sha-256";
      isBound = ssl !== false && mechanisms.includes("SCRAM-SHA-256-PLUS");
    });
  return { client, checkAuthentication };
}

function configOf(
  settings: Settings,
  { address, port }: Endpoint,
  ssl: ConnectionOptions | false,
): ClientConfig {
  const seconds = (name: string, usual: number): number =>
    1_000 * (Number.parseInt(settings[name] ?? `${usual}`, 10) || 0);
  const { user, dbname, options, application_name = "fanfold", sslnegotiation = "postgres" } = settings;
  const negotiation = { sslnegotiation: ssl === false ? "postgres" : sslnegotiation } as ClientConfig;
  return {
    ...negotiation,
    host: address,
    port,
    user,
    database: dbname,
    ssl,
    options,
    application_name,
    connectionTimeoutMillis: seconds("connect_timeout", connectTimeoutSeconds),
    keepAlive: settings["keepalives"] !== "0",
    keepAliveInitialDelayMillis: seconds("keepalives_idle", keepAliveSeconds),
  };
}

/**
 * Whether an authentication method is allowed.
 * @param rule methods that are allowed, or methods after "!" that are not
 */
function isAllowed(method: string, rule: string | undefined): boolean {
  if (rule === undefined) return true;
  const listed = rule.split(",");
  return rule.startsWith("!") ? !listed.includes(`!${method}`) : listed.includes(method);
}

async function checkKind(client: Client, kind: SessionKind): Promise<void> {
  if (kind === "any") return;
  const isAboutWrites = kind.startsWith("read-");
  const { rows } = await client.query<{ answer: boolean }>(
    `SELECT ${isAboutWrites ? "current_setting('transaction_read_only')::bool" : "pg_is_in_recovery()"} AS answer`,
  );
  if (rows[0]!.answer === (kind === "read-only" || kind === "standby")) return;
  // Use the SQLSTATE for "cannot connect now", because a server of the right kind may appear after a
  // failover.
  throw new PostgresError(`${placeOf(client)} is not ${kind}, as target_session_attrs requires`, "57P03");
}

function placeOf({ host, port }: Client): string {
  return `${host}:${port}`;
}
