/** Turns server and connection errors into messages that say what to do. */
import { FanfoldError, isErrorObject, isInScript } from "@fanfold/job";
import type { Client } from "pg";
import { PostgresError } from "./server-options.js";

interface ErrorFields {
  readonly message?: unknown;
  readonly code?: string;
  readonly detail?: string;
  readonly hint?: string;
  readonly where?: string;
}

/**
 * Advice on how the server is configured. In a cluster, jobs see only the variables that the worker passes
 * on.
 */
export function whereFrom(): string {
  const text = "the server is set by DATABASE_URL, or by PGHOST, PGPORT, PGUSER, PGPASSWORD and PGDATABASE";
  return isInScript() ? text : `${text}, in the worker's environment; pass them to jobs with --pass-env NAME`;
}

export function notConnected(error: unknown, { host, port }: Client): PostgresError {
  if (error instanceof PostgresError) return error;
  const { code, message } = error as ErrorFields;
  const place = `${host}:${port}`;
  if (/^(?:ECONNREFUSED|ENOTFOUND|EHOSTUNREACH|ENOENT)$/.test(code ?? ""))
    return new PostgresError(`there is no PostgreSQL server at ${place} (${code})`, code);
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID")
    return new PostgresError(
      `the certificate of ${place} is for a different host name (${message}): connect with that name, or use sslmode=verify-ca`,
      code,
    );
  if (/^(?:SELF_SIGNED_|DEPTH_ZERO_|UNABLE_TO_(?:GET|VERIFY)_)/.test(code ?? ""))
    return new PostgresError(
      `the certificate of ${place} is not from a trusted authority (${message}): set the authority's certificate file in sslrootcert or PGSSLROOTCERT`,
      code,
    );
  // A proxy whose server is down accepts the connection, and then closes it.
  return new PostgresError(
    `${place} refused the connection: ${withDetails(error).message}`,
    code ?? (isLost(error) ? "ECONNRESET" : undefined),
  );
}

export function codeOf(error: unknown): string | undefined {
  return (error as ErrorFields).code;
}

function isLost(error: unknown): boolean {
  const { message, code } = error as ErrorFields;
  return (
    /^(?:EPIPE|ECONNRESET|ETIMEDOUT)$/.test(code ?? "") ||
    /^Connection terminated|connection error and is not queryable$/.test(String(message))
  );
}

/** Whether the connection was lost or ended, or the server is restarting or full. */
export function isWorthReconnecting(error: unknown): boolean {
  return isLost(error) || /^(?:57P0[1235]|53300|ECONNREFUSED)$/.test(codeOf(error) ?? "");
}

/** Returns a readable error. For a broken connection, it names the server. */
export function translated(error: unknown, { host, port }: Client): Error {
  const { message, code } = error as ErrorFields;
  return isLost(error)
    ? new PostgresError(`the connection to ${host}:${port} was lost (${code ?? message})`, code)
    : withDetails(error);
}

/** Returns the error with the server's detail, hint and location, and without its other fields. */
function withDetails(error: unknown): Error {
  const { message, code, detail, hint, where } = error as ErrorFields;
  if (error instanceof PostgresError || error instanceof FanfoldError || typeof code !== "string")
    return isErrorObject(error) ? error : new PostgresError(String(message));
  // For COPY, the location is the row and column. For other errors, it describes server internals.
  const place = where?.startsWith("COPY") === true ? where.split("\n")[0] : undefined;
  const parts = [String(message), detail, hint, place].filter((part) => part !== undefined && part !== "");
  return new PostgresError(parts.join("; "), code);
}
