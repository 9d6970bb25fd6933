/**
 * `postgresSink`: writes rows to a table atomically with the job. They wait for the commit in a prepared
 * transaction or in a staging table. The ledger is a table that records what has been written or aborted, and
 * a note is a row in it.
 *
 * | step | prepared transaction | staging table | when it runs again |
 * |---|---|---|---|
 * | check | tries the table, the rights on it and the way to write it | the same | the same |
 * | prepare | COPY to the table, a note in the ledger, `PREPARE TRANSACTION` | COPY to the staging table, and a rehearsal of the commit | finds either, or the note |
 * | commit | `COMMIT PREPARED` | `INSERT … SELECT`, the note and `DROP`, in one transaction | finds the note |
 * | abort | `ROLLBACK PREPARED`, and a note that stops late runs of `prepare` | `DROP`, and that note | finds the note |
 */

import {
  checkOptions,
  type LoadingTransaction,
  type MergeCounts,
  mergeModeOf,
  type PipelinedTransaction,
  type SinkExtension,
  type SinkFlow,
  type SinkState,
  type SinkTransaction,
  sinkExtension,
  sinkWarner,
  syncOfNewFilesProblem,
  type TransactionalSink,
  takenWarnings,
  type Warning,
  warnJob,
} from "@fanfold/job";
import type { Client } from "pg";
import { quotedText } from "../server/quoting.js";
import { withServer } from "../server/server.js";
import { codeOf } from "../server/server-errors.js";
import { checkServer, PostgresError } from "../server/server-options.js";
import { primaryKeyOf } from "../server/table-catalog.js";
import type { PostgresRow } from "../values/copied-rows.js";
import {
  beginWriting,
  type Entry,
  endEarlierSessions,
  entryOf,
  isPrepared,
  Ledger,
  lockNotAvailable,
} from "./ledger.js";
import { noteOwner, settleLeftovers } from "./leftovers.js";
import { loadOf } from "./load-marks.js";
import { abortOutput, commitOutput, goneError } from "./outcomes.js";
import { markOwnInput, readMarkOf } from "./own-input.js";
import { canFlow, hasAllColumns, PipelinedWrite } from "./pipelined-write.js";
import { watchingBlockers } from "./prepared-blockers.js";
import { completeRows, emptying, unseenChangesError } from "./replacement.js";
import { descriptionOf, rowCheckOf } from "./row-check.js";
import { rowStream } from "./row-stream.js";
import { checkMarked, checkRun, withPartition } from "./run-options.js";
import { warningsOf } from "./safeguards.js";
import { checkValues, optionNames, type PostgresSinkOptions } from "./sink-options.js";
import { type SinkSession, StagingTables } from "./staging-tables.js";
import { TableTurn } from "./table-turn.js";
import { checkTarget, usesStaging } from "./target-checks.js";
import { openTarget, type TargetTable } from "./target-table.js";
import { sequenceWarnings } from "./target-warnings.js";

/**
 * Writes an output to a table. The rows become visible exactly once, when the job succeeds, even after failures. They can
 * be appended, replace all rows of the table, or be merged by key.
 *
 * Before the first task starts, the job checks the connection, the table or view, its columns, the privileges and
 * policies, and the index that an upsert needs.
 *
 * A column that has a default must be present in all rows or in none. With `--incremental` or `--runner`, an invalid
 * row fails the job instead of making a bad record. A `defineJob()` job takes sinks for its named outputs, in `sinks`.
 *
 * @throws `JOB_INVALID` for invalid options
 * @example
 * postgresSink({ table: "shop.totals", upsert: "country" })
 */
export function postgresSink(options: PostgresSinkOptions): TransactionalSink<PostgresRow> {
  checkServer("postgresSink", options);
  checkOptions("postgresSink", options, optionNames);
  checkValues(options);
  const sink = new PostgresSink(options);
  const extension: SinkExtension = {
    open: (transaction, loadsFiles) => sink.stateOf(transaction, loadsFiles),
    commit: (transaction, onProgress) => sink.commitCounted(transaction, onProgress),
    ...(canFlow(options) && { flow: (transaction, first) => sink.flowOf(transaction, first) }),
    knowsRuns: true,
    commitsInBatches: options.commitEvery !== undefined,
    keepsSkipped: true,
    isKeyed: mergeModeOf(options) !== undefined,
    rowCheck: rowCheckOf,
    replacesAll: options.replace === true || (options.sync !== undefined && options.within === undefined),
    columns: Array.isArray(options.columns) ? options.columns : undefined,
    upsert: {
      newer: options.newer,
      deleteIf: options.deleteIf,
      within: options.within,
      wholeGroups: options.wholeGroups,
      combine: options.combine,
    },
  };
  // A sink that is built from this one with a spread may change its rows or its steps, so it must not inherit the extension.
  return Object.defineProperty(sink, sinkExtension, { value: extension });
}

/** Adds the facts that the plan has about the rows. */
function withPlanned(
  table: TargetTable,
  { timeUnits, isOrderedWithin }: Pick<LoadingTransaction, "timeUnits" | "isOrderedWithin">,
): TargetTable {
  const columns = table.columns.map((column) => ({ ...column, timeUnit: timeUnits?.get(column.name) }));
  return { ...table, columns, isOrdered: table.newer && isOrderedWithin?.([...table.key!, ...table.newer]) };
}

const uniqueViolation = "23505";
const featureNotSupported = "0A000";
/**
 * How long a step waits for a restarting server. It is worth waiting, because the job's work is done, but a
 * step may be ended after ten minutes without progress.
 */
const waitForServerMs: number = 5 * 60_000;
/** An abort waits less, because it is retried, and a user may be waiting for the failed job to end. */
const waitForAbortMs: number = 10_000;

class PostgresSink implements TransactionalSink<PostgresRow> {
  readonly #options: PostgresSinkOptions;

  constructor(options: PostgresSinkOptions) {
    this.#options = options;
  }

  async check(transaction: SinkTransaction): Promise<void> {
    await this.stateOf(transaction, false);
  }

  /** Runs the check, and returns what it has found. */
  stateOf(transaction: LoadingTransaction, loadsFiles: boolean): Promise<SinkState> {
    const { table: name, columns, replace, urlFrom, sync, within, commitEvery } = this.#options;
    if (this.#options.keepIfSkipped === true && transaction.warn === undefined)
      throw new PostgresError(
        "keepIfSkipped needs the transaction that the command or worker provides, and not a copy: only that tells it what was skipped",
      );
    if (loadsFiles && sync && within === undefined) throw new PostgresError(syncOfNewFilesProblem);
    if (loadsFiles && commitEvery !== undefined)
      throw new PostgresError(
        "commitEvery cannot be used with newFiles(), whose rows must commit together with the record of their files: limit a run with maxFiles instead",
      );
    if (loadsFiles && replace === true)
      throw new PostgresError(
        `replace would keep only the rows of the latest files of newFiles() in ${name}`,
      );
    checkRun(this.#options, transaction);
    const isMarked = loadsFiles || transaction.once !== undefined;
    return withServer(this.#options, async (client) => {
      const ledger = this.#ledger(client);
      await ledger.open();
      const marks = isMarked
        ? (await this.#session(client))!.staging.marksOf((loadOf(transaction) ?? transaction).jobName)
        : undefined;
      const found = await marks?.open(name);
      const place = `${found?.place}${urlFrom === undefined ? "" : ` at ${urlFrom}`}`;
      const state = found === undefined ? {} : { loaded: { ...found, place } };
      await markOwnInput(client, ledger, { transaction, options: this.#options });
      if (this.#options.keepEdits) await this.#readMark(ledger, transaction);
      // A table that another job is creating or has locked is checked when the rows are written.
      await beginWriting(client, entryOf(transaction), { lock_timeout: "1s" });
      try {
        const { table } = await this.#open(client, ledger, isMarked, transaction);
        return { ...state, description: descriptionOf(table, columns, await primaryKeyOf(client, name)) };
      } catch (error) {
        if (codeOf(error) !== lockNotAvailable && codeOf(error) !== uniqueViolation) throw error;
        return state;
      } finally {
        await client.query("ROLLBACK").catch(() => undefined);
      }
    });
  }

  async prepare(transaction: LoadingTransaction, values: Iterable<PostgresRow>): Promise<void> {
    const entry = entryOf(transaction);
    await withServer({ ...this.#options, waitMs: waitForServerMs }, async (client) => {
      await this.#ledger(client).open();
      const session = (await this.#session(client))!;
      // Check this first, so that a late run does not terminate the session of the commit.
      if (await isDone(session, entry)) return;
      await endEarlierSessions(client, entry);
      if (await isDone(session, entry)) return;
      if (transaction.ownerPid !== undefined) await noteOwner(session, entry, transaction.ownerPid);
      await settleLeftovers(session, entry);
      await beginWriting(client, entry);
      if (
        (await session.ledger.note(entry, "committed")) &&
        (await session.staging.find(entry)) === undefined
      ) {
        await watchingBlockers({ client, entry, server: this.#options }, () =>
          this.#write(session, transaction, values),
        );
      } else {
        // Another run has finished in the meantime. `isDone` throws if it was an abort.
        await client.query("ROLLBACK");
        await isDone(session, entry);
      }
    });
  }

  flowOf(transaction: PipelinedTransaction, first: unknown): SinkFlow | undefined {
    if (!hasAllColumns(this.#options, first)) return undefined;
    const session = async (client: Client): Promise<SinkSession> => (await this.#session(client))!;
    const target = async ({ client, ledger }: SinkSession): Promise<TargetTable> => ({
      ...withPlanned((await this.#open(client, ledger, false)).table, transaction),
      read: await this.#readMark(ledger, transaction),
    });
    return new PipelinedWrite({ options: this.#options, session, target }, transaction);
  }

  async commit(transaction: SinkTransaction): Promise<void> {
    await this.commitCounted(transaction);
  }

  commitCounted(transaction: LoadingTransaction, onProgress?: () => void): Promise<MergeCounts | undefined> {
    const entry = entryOf(transaction);
    return withServer({ ...this.#options, waitMs: waitForServerMs }, async (client) => {
      const session = await this.#session(client);
      if (session === undefined) throw goneError(entry);
      await commitOutput(session, entry, {
        onProgress,
        onAlreadyLoaded: () => this.#noteSkipped(transaction),
      });
      const progress = await session.ledger.progressOf(entry);
      warnAll(transaction, warningsOf(progress?.findings));
      return progress?.isUncounted ? undefined : progress?.counts;
    });
  }

  async abort(transaction: SinkTransaction): Promise<void> {
    await withServer({ ...this.#options, waitMs: waitForAbortMs }, async (client) => {
      const session = await this.#session(client);
      // Without a ledger, nothing was ever prepared.
      if (session !== undefined) await abortOutput(session, entryOf(transaction));
    });
  }

  #noteSkipped(transaction: LoadingTransaction): void {
    warnAll(transaction, takenWarnings(this.#options.table, loadOf(transaction)));
    transaction.onAlreadyLoaded?.();
  }

  /** @throws `PostgresError` if an explicit `keepEdits` needs a mark, and there is none */
  async #readMark(ledger: Ledger, transaction: LoadingTransaction): Promise<TargetTable["read"]> {
    const mark = await readMarkOf(ledger, transaction);
    if (mark !== undefined || !this.#options.keepEdits) return mark;
    throw new PostgresError(
      transaction.warn === undefined
        ? "keepEdits needs the transaction that the command or worker provides, and not a copy: only that tells it what the job reads"
        : `keepEdits has found no valid postgres() input that reads ${this.#options.table}, and cannot see a read in your own code or on a replica: check the input, or use newer with a version column instead`,
    );
  }

  async #open(
    client: Client,
    ledger: Ledger,
    loadsFiles: boolean,
    { partition }: Pick<SinkTransaction, "partition"> = {},
  ): Promise<{ readonly table: TargetTable; readonly isStaged: boolean }> {
    checkMarked(this.#options, loadsFiles);
    const table = await withPartition(client, await openTarget(client, this.#options), partition);
    await checkTarget(client, table);
    if (table.keepEdits && !table.hasVersions) throw unseenChangesError(table);
    const foreign = loadsFiles ? table.foreignTables[0] : undefined;
    if (foreign !== undefined)
      throw new PostgresError(
        `the foreign table ${foreign.name} does not commit together with the record of newFiles() or once, so rows could be loaded twice`,
      );
    return {
      table,
      isStaged: await usesStaging(client, table, (await ledger.schema())!, {
        wanted: this.#options.staging,
        loadsFiles,
      }),
    };
  }

  /** Writes the rows, and ends the current transaction, in which the output's ledger row was inserted. */
  async #write(
    { client, ledger, staging }: SinkSession,
    transaction: LoadingTransaction,
    values: Iterable<PostgresRow>,
  ): Promise<void> {
    const [entry, load] = [entryOf(transaction), loadOf(transaction)];
    await client.query("SAVEPOINT opening");
    const { table: target, isStaged } = await this.#open(client, ledger, load !== undefined, transaction);
    const table = {
      ...withPlanned(target, transaction),
      skipped: transaction.skipped,
      isLoad: load !== undefined,
      read: await this.#readMark(ledger, transaction),
    };
    const foreign = table.foreignTables.find(({ rollsBack }) => !rollsBack);
    if (foreign !== undefined)
      warnJob({
        code: "SETUP_PROBLEM",
        text: `postgresSink(${table.name}): the foreign table ${foreign.name} uses ${foreign.wrapper}, which may not roll back, so the write is not atomic: after a failure, its rows may be incomplete or repeated; to be sure, write to a local table and copy from there`,
      });
    const { columns } = this.#options;
    const rows = rowStream(table, columns, await completeRows(client, table, columns, values));
    const checkSequences = async (written: string): Promise<void> =>
      warnAll(transaction, await sequenceWarnings(client, table, { written, given: rows.columns }));
    if (isStaged) {
      // Roll back, because a new table, like the ledger row, must not appear before the commit.
      await client.query("ROLLBACK TO SAVEPOINT opening; RELEASE SAVEPOINT opening");
      // If the table already has these files, the ledger row stays, and so the output counts as committed.
      if (load === undefined || (await staging.marksOf(load.jobName).isDue(table.sqlName, load))) {
        await staging.stage(entry, table, rows, load);
        await checkSequences(staging.nameOf(entry));
        await ledger.erase(entry);
      } else this.#noteSkipped(transaction);
      await client.query("COMMIT");
      return;
    }
    await client.query("RELEASE SAVEPOINT opening");
    if (table.isReplaced) await new TableTurn({ client, ledger, staging }, entry).takeWhole(table.sqlName);
    for (const statement of emptying(table)) await client.query(statement);
    await rows.copyTo(client, table.sqlName);
    await checkSequences(table.sqlName);
    await client.query(`PREPARE TRANSACTION ${quotedText(entry.transaction)}`).catch((error: Error) => {
      if (codeOf(error) !== featureNotSupported) throw error;
      throw new PostgresError(
        `${error.message}: give the sink the option "staging: true"`,
        featureNotSupported,
      );
    });
  }

  /**
   * Returns the connection with the ledger (the table that records which jobs have written) and the staging
   * tables; undefined if the schema has no ledger.
   */
  async #session(client: Client): Promise<SinkSession | undefined> {
    const ledger = this.#ledger(client);
    const schema = await ledger.schema();
    return schema === undefined ? undefined : { client, ledger, staging: new StagingTables(client, schema) };
  }

  #ledger(client: Client): Ledger {
    const [schema, name] = this.#options.table.split(".");
    return new Ledger(client, name === undefined ? undefined : schema);
  }
}

function warnAll({ warn = sinkWarner(warnJob) }: LoadingTransaction, warnings: readonly Warning[]): void {
  for (const { code, text } of warnings) warn(`postgresSink: ${text}`, code);
}

/** Whether the output is prepared or committed. @throws `PostgresError` if it was aborted */
async function isDone({ client, ledger, staging }: SinkSession, entry: Entry): Promise<boolean> {
  if ((await isPrepared(client, entry)) || (await staging.find(entry)) !== undefined) return true;
  const state = await ledger.stateOf(entry);
  if (state === "aborted") throw new PostgresError(`job ${entry.job} was already aborted`);
  return state !== undefined;
}
