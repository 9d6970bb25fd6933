/**
 * The public connection options and errors. They avoid the driver's types, so that users need not install
 * those.
 */
import { FanfoldError } from "@fanfold/job";

export interface ServerOptions {
  /**
   * Name of the environment variable that has the server's URL or connection string, on every worker. Default: `DATABASE_URL` where it is set, and otherwise
   * `PGHOST`, `PGUSER`, `PGPASSWORD` and the others that PostgreSQL's own programs read.
   */
  readonly urlFrom?: string;
}

/**
 * @throws `JOB_INVALID` if `urlFrom` is not a variable name. The message omits the value, which may be a URL
 *   with a password.
 */
export function checkServer(owner: string, { urlFrom }: ServerOptions): void {
  if (urlFrom === undefined || /^[A-Za-z_]\w*$/.test(urlFrom)) return;
  throw new FanfoldError(
    "JOB_INVALID",
    `${owner}: urlFrom must be the name of an environment variable that contains the URL, such as "ORDERS_URL", and not the URL itself`,
  );
}

/** An error from a PostgreSQL server, or from the connection to it. */
export class PostgresError extends Error {
  /** The SQLSTATE, or a system error code such as `ECONNREFUSED`. */
  readonly code: string | undefined;

  constructor(message: string, code?: string) {
    super(message);
    this.name = "PostgresError";
    this.code = code;
    // Omit the stack. The error concerns the server or the job's options, not a line of the job's code.
    this.stack = `${this.name}: ${message}`;
  }
}
