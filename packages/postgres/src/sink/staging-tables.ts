/**
 * Staging tables hold rows until the commit, when a prepared transaction cannot be used. A staging table
 * exists if and only if its output is prepared. The table's comment contains the statements that publish it,
 * so that a later job can complete the commit of a job that was killed.
 */

import { type MarkStep, warnJob } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { codeOf } from "../server/server-errors.js";
import { PostgresError } from "../server/server-options.js";
import { type Entry, type Ledger, stagingPrefix } from "./ledger.js";
import { LoadMarks } from "./load-marks.js";
import { emptying } from "./replacement.js";
import type { RowStream } from "./row-stream.js";
import { checkWithin } from "./run-options.js";
import { type StagedRows, safeguardsOf } from "./safeguard-rules.js";
import {
  batchOrderOf,
  checkErasures,
  continueMerge,
  type MergePlan,
  type MergeProgress,
  mergePlanOf,
  runStatements,
  type UpsertSafeguards,
} from "./staged-merge.js";
import {
  collatedKeysOf,
  isPartial,
  keepingNewest,
  keysOf,
  lockOf,
  type Move,
  moving,
  placeColumn,
  withSyncFlag,
} from "./statements.js";
import { checkHasKey, mergeText, type TargetColumn, type TargetTable } from "./target-table.js";
import { creatingKeys, refuseTies } from "./written-keys.js";

/** A connection, with the ledger and the staging tables in the target's schema. */
export interface SinkSession {
  readonly client: Client;
  readonly ledger: Ledger;
  readonly staging: StagingTables;
}

/** The comment of a staging table, as JSON. Later versions have to read it. */
export interface StagedOutput {
  readonly job: string;
  readonly output: string;
  /** The target table's quoted name, with its schema. */
  readonly target: string;
  /** Whether the output only adds rows, so that its order among other writes does not matter. */
  readonly isAppend: boolean;
  readonly statements: readonly string[];
  readonly safeguards?: UpsertSafeguards;
  /** Set for `update`, `sync` and `commitEvery`. It follows the statements. */
  readonly merge?: MergePlan;
  /** Set if the output changes only the rows with its staged keys. `columns` is absent if it may delete them. */
  readonly scope?: { readonly key: readonly string[]; readonly columns?: readonly string[] } | undefined;
  /** Set if the table has no rows to publish, but the keys that a `PipelinedWrite` has written so far. Ledgers store this name. */
  readonly isFlowing?: true;
  readonly stagedMs: number;
  /** Set if the rows are those of new files. */
  readonly load?: MarkStep & { readonly jobName: string };
}

/**
 * The SQLSTATEs of NOT NULL and CHECK violations, which the server tests on each row that an INSERT proposes.
 */
const rowViolations: ReadonlySet<unknown> = new Set(["23502", "23514"]);
/** The SQLSTATEs of UNIQUE and EXCLUDE violations. */
const indexViolations: ReadonlySet<unknown> = new Set(["23505", "23P01"]);

export class StagingTables {
  readonly #client: Client;
  readonly #schema: string;

  /** @param schema the quoted name of the schema */
  constructor(client: Client, schema: string) {
    this.#client = client;
    this.#schema = schema;
  }

  /**
   * Returns the staged outputs of this role only, because the statements in another role's comment would run
   * with our rights.
   */
  async all(): Promise<readonly StagedOutput[]> {
    const { rows } = await this.#client.query<{ description: string }>(
      `SELECT description FROM pg_class c JOIN pg_description ON objoid = c.oid AND classoid = 'pg_class'::regclass AND objsubid = 0
       WHERE relnamespace = $1::regnamespace AND relname ~ '^${stagingPrefix}[0-9a-f]{32}$' AND pg_get_userbyid(relowner) = current_user
         AND description LIKE '{"job":%' ORDER BY c.oid`,
      [this.#schema],
    );
    return rows.map(({ description }) => JSON.parse(description) as StagedOutput);
  }

  async find({ job, output }: Entry): Promise<StagedOutput | undefined> {
    return (await this.all()).find((each) => each.job === job && each.output === output);
  }

  /** Stores the rows within the current transaction, and tries out their publication. */
  async stage(entry: Entry, table: TargetTable, rows: RowStream, load: StagedOutput["load"]): Promise<void> {
    const given = await this.#fill(entry, table, rows);
    const move = {
      staging: this.nameOf(entry),
      given,
      unset: rows.unset,
      isJoint: false,
      updatesFirst: false,
    };
    await checkWithin(this.#client, table, move);
    await checkErasures(this.#client, table, move);
    const staged: StagedOutput = {
      ...outlineOf(entry, table, given),
      statements: statementsOf(table, move),
      ...(load && { load }),
    };
    const others = await this.#othersOf(staged);
    const tried =
      table.merge === undefined
        ? await this.#triedMove(table, move, others)
        : await this.#triedMerge(table, move);
    await this.#client.query(
      `COMMENT ON TABLE ${move.staging} IS ${quotedText(JSON.stringify({ ...staged, ...tried }))}`,
    );
  }

  /** Creates the staging table of a pipelined write of the `given` columns. */
  async beginFlow(entry: Entry, table: TargetTable, given: readonly string[]): Promise<StagedOutput> {
    const name = this.nameOf(entry);
    const staged: StagedOutput = { ...outlineOf(entry, table, given), statements: [], isFlowing: true };
    await this.#client.query(
      `${creatingKeys(table, name)}; COMMENT ON TABLE ${name} IS ${quotedText(JSON.stringify(staged))}`,
    );
    return staged;
  }

  /** Stores one batch of a pipelined write in a table that the current transaction must drop again. */
  async stageBatch(entry: Entry, table: TargetTable, rows: RowStream): Promise<Omit<StagedRows, "unset">> {
    const own = { ...entry, stagingTable: `${entry.stagingTable}_batch` };
    // It is merged at once, and so needs no index.
    await this.#fill(own, { ...table, merge: { ...table.merge!, commitEvery: undefined } }, rows);
    return { staging: this.nameOf(own), given: rows.columns.filter((name) => name !== table.deleteIf) };
  }

  async #triedMerge(
    table: TargetTable,
    { staging, given, unset }: StagedRows,
  ): Promise<Partial<StagedOutput>> {
    const merge = await mergePlanOf(this.#client, table, {
      staging,
      given: given.length > 0 ? given : table.key!,
      unset,
    });
    // Two jobs would lock the same rows in different orders, and a sync would not see the other's rows.
    const statements = [...table.creation, lockOf(table)];
    return { merge, statements: await this.#rehearse([], statements, merge) };
  }

  async #triedMove(
    table: TargetTable,
    move: Move & StagedRows,
    others: readonly StagedOutput[],
  ): Promise<Partial<StagedOutput>> {
    const isJoint = table.deleteIf !== undefined && table.refersToItself && !table.hasRules;
    // Skip the rehearsal if a foreign table ignores rollbacks, because it would write the rows twice.
    if (!table.foreignTables.every(({ rollsBack }) => rollsBack)) return {};
    const statements = await this.#workingStatements(table, { ...move, isJoint }, others);
    if (table.key === undefined || move.given.length === 0) return { statements };
    const opening = [...table.creation, ...(table.deleteIf === undefined ? [] : [lockOf(table)])];
    return { statements, safeguards: { ...safeguardsOf(table, move), opening } };
  }

  /** Rehearses a move, and returns its statements. If a constraint refuses it, the other ways to move the rows are tried. */
  async #workingStatements(
    table: TargetTable,
    move: Move,
    others: readonly StagedOutput[],
  ): Promise<readonly string[]> {
    try {
      return await this.#rehearse(others, statementsOf(table, move));
    } catch (error) {
      const code = codeOf(error);
      const needsUpdate = !move.updatesFirst && rowViolations.has(code) && isPartial(table, move.given);
      // A new row may take the unique value of a row that only a cascade deletes.
      if (!needsUpdate && !(move.isJoint && indexViolations.has(code))) throw error;
      await this.#client.query("ROLLBACK TO SAVEPOINT rehearsal");
      if (needsUpdate) return await this.#workingStatements(table, { ...move, updatesFirst: true }, others);
      return await this.#workingStatements(table, { ...move, isJoint: false }, others).catch(() =>
        Promise.reject(error),
      );
    }
  }

  /** Creates the staging table with one row per key. Returns the target's columns that the rows give; none if there are no rows. */
  async #fill(entry: Entry, table: TargetTable, rows: RowStream): Promise<readonly string[]> {
    const name = this.nameOf(entry);
    if (rows.columns.length > 0) checkHasKey(table, rows.columns);
    const flagged = withSyncFlag(table);
    const columns = flagged.columns
      .filter(
        (column) =>
          flagged.deleteIf !== undefined || rows.columns.length === 0 || rows.columns.includes(column.name),
      )
      .map((column) => `${quotedIdentifier(column.name)} ${stagedTypeOf(flagged, column)}`);
    const isNumbered = table.isOrdered === true && rows.columns.length > 0;
    if (isNumbered) columns.push(`${placeColumn} bigint GENERATED ALWAYS AS IDENTITY (CACHE 10000)`);
    // Enable row-level security without a policy, to hide the staged rows from other roles. Some roles, such
    // as those of a REST API, are granted access to every new table. A publication may include every
    // new table too, and `newer` could then not delete from one without a replica identity.
    await this.#client.query(
      `CREATE TABLE ${name} (${columns.join(", ")}); ALTER TABLE ${name} ENABLE ROW LEVEL SECURITY, REPLICA IDENTITY FULL`,
    );
    await rows.copyTo(this.#client, name).catch((error: { where?: string }) => {
      // Name the target table in the error instead of the staging table, which the user does not know.
      if (error.where !== undefined) error.where = error.where.replace(entry.stagingTable, () => table.name);
      throw error;
    });
    if (table.merge !== undefined) await this.#prepareMerge(name, table);
    if (rows.columns.length === 0 || table.key === undefined) return rows.columns;
    checkHasKey(table, rows.columns);
    if (table.newer !== undefined) await refuseTies(this.#client, table, keepingNewest(table, name));
    if (isNumbered) await this.#client.query(`ALTER TABLE ${name} DROP COLUMN ${placeColumn}`);
    await this.#checkKeys(name, table);
    const unwritten = table.eraseMissing && table.merge?.mode !== "update" ? [] : rows.absent;
    return rows.columns.filter((column) => column !== table.deleteIf && !unwritten.includes(column));
  }

  async #prepareMerge(name: string, table: TargetTable): Promise<void> {
    const { commitEvery, within } = table.merge!;
    if (commitEvery !== undefined)
      await this.#client.query(`CREATE INDEX ON ${name} (${batchOrderOf(table).join(", ")})`);
    await this.#client.query(
      `ANALYZE ${name} (${[...new Set([...table.key!, ...within])].map(quotedIdentifier).join(", ")})`,
    );
    for (const column of within)
      if (
        (await this.#client.query(`SELECT FROM ${name} WHERE ${quotedIdentifier(column)} IS NULL LIMIT 1`))
          .rowCount
      )
        throw new PostgresError(
          `a row for ${table.name} has no value in the column ${column}, which within names`,
        );
  }

  /**
   * Moves the rows to their table within the current transaction, unless another run has loaded the same files. With
   * `commitEvery`, it moves only the batch after `before`.
   */
  async publish(
    entry: Entry,
    { statements, safeguards, target, load, merge }: StagedOutput,
    before?: MergeProgress,
    onAlreadyLoaded?: () => void,
  ): Promise<MergeProgress | undefined> {
    const marks = load && this.marksOf(load.jobName);
    let progress: MergeProgress | undefined;
    if (marks === undefined || (await marks.isDue(target, load!))) {
      if (before === undefined) progress = await runStatements(this.#client, statements, safeguards);
      if (merge !== undefined) progress = await continueMerge(this.#client, merge, before);
      if (!load?.isEmpty) await marks?.set(target, load!.to);
    } else onAlreadyLoaded?.();
    if (progress?.isDone !== false) await this.drop(entry);
    return progress;
  }

  marksOf(jobName: string): LoadMarks {
    return new LoadMarks(this.#client, this.#schema, jobName);
  }

  async drop(entry: Entry): Promise<void> {
    await this.#client.query(`DROP TABLE IF EXISTS ${this.nameOf(entry)}`);
  }

  nameOf({ stagingTable }: Entry): string {
    return `${this.#schema}.${stagingTable}`;
  }

  /**
   * Rejects duplicate and null keys. If two rows share a key, either might win. A row with null in its key
   * matches none, and would be added again by every run.
   */
  async #checkKeys(name: string, table: TargetTable): Promise<void> {
    const problem = await this.#keyProblem(name, table, keysOf(table));
    if (problem !== undefined) throw new PostgresError(problem);
    if (table.keyCollations.size === 0 || table.newer !== undefined) return;
    const collision = await this.#keyProblem(name, table, collatedKeysOf(table));
    // An UPDATE would add only one of the rows.
    if (collision !== undefined && table.columns.some(({ combinedBy }) => combinedBy !== undefined))
      throw new PostgresError(`${collision} by its collation`);
    // Only a warning, because a job may change the spelling of a key by deleting the old one.
    if (collision !== undefined)
      warnJob({
        code: "JOIN_AMBIGUOUS",
        text: `postgresSink: ${collision} by its collation; use newer to choose between them`,
      });
  }

  async #keyProblem(name: string, table: TargetTable, keys: string): Promise<string | undefined> {
    const { rows } = await this.#client.query<[string, string, boolean]>({
      text: `SELECT ROW(${keys})::text, count(*), num_nulls(${keys}) > 0 FROM ${name}
             GROUP BY ${keys} HAVING count(*) > 1 OR num_nulls(${keys}) > 0 LIMIT 1`,
      rowMode: "array",
    });
    if (rows[0] === undefined) return undefined;
    const [value, count, hasNull] = rows[0];
    const what = hasNull ? "a row has null in its key" : `${count} rows have the key`;
    return `${mergeText(table)} needs one row per key, and ${what} (${table.key!.join(", ")})=${value}`;
  }

  /**
   * Returns the job's other outputs for the same table.
   * @throws `PostgresError` if there are others, and any of the outputs replaces or upserts rows
   */
  async #othersOf(own: StagedOutput): Promise<readonly StagedOutput[]> {
    const { job, output, target } = own;
    await this.#client.query("SELECT pg_advisory_xact_lock(hashtext('fanfold staging'), hashtext($1))", [
      `${job} ${target}`,
    ]);
    const others = (await this.all()).filter(
      (each) => each.job === job && each.target === target && each.output !== output,
    );
    const rival = others.find(({ isAppend }) => !isAppend || !own.isAppend);
    if (rival !== undefined)
      throw new PostgresError(
        `the output "${rival.output}" writes the same table, and the result would depend on which commits first: write all rows of a table through one output`,
      );
    return others;
  }

  /**
   * Runs the statements and rolls them back, so that a constraint fails while the job can still be aborted.
   * Returns `own`.
   */
  async #rehearse(
    others: readonly StagedOutput[],
    own: readonly string[],
    merge?: MergePlan,
  ): Promise<readonly string[]> {
    await this.#client.query("SAVEPOINT rehearsal");
    for (const statement of [...others.flatMap(({ statements }) => statements), ...own])
      await this.#client.query(statement);
    if (merge !== undefined) await continueMerge(this.#client, merge);
    await this.#client.query("SET CONSTRAINTS ALL IMMEDIATE; ROLLBACK TO SAVEPOINT rehearsal");
    return own;
  }
}

function outlineOf(
  { job, output }: Entry,
  table: TargetTable,
  given: readonly string[],
): Omit<StagedOutput, "statements"> {
  const isAppend = !table.isReplaced && (table.key ?? table.partition) === undefined;
  return { job, output, target: table.sqlName, isAppend, scope: scopeOf(table, given), stagedMs: Date.now() };
}

function scopeOf(table: TargetTable, given: readonly string[]): StagedOutput["scope"] {
  const { key, isReplaced, merge, keyCollations, deleteIf } = table;
  // Staging tables do not compare keys by the collation of the target's index.
  if (key === undefined || isReplaced || merge?.mode === "sync" || keyCollations.size > 0) return undefined;
  return deleteIf === undefined ? { key, columns: given.filter((name) => !key.includes(name)) } : { key };
}

function statementsOf(table: TargetTable, move: Move): readonly string[] {
  return [...table.creation, ...emptying(table), ...moving(table, move)];
}

/**
 * A deletion has nulls outside its key, which a domain may forbid. So it may the negative part of a sum. The target checks the
 * domains of the values that it stores.
 */
function stagedTypeOf({ deleteIf, key }: TargetTable, column: TargetColumn): string {
  if (column.combinedBy !== undefined) return column.underlying;
  return deleteIf === undefined || key!.includes(column.name) ? column.declared : column.underlying;
}
