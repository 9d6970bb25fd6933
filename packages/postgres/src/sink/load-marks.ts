/**
 * The table that records, for each job with `newFiles()` and each table that it writes, the id of the list of files that it has
 * loaded (the *mark*, see `marks.ts` in `job`). Each key has a mark too. A mark changes in the same transaction as the rows.
 */
import {
  type LoadingTransaction,
  type MarkStep,
  markConflict,
  markOutcome,
  type OutputMark,
} from "@fanfold/job";
import type { Client } from "pg";
import { quotedName } from "../server/quoting.js";
import { openRecordTable } from "./ledger.js";

/** A `regclass` follows its table through a rename, a dump and an upgrade, but not to a new table of the same name. */
const columns =
  "job text, target text, relation regclass NOT NULL, mark bigint NOT NULL, PRIMARY KEY (job, target)";
const isOwn = "job = $1 AND (target = $2 OR relation = to_regclass($2))";

/** Job names have no blanks. */
const keyInfix = " once ";

/** The part of `job` after the job's name. */
const suffixOfJob = "regexp_replace(job, '^[^ ]*', '')";

/** Returns the marks that a commit checks and stores, and the name of their row. `load` is absent if a custom sink forwards only `once`. */
export function loadOf({
  load,
  once,
  jobName,
}: LoadingTransaction): (MarkStep & { jobName: string }) | undefined {
  if (once === undefined) return load && { ...load, jobName };
  return { from: 0, to: 1, ahead: [], key: once, ...load, jobName: jobName + keyInfix + once };
}

export class LoadMarks {
  readonly #client: Client;
  readonly #table: string;
  readonly #job: string;

  /** @param schema the quoted name of the ledger table's schema */
  constructor(client: Client, schema: string, job: string) {
    this.#client = client;
    this.#table = `${schema}.fanfold_loads`;
    this.#job = job;
  }

  /**
   * Returns the mark before the first task, and the table's full name. A table that was dropped, and is missing or empty now,
   * loses its mark, so that it is loaded again. One that was replaced by a copy with rows keeps it.
   */
  async open(table: string): Promise<OutputMark> {
    const client = this.#client;
    await openRecordTable(client, this.#table, columns);
    await this.#addIndex();
    const [name, schema] = table.split(".").reverse();
    await client.query("BEGIN");
    const { rows } = await client.query<{ target: string; exists: boolean }>(
      `SELECT format('%I.%I', coalesce(nspname, $2, current_schema()), $3::text) AS target, c.oid IS NOT NULL AS exists
       FROM to_regclass($1) wanted LEFT JOIN pg_class c ON c.oid = wanted LEFT JOIN pg_namespace n ON n.oid = relnamespace`,
      [quotedName(table), schema, name],
    );
    const { target, exists } = rows[0]!;
    const found = await this.#locked(target);
    const isEmpty = found?.isSame !== true && !(exists && (await this.#hasRows(target)));
    const isLost = found?.isSame === false && isEmpty;
    // Once this run has filled the new table, the other keys of the dropped one would look like those of a copy.
    if (isEmpty)
      await client.query(
        `DELETE FROM ${this.#table} WHERE target = $1 AND job LIKE '%${keyInfix}%' AND (relation = to_regclass($1)) IS NOT TRUE`,
        [target],
      );
    if (isLost) await this.#remove(target);
    const mark = isLost ? 0 : Number(found?.mark ?? 0);
    const others = mark === 0 ? await this.#othersOn(target) : [];
    await client.query("COMMIT");
    return { place: target, mark, others, ...(mark === 0 && !isEmpty && { unmarked: "" }) };
  }

  /** A table that the role may not read counts as having rows. */
  async #hasRows(target: string): Promise<boolean> {
    const client = this.#client;
    const mayRead = await client.query("SELECT WHERE has_any_column_privilege($1::text, 'SELECT')", [target]);
    return mayRead.rowCount === 0 || (await client.query(`SELECT FROM ${target} LIMIT 1`)).rowCount === 1;
  }

  async #othersOn(target: string): Promise<NonNullable<OutputMark["others"]>> {
    const { rows } = await this.#client.query<{ name: string; mark: string }>(
      `SELECT split_part(job, ' ', 1) AS name, mark::text FROM ${this.#table}
       WHERE ${suffixOfJob} = $1 AND (target = $2 OR relation = to_regclass($2))`,
      [this.#job.replace(/^[^ ]*/, ""), target],
    );
    return rows.map(({ name, mark }) => [name, Number(mark)]);
  }

  /** Only the table's owner can add the index. It saves a scan of all keys. */
  async #addIndex(): Promise<void> {
    const index = `${this.#table}_by_key`;
    const isMissing = await this.#client.query(
      "SELECT FROM pg_class WHERE oid = $1::regclass AND pg_has_role(relowner, 'USAGE') AND to_regclass($2) IS NULL",
      [this.#table, index],
    );
    if (isMissing.rowCount === 0) return;
    await this.#client
      .query(
        `SET LOCAL lock_timeout = '1s'; CREATE INDEX fanfold_loads_by_key ON ${this.#table} ((${suffixOfJob}))`,
      )
      .catch(() => undefined);
  }

  /**
   * Returns whether the table needs the rows of a load. Other runs of the job wait until the current transaction ends.
   *
   * @throws `OUTPUT_CONFLICT`
   */
  async isDue(target: string, load: MarkStep): Promise<boolean> {
    const outcome = markOutcome(load, Number((await this.#locked(target))?.mark ?? 0));
    if (outcome === "conflict") throw markConflict(load, target);
    return outcome === "commit";
  }

  async set(target: string, mark: number): Promise<void> {
    await this.#remove(target);
    await this.#client.query(`INSERT INTO ${this.#table} VALUES ($1, $2::text, $2::text::regclass, $3)`, [
      this.#job,
      target,
      mark,
    ]);
  }

  async #remove(target: string): Promise<void> {
    await this.#client.query(`DELETE FROM ${this.#table} WHERE ${isOwn}`, [this.#job, target]);
  }

  async #locked(target: string): Promise<{ readonly mark: string; readonly isSame: boolean } | undefined> {
    await this.#client.query("SELECT pg_advisory_xact_lock(hashtext('fanfold load'), hashtext($1))", [
      `${this.#job} ${target}`,
    ]);
    const { rows } = await this.#client.query<{ mark: string; isSame: boolean }>(
      `SELECT mark::text, (relation = to_regclass($2)) IS TRUE AS "isSame" FROM ${this.#table} WHERE ${isOwn} ORDER BY 2 DESC`,
      [this.#job, target],
    );
    return rows[0];
  }
}
