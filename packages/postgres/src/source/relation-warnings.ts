/** Finds tables and queries whose rows are not what the job's author may expect. Both functions need an open transaction. */
import type { Client } from "pg";
import { codeOf } from "../server/server-errors.js";
import { type Relation, relationText } from "./splits.js";

const insufficientPrivilege = "42501";

/**
 * Returns a warning if row-level security may hide rows. It runs a query with `row_security` off, which fails
 * if a policy would apply. The error names the table, even if it is read through a view or a query.
 */
export async function hiddenRowsWarning(client: Client, relation: Relation): Promise<string | undefined> {
  await client.query("SAVEPOINT hidden; SET LOCAL row_security = off");
  let warning: string | undefined;
  try {
    await client.query(`SELECT FROM ${relationText(relation)} LIMIT 0`);
  } catch (error) {
    if (codeOf(error) !== insufficientPrivilege) throw error;
    const table = /"(.*)"/.exec((error as Error).message)?.[1] ?? relation.table ?? "a table";
    warning = `row-level security applies to ${table}, so the job reads only the rows that its policies show to ${client.user}; to read all, use a role with BYPASSRLS`;
  }
  await client.query("ROLLBACK TO SAVEPOINT hidden");
  return warning;
}

/**
 * Warns if a query's rows are not repeatable. Each split runs the query again, so together they would lose
 * some rows and repeat others.
 */
export async function unstableRowsWarning(client: Client, relation: Relation): Promise<string | undefined> {
  const { splitBy } = relation;
  // Without `splitBy`, only stored tables are split.
  if (splitBy === undefined) return undefined;
  const cause = await unstablePart(client, relation);
  if (cause === undefined) return undefined;
  return `splitBy "${splitBy}" is ignored and one task reads all rows, because ${cause} may give different results for each part; to read in parallel, store the rows in a table first, or declare your own functions STABLE`;
}

async function unstablePart(client: Client, relation: Relation): Promise<string | undefined> {
  const { rows } = await client.query<{ "QUERY PLAN": string }>(
    `EXPLAIN (VERBOSE, COSTS OFF) ${relation.table === undefined ? relation.query : `SELECT FROM ${relationText(relation)}`}`,
  );
  const plan = rows
    .map((row) => row["QUERY PLAN"])
    .join("\n")
    .replaceAll(/'[^']*'/g, "''");
  if (/^\s*Sampling: (?!.*REPEATABLE)/m.test(plan)) return "TABLESAMPLE without REPEATABLE";
  // A scan of a large table starts where the previous one stopped (`synchronize_seqscans`).
  if (plan.startsWith("Limit") && plan.includes("Seq Scan") && !/Sort Key:|Index (?:Only )?Scan/.test(plan))
    return "LIMIT without ORDER BY";
  const called = [...plan.matchAll(/"([^"]+)"\(|([\p{L}\d_$]+)\(/gu)].map(
    ([, quoted, plain]) => quoted ?? plain,
  );
  const volatile = await client.query<{ name: string }>(
    "SELECT proname AS name FROM pg_proc WHERE proname = ANY ($1::name[]) AND provolatile = 'v' ORDER BY 1 LIMIT 1",
    [called],
  );
  return volatile.rows.map(({ name }) => `the volatile function ${name}()`)[0];
}
