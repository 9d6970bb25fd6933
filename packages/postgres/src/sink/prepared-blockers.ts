/**
 * Reports when a session waits for a prepared transaction. Such a transaction keeps its locks without a
 * session, even through a restart. The wait may never end, and the server does not detect it as a deadlock.
 */

import { setTimeout as pause } from "node:timers/promises";
import { warnJob } from "@fanfold/job";
import type { Client } from "pg";
import { close } from "../server/connection.js";
import { quotedText } from "../server/quoting.js";
import { withServer } from "../server/server.js";
import { PostgresError, type ServerOptions } from "../server/server-options.js";
import { type Entry, entryOf } from "./ledger.js";

const lookEveryMs = 1_000;

/**
 * Finds the prepared transactions that block a session. Their locks have no process id, but one of them is on
 * the transaction's own id, which gives its name.
 */
const blockersQuery = `
  WITH locks AS (SELECT *, concat_ws('/', locktype, database, relation, page, tuple, transactionid, classid, objid, objsubid) AS object FROM pg_locks)
  SELECT DISTINCT gid, date_trunc('second', prepared)::text AS since
  FROM locks wanted JOIN locks held USING (object)
    JOIN locks own ON own.virtualtransaction = held.virtualtransaction AND own.pid IS NULL
    JOIN pg_prepared_xacts ON transaction = own.transactionid
  WHERE wanted.pid = $1 AND NOT wanted.granted AND held.pid IS NULL AND 0 = ANY (pg_blocking_pids($1))`;

interface Blocker {
  readonly gid: string;
  readonly since: string;
}

/**
 * Runs `work`, which uses `client`, and warns of each prepared transaction that it waits for.
 *
 * @throws `PostgresError` if that is of the same job, which commits only when all its outputs are prepared
 */
export async function watchingBlockers(
  {
    client,
    entry,
    server,
  }: { readonly client: Client; readonly entry: Entry; readonly server: ServerOptions },
  work: () => Promise<void>,
): Promise<void> {
  const { rows } = await client.query<{ pid: number }>("SELECT pg_backend_pid() AS pid");
  const ended = new AbortController();
  let output: string | undefined;
  // Do not await the watcher. If the connection pool is full, the watcher gets no connection until this one
  // is released.
  void watch(server, entry, { pid: rows[0]!.pid, signal: ended.signal, onOwn: (own) => (output = own) });
  try {
    await work();
  } catch (error) {
    if (output === undefined) throw error;
    throw new PostgresError(
      `it needs rows or locks of the output "${output}", which commits only with it: write all rows of a table through one output`,
    );
  } finally {
    ended.abort();
  }
}

interface Watched {
  readonly pid: number;
  readonly signal: AbortSignal;
  /**
   * Called if the session waits for another output of the same job, with that output's name, before the wait
   * is cancelled.
   */
  onOwn(output: string): void;
}

/** Polls for prepared transactions that block the session. Never rejects. */
async function watch(server: ServerOptions, { job }: Entry, { pid, signal, onOwn }: Watched): Promise<void> {
  const ownPrefix = entryOf({ jobId: job, output: "" }).transaction;
  const told = new Set<string>();
  const look = async (watcher: Client): Promise<void> => {
    signal.addEventListener("abort", () => void close(watcher), { once: true });
    while (!signal.aborted) {
      const { rows } = await watcher.query<Blocker>(blockersQuery, [pid]);
      const own = rows.find(({ gid }) => gid.startsWith(ownPrefix));
      if (own !== undefined) {
        onOwn(own.gid.slice(ownPrefix.length));
        await watcher.query("SELECT pg_cancel_backend($1)", [pid]);
        return;
      }
      for (const blocker of rows.filter(({ gid }) => !told.has(gid))) {
        told.add(blocker.gid);
        warnJob({ code: "WAITING", text: waitingText(blocker) });
      }
      await pause(lookEveryMs, undefined, { signal });
    }
  };
  try {
    await pause(lookEveryMs, undefined, { signal });
    await withServer(server, look);
  } catch {
    // The work has ended, or a second connection was refused. The work does not depend on this watcher.
  }
}

function waitingText({ gid, since }: Blocker): string {
  const waiting = `waiting for the transaction ${gid}, prepared at ${since}`;
  if (!gid.startsWith("fanfold:")) return `${waiting} by another program`;
  return `${waiting}; if its job no longer runs and has published nothing: ROLLBACK PREPARED ${quotedText(gid)}`;
}
