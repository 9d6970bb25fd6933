/**
 * Commits or aborts a prepared output, whether it is in a prepared transaction or a staging table. Both are
 * idempotent.
 */
import { setTimeout as pause } from "node:timers/promises";
import { FanfoldError, type LoadingTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { quotedText } from "../server/quoting.js";
import { codeOf, translated } from "../server/server-errors.js";
import { PostgresError } from "../server/server-options.js";
import { beginWriting, type Entry, endEarlierSessions, isPrepared, lockNotAvailable } from "./ledger.js";
import { changedSinceRead } from "./replacement.js";
import type { SinkSession } from "./staging-tables.js";
import { TableTurn } from "./table-turn.js";

interface CommitHooks extends Pick<LoadingTransaction, "onAlreadyLoaded"> {
  readonly onProgress?: (() => void) | undefined;
}

/** One run of an output's commit step. */
interface Commit {
  readonly session: SinkSession;
  readonly entry: Entry;
  readonly turn: TableTurn;
  readonly hooks: CommitHooks;
  /** Whether this run has committed a part. */
  hasAdvanced: boolean;
}

/** The SQLSTATE for a prepared transaction that does not exist. */
const undefinedObject = "42704";
const deadlockDetected = "40P01";
/**
 * A batch gives way before the server's `deadlock_timeout` could end a transaction of the application, which
 * meanwhile waits for the rows that the batch has locked. The low cost makes it look its rows up, instead of scanning the table.
 */
export const batchSettings =
  "SET LOCAL lock_timeout = '200ms'; SET LOCAL random_page_cost = 0.5; SET LOCAL jit = off; SET LOCAL extra_float_digits = 3";
const batchPauseMs = { first: 50, longest: 2_000 } as const;
/** About five minutes. */
export const batchTriesMax = 140;

export function batchPauseMsAfter(tries: number): number {
  return Math.min(batchPauseMs.first * 2 ** (tries - 1), batchPauseMs.longest);
}

export function isBlocked(error: unknown): boolean {
  return codeOf(error) === lockNotAvailable || codeOf(error) === deadlockDetected;
}

export async function commitOutput(
  session: SinkSession,
  entry: Entry,
  hooks: CommitHooks = {},
): Promise<void> {
  if (await endPrepared(session.client, entry, "COMMIT")) return;
  await endEarlierSessions(session.client, entry);
  const commit: Commit = {
    session,
    entry,
    turn: new TableTurn(session, entry),
    hooks,
    hasAdvanced: false,
  };
  for (let tries = 1; ;) {
    const outcome = await commitPart(commit, tries < batchTriesMax);
    if (outcome === "done") return;
    commit.hasAdvanced ||= outcome === "advanced";
    if (outcome === "blocked") await pause(batchPauseMsAfter(tries));
    else hooks.onProgress?.();
    tries = outcome === "blocked" ? tries + 1 : 1;
  }
}

/** Runs one transaction of a commit. Only `commitEvery` needs several. */
async function commitPart(
  { session, entry, turn, hooks, hasAdvanced }: Commit,
  mayRetry: boolean,
): Promise<"done" | "advanced" | "blocked" | "waited"> {
  const { client, ledger, staging } = session;
  await beginWriting(client, entry);
  const staged = (await ledger.note(entry, "committed")) ? await staging.find(entry) : undefined;
  if (staged === undefined) {
    await client.query("ROLLBACK");
    const state = await ledger.stateOf(entry);
    if (state === "committed") return "done";
    if (state === undefined || (await ledger.progressOf(entry)) === undefined) throw goneError(entry);
    await staging.drop(entry);
    throw new FanfoldError(
      "OUTPUT_CONFLICT",
      `The batches of the output "${entry.output}" were interrupted, and another job has since rolled back the remaining ones. The earlier ones stay. Run the job again if its rows are still wanted.`,
    );
  }
  const before = staged.merge && (await ledger.progressOf(entry));
  const rival = before === undefined && !staged.isAppend ? await turn.take(staged) : undefined;
  if (rival !== undefined) {
    // An open transaction would keep VACUUM from removing the rows that the other job replaces.
    await client.query("ROLLBACK");
    await turn.waitFor(rival, staged.target, hooks.onProgress);
    return "waited";
  }
  try {
    if (before !== undefined && !hasAdvanced) await ledger.claim(staged.target, entry, { hasFailed: false });
    if (before !== undefined) await client.query(batchSettings);
    const progress = await staging.publish(entry, staged, before, hooks.onAlreadyLoaded);
    if (progress !== undefined) await ledger.noteProgress(entry, progress);
    if (progress?.isDone === false) await ledger.erase(entry);
    await client.query("COMMIT");
    return progress?.isDone === false ? "advanced" : "done";
  } catch (error) {
    const code = codeOf(error);
    if (before !== undefined && mayRetry && isBlocked(error)) {
      await client.query("ROLLBACK");
      return "blocked";
    }
    if (code === "OUTPUT_CONFLICT" || code === changedSinceRead) {
      await client.query("ROLLBACK");
      await staging.drop(entry);
      throw code === changedSinceRead ? new FanfoldError("OUTPUT_CONFLICT", (error as Error).message) : error;
    }
    // If the connection is lost, other jobs notice the silence instead.
    if (before !== undefined) await noteFailure(session, entry, staged.target).catch(() => undefined);
    const { message } = translated(error, client);
    const { inserted = 0, updated = 0, deleted = 0 } = before?.counts ?? {};
    const written =
      before === undefined ? "" : `; earlier batches have changed ${inserted + updated + deleted} rows`;
    throw new PostgresError(`${message}${written}; the rows are kept in ${staging.nameOf(entry)}`, code);
  }
}

/** Tells other jobs not to wait for the remaining batches. */
async function noteFailure({ client, ledger }: SinkSession, entry: Entry, target: string): Promise<void> {
  await client.query("ROLLBACK");
  await beginWriting(client, entry);
  await ledger.claim(target, entry, { hasFailed: true });
  await client.query("COMMIT");
}

export function goneError({ transaction }: Entry): PostgresError {
  return new PostgresError(
    `the prepared output ${transaction} was rolled back by another session, and its rows are lost`,
  );
}

/** Aborts an output, and leaves a row in the ledger table that stops late runs of `prepare`. */
export async function abortOutput({ client, ledger, staging }: SinkSession, entry: Entry): Promise<void> {
  for (;;) {
    await endEarlierSessions(client, entry);
    await endPrepared(client, entry, "ROLLBACK");
    // Limit the wait for locks: a late `prepare` may insert the output's ledger row first, and hold it in a
    // prepared transaction.
    await beginWriting(client, entry, { lock_timeout: "1s" });
    try {
      await ledger.note(entry, "aborted");
      await staging.drop(entry);
      await client.query("COMMIT");
      return;
    } catch (error) {
      if (codeOf(error) !== lockNotAvailable) throw error;
      await client.query("ROLLBACK");
    }
  }
}

/** Commits or rolls back an output's prepared transaction. Returns false if there is no such transaction. */
async function endPrepared(client: Client, entry: Entry, end: "COMMIT" | "ROLLBACK"): Promise<boolean> {
  if (!(await isPrepared(client, entry))) return false;
  try {
    await client.query(`${end} PREPARED ${quotedText(entry.transaction)}`);
    return true;
  } catch (error) {
    if (codeOf(error) === undefinedObject) return false;
    throw error;
  }
}
