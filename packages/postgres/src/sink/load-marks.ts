/**
 * The table that records, for each job with `newFiles()` and each table that it writes, the id of the list of files that it has
 * loaded (the *mark*, see `Load` in `job`). A mark changes in the same transaction as the rows.
 */
import {
  FanfoldError,
  type Load,
  type LoadingTransaction,
  loadConflictText,
  loadOutcome,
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

/** Returns the step of a transaction, with the name of its mark. A key is a mark of its own, which goes from 0 to 1. */
export function loadOf({
  load,
  once,
  jobName,
}: LoadingTransaction): (Load & { jobName: string }) | undefined {
  if (once === undefined) return load && { ...load, jobName };
  return { from: 0, to: 1, ahead: [], files: 0, waiting: 0, jobName: jobName + keyInfix + once };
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
  async open(table: string): Promise<{ readonly target: string; readonly mark: number }> {
    const client = this.#client;
    await openRecordTable(client, this.#table, columns);
    const [name, schema] = table.split(".").reverse();
    await client.query("BEGIN");
    const { rows } = await client.query<{ target: string; exists: boolean }>(
      `SELECT format('%I.%I', coalesce(nspname, $2, current_schema()), $3::text) AS target, c.oid IS NOT NULL AS exists
       FROM to_regclass($1) wanted LEFT JOIN pg_class c ON c.oid = wanted LEFT JOIN pg_namespace n ON n.oid = relnamespace`,
      [quotedName(table), schema, name],
    );
    const { target, exists } = rows[0]!;
    const found = await this.#locked(target);
    const isEmpty = async (): Promise<boolean> =>
      !(exists && (await client.query(`SELECT FROM ${target} LIMIT 1`)).rowCount);
    const isLost = found?.isSame === false && (await isEmpty());
    // Once this run has filled the new table, the other keys of the dropped one would look like those of a copy.
    const stale = `FROM ${this.#table} WHERE target = $1 AND job LIKE '%${keyInfix}%' AND (relation = to_regclass($1)) IS NOT TRUE`;
    if ((await client.query(`SELECT ${stale} LIMIT 1`, [target])).rowCount && (await isEmpty()))
      await client.query(`DELETE ${stale}`, [target]);
    if (isLost) await this.#remove(target);
    await client.query("COMMIT");
    return { target, mark: isLost ? 0 : Number(found?.mark ?? 0) };
  }

  /**
   * Returns whether the table needs the rows of a load. Other runs of the job wait until the current transaction ends.
   *
   * @throws `OUTPUT_CONFLICT`
   */
  async isDue(target: string, load: Load): Promise<boolean> {
    const outcome = loadOutcome(load, Number((await this.#locked(target))?.mark ?? 0));
    if (outcome === "conflict") throw new FanfoldError("OUTPUT_CONFLICT", loadConflictText(target));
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
