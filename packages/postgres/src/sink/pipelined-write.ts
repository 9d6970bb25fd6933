/**
 * Writes the batches of `commitEvery` while a pipelined chain makes their rows. One transaction stages a batch, merges it, and
 * notes the progress in the ledger. The output's own staging table has only the written keys. After `finish`, the ordinary
 * steps of the commit find the output committed, and report its counts and warnings.
 */
import { setTimeout as pause } from "node:timers/promises";
import {
  FanfoldError,
  type MergeCounts,
  ownField,
  type PipelinedTransaction,
  type SinkFlow,
  type Warning,
} from "@fanfold/job";
import { close } from "../server/connection.js";
import { connect, withServer } from "../server/server.js";
import { isWorthReconnecting, translated } from "../server/server-errors.js";
import type { PostgresRow } from "../values/copied-rows.js";
import { beginWriting, type Entry, endEarlierSessions, entryOf } from "./ledger.js";
import { noteOwner, settleLeftovers } from "./leftovers.js";
import { abortOutput, batchPauseMsAfter, batchSettings, batchTriesMax, isBlocked } from "./outcomes.js";
import { type ReadGuard, readGuardOf } from "./read-guard.js";
import { rowStream } from "./row-stream.js";
import { warningsOf } from "./safeguards.js";
import type { PostgresSinkOptions } from "./sink-options.js";
import { checkErasures, type MergeProgress, mergeAll, noCounts } from "./staged-merge.js";
import type { SinkSession } from "./staging-tables.js";
import { TableTurn } from "./table-turn.js";
import type { TargetTable } from "./target-table.js";
import { sequenceWarnings } from "./target-warnings.js";
import { admitKeys } from "./written-keys.js";

interface FlowHost {
  readonly options: PostgresSinkOptions;
  session(client: SinkSession["client"]): Promise<SinkSession>;
  /** Creates, checks and describes the table, within the current transaction. */
  target(session: SinkSession): Promise<TargetTable>;
}

interface FlowProgress extends MergeProgress {
  /** The number of the run's rows in all committed batches. */
  readonly taken: number;
  /** See `RowStream.unset`. It is absent while all rows have been deletions. */
  readonly unset?: readonly string[] | undefined;
}

interface Target {
  readonly table: TargetTable;
  readonly guard: ReadGuard;
}

/** Well within the silence after which another job takes the turn. */
const renewalMs = 10_000;

/** Whether the rows so far are always enough to know what to write. */
export function canFlow({ commitEvery, sync, newer, deleteIf }: PostgresSinkOptions): boolean {
  // A newer row cannot bring back the other columns of a deleted one.
  return commitEvery !== undefined && !sync && (newer === undefined || deleteIf === undefined);
}

/** A field in which no row at all has a value is not written, or is refused. Only a row that has them all rules that out. */
export function hasAllColumns(
  { columns, deleteIf, eraseMissing }: PostgresSinkOptions,
  first: unknown,
): boolean {
  const row = Object(first);
  const isGiven = (name: string): boolean =>
    eraseMissing ? Object.hasOwn(row, name) : ownField(row, name) !== undefined;
  return (
    Array.isArray(first) || (columns ?? Object.keys(row)).every((name) => name === deleteIf || isGiven(name))
  );
}

export class PipelinedWrite implements SinkFlow {
  readonly batchRows: number;
  readonly #host: FlowHost;
  readonly #transaction: PipelinedTransaction;
  readonly #entry: Entry;
  #session: SinkSession | undefined;
  #target: Target | undefined;
  /** The first row that is no deletion. It decides the columns of all batches. */
  #model: PostgresRow | undefined;
  #progress: FlowProgress = { counts: noCounts, isDone: false, taken: 0 };
  #timer: NodeJS.Timeout | undefined;
  #renewal: Promise<void> | undefined;

  constructor(host: FlowHost, transaction: PipelinedTransaction) {
    this.batchRows = host.options.commitEvery!;
    this.#host = host;
    this.#transaction = transaction;
    this.#entry = entryOf(transaction);
  }

  async write(rows: readonly PostgresRow[]): Promise<void> {
    const { deleteIf } = this.#host.options;
    const kept = rows.find((row) => deleteIf === undefined || ownField(Object(row), deleteIf) !== true);
    this.#model ??= kept;
    this.#target ??= await this.#retried((session) => this.#open(session, rows));
    this.#timer ??= setInterval(() => this.#renew(), renewalMs).unref();
    await this.#advance((session) => this.#merge(session, rows, kept !== undefined));
  }

  async finish(): Promise<void> {
    await this.#advance(async ({ staging }) => {
      await staging.drop(this.#entry);
      return { ...this.#progress, isDone: true };
    });
    await this.#release();
  }

  async abandon(): Promise<number> {
    await this.#release();
    // If the server is gone, a later job cleans up.
    await this.#aside(async (session) => {
      await abortOutput(session, this.#entry);
      this.#progress = (await this.#noted(session)) ?? this.#progress;
    });
    const { counts, findings } = this.#progress;
    this.#warn(warningsOf(findings));
    return counts.inserted + counts.updated + counts.deleted;
  }

  /** Waits for the table's turn. With `newer`, the order of writes does not matter, so others need not wait for this one. */
  async #open(session: SinkSession, rows: readonly PostgresRow[]): Promise<Target> {
    const [{ client, staging }, entry] = [session, this.#entry];
    await noteOwner(session, entry, process.pid);
    await settleLeftovers(session, entry);
    for (const turn = new TableTurn(session, entry); ;) {
      await beginWriting(client, entry);
      await client.query(batchSettings);
      await staging.drop(entry);
      const table = await this.#host.target(session);
      const guard = await readGuardOf(client, table, this.#transaction);
      const write = await staging.beginFlow(
        entry,
        table,
        rowStream(table, this.#host.options.columns, rows).columns,
      );
      const rival = await turn.take(write, table.newer === undefined);
      await client.query(rival === undefined ? "COMMIT" : "ROLLBACK");
      if (rival === undefined) return { table, guard };
      await turn.waitFor(rival, write.target, () => this.#transaction.signal.throwIfAborted());
    }
  }

  async #merge(
    { client, staging: tables }: SinkSession,
    rows: readonly PostgresRow[],
    hasKept: boolean,
  ): Promise<FlowProgress> {
    const [{ table, guard }, before, entry] = [this.#target!, this.#progress, this.#entry];
    const stream = rowStream(table, this.#host.options.columns, rows, {
      model: this.#model,
      rows: before.taken,
    });
    const { staging, given } = await tables.stageBatch(entry, table, stream);
    const unset = hasKept
      ? stream.unset.filter((name) => before.unset?.includes(name) ?? true)
      : before.unset;
    const staged = { staging, given, unset: unset ?? [] };
    const surplus = await admitKeys(client, table, tables.nameOf(entry), staged);
    // This can fail only if the first row was a deletion.
    await checkErasures(client, table, staged);
    this.#warn(await sequenceWarnings(client, table, { written: staging, given }));
    await guard(client, staging);
    const merged = await mergeAll(client, table, staged, before);
    await guard(client, staging);
    await client.query(`DROP TABLE ${staging}`);
    return {
      counts: without(merged.counts, surplus),
      findings: merged.findings ?? {},
      unset,
      taken: before.taken + rows.length,
      isDone: false,
    };
  }

  /** Commits `step` once, even if the answer to its commit is lost. */
  async #advance(step: (session: SinkSession) => Promise<FlowProgress>): Promise<void> {
    const entry = this.#entry;
    this.#progress = await this.#retried(async (session) => {
      const { client, ledger } = session;
      await beginWriting(client, entry);
      const [isOpen, noted] = [await ledger.note(entry, "committed"), await this.#noted(session)];
      if (noted !== undefined && (noted.isDone || noted.taken > this.#progress.taken)) {
        await client.query("ROLLBACK");
        return noted;
      }
      if (!isOpen)
        throw new FanfoldError(
          "OUTPUT_CONFLICT",
          `The batches of the output "${entry.output}" had fallen silent, and another job has since ended them.`,
        );
      await client.query(batchSettings);
      const progress = await step(session);
      await ledger.noteProgress(entry, progress);
      if (!progress.isDone) await ledger.erase(entry);
      await client.query("COMMIT");
      return progress;
    });
  }

  async #noted({ ledger }: SinkSession): Promise<FlowProgress | undefined> {
    return (await ledger.progressOf(this.#entry)) as FlowProgress | undefined;
  }

  /** Repeats a transaction that has given way to a lock, or lost its connection. */
  async #retried<T>(work: (session: SinkSession) => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      this.#transaction.signal.throwIfAborted();
      let client = this.#session?.client;
      try {
        client ??= await connect(this.#host.options);
        if (tries > 1) await endEarlierSessions(client, this.#entry);
        this.#session ??= await this.#host.session(client);
        return await work(this.#session);
      } catch (error) {
        this.#session = undefined;
        if (client !== undefined) await close(client);
        if (tries === batchTriesMax || !(isBlocked(error) || isWorthReconnecting(error)))
          throw client === undefined ? error : translated(error, client);
      }
      await pause(batchPauseMsAfter(tries));
    }
  }

  /** Shows other jobs that the run is alive, however long its input is silent. */
  #renew(): void {
    const [{ table }, entry] = [this.#target!, this.#entry];
    this.#renewal ??= this.#aside(async (session) => {
      const { client, ledger } = session;
      await beginWriting(client, entry);
      await ledger.erase({ job: entry.job, output: "" });
      await noteOwner(session, entry, process.pid);
      if (table.newer === undefined)
        await ledger.claim(table.sqlName, entry, { hasFailed: false, renewedMs: Date.now() });
      await client.query("COMMIT");
    }).finally(() => {
      this.#renewal = undefined;
    });
  }

  /** Does work that may fail, on a connection of its own. */
  #aside(work: (session: SinkSession) => Promise<void>): Promise<void> {
    return withServer(this.#host.options, async (client) => work(await this.#host.session(client))).catch(
      () => undefined,
    );
  }

  async #release(): Promise<void> {
    clearInterval(this.#timer);
    await this.#renewal;
    if (this.#session !== undefined) await close(this.#session.client);
  }

  #warn(warnings: readonly Warning[]): void {
    for (const { code, text } of warnings) this.#transaction.warn(`postgresSink: ${text}`, code);
  }
}

function without(counts: MergeCounts, surplus: Partial<MergeCounts>): MergeCounts {
  const rest = Object.entries(counts).map(
    ([name, rows]) => [name, rows - (surplus[name as keyof MergeCounts] ?? 0)] as const,
  );
  return { ...noCounts, ...Object.fromEntries(rest.filter(([, rows]) => rows > 0)) };
}
