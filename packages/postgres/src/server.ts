/** Connections to a server, and its errors in words that say what to do. */
import { setTimeout as pause } from "node:timers/promises";
import { mayPass } from "@fanfold/job";
import type { Client } from "pg";
import { PostgresError, type ServerOptions } from "./server-options.js";

const connectTimeoutMs = 30_000;
const defaultVariable = "DATABASE_URL";

/** Calls `use` with a connection, which is closed when it is done. @throws `PostgresError` */
export async function withServer<T>(
  options: ConnectionOptions,
  use: (client: Client) => Promise<T>,
): Promise<T> {
  const client = await connect(options);
  try {
    return await use(client);
  } catch (error) {
    throw translated(error, client);
  } finally {
    await close(client);
  }
}

interface ConnectionOptions extends ServerOptions {
  /** How long to try again while there is no server, or it starts. Default: not at all. */
  readonly waitMs?: number;
}

const retryMs = 500;

export async function connect(options: ConnectionOptions): Promise<Client> {
  const untilMs = performance.now() + (options.waitMs ?? 0);
  for (;;) {
    try {
      return await connectOnce(options);
    } catch (error) {
      if (performance.now() >= untilMs || !mayPass(error)) throw error;
      await pause(retryMs);
    }
  }
}

async function connectOnce({ urlFrom }: ConnectionOptions): Promise<Client> {
  const url = urlOf(urlFrom);
  // Loaded with the first connection: the client of the job reads its definition only.
  const { default: pg } = await import("pg");
  let client: Client;
  try {
    client = new pg.Client({
      ...(url === undefined ? {} : { connectionString: url }),
      application_name: "fanfold",
      connectionTimeoutMillis: connectTimeoutMs,
      keepAlive: true,
    });
  } catch {
    // The error of its parser quotes the URL, and so the password.
    throw new PostgresError(
      `the variable ${urlFrom ?? defaultVariable} has no URL such as postgres://user:password@host:5432/database`,
    );
  }
  // A connection that breaks while nothing is asked of it: the next question fails.
  client.on("error", () => undefined);
  try {
    await client.connect();
  } catch (error) {
    await close(client);
    throw notConnected(error, client);
  }
  return client;
}

/** Ends a connection, which may be gone already. */
export async function close(client: Client): Promise<void> {
  await client.end().catch(() => undefined);
}

function urlOf(urlFrom: string | undefined): string | undefined {
  if (urlFrom === undefined) return process.env[defaultVariable] || undefined;
  const url = process.env[urlFrom];
  if (url) return url;
  throw new PostgresError(
    `the environment variable ${urlFrom}, which is to have the server's URL, is not set: a worker passes it to jobs by --pass-env ${urlFrom}`,
  );
}

interface ErrorFields {
  readonly message?: unknown;
  readonly code?: string;
  readonly detail?: string;
  readonly hint?: string;
  readonly where?: string;
}

/** Where addresses come from. In a cluster, jobs see only those variables that the worker passes on. */
const advice =
  "the server is that of DATABASE_URL, or of PGHOST, PGPORT, PGUSER, PGPASSWORD and PGDATABASE, in the environment of the worker, which passes them to jobs by --pass-env NAME";

function notConnected(error: unknown, client: Client): PostgresError {
  const { code, message } = error as ErrorFields;
  const place = `${client.host}:${client.port}`;
  if (/password must be a string/.test(String(message)))
    return new PostgresError(`${place} asks ${client.user} for a password, and there is none: ${advice}`);
  if (code === "ECONNREFUSED" || code === "ENOTFOUND" || code === "EHOSTUNREACH")
    return new PostgresError(`there is no PostgreSQL server at ${place} (${code}): ${advice}`, code);
  return new PostgresError(`${place} refused the connection: ${withDetails(error).message}`, code);
}

/** Returns the error for people; that of a broken connection names the server. */
export function translated(error: unknown, { host, port }: Client): Error {
  const { message, code } = error as ErrorFields;
  const isLost =
    /^(?:EPIPE|ECONNRESET|ETIMEDOUT)$/.test(code ?? "") ||
    /^Connection terminated|connection error and is not queryable$/.test(String(message));
  return isLost
    ? new PostgresError(`the connection to ${host}:${port} was lost (${code ?? message})`, code)
    : withDetails(error);
}

/** With the server's detail, hint and place, and without the many fields that say nothing to people. */
function withDetails(error: unknown): Error {
  const { message, code, detail, hint, where } = error as ErrorFields;
  if (error instanceof PostgresError || typeof code !== "string")
    return error instanceof Error ? error : new PostgresError(String(message));
  // Row and column; in other errors, it tells of the inside of the server.
  const place = where?.startsWith("COPY") === true ? where.split("\n")[0] : undefined;
  const parts = [String(message), detail, hint, place].filter((part) => part !== undefined && part !== "");
  return new PostgresError(parts.join("; "), code);
}

/** A name as SQL takes it, such as `"shop"."orders"` for `shop.orders`. */
export function quotedName(name: string): string {
  return name.split(".").map(quotedIdentifier).join(".");
}

export function quotedIdentifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Text as SQL takes it, whatever the server's settings. */
export function quotedText(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return text.includes("\\") ? ` E${quoted.replaceAll("\\", "\\\\")}` : quoted;
}
