/**
 * Finds the tables that a query may read through functions. The planner does not look into a function that it cannot inline,
 * and a trial run would double the work and still miss other branches. So the definitions are searched for names.
 */
import type { Client } from "pg";

interface Definition {
  readonly text: string;
  /** Whether it is in SQL or PL/pgSQL. */
  readonly isSql: boolean;
}

/** A quoted name ends within its line and before any string does, so that a stray quote cannot hide other names. */
const identifier = String.raw`"(?:[^"'\n]|"")+"|[\p{L}_][\p{L}\d_$]*`;
const qualified = new RegExp(String.raw`(?:(${identifier})\s*\.\s*)?(${identifier})(\s*\()?`, "gu");
/** The header may name a table as the type of the result. */
const header = /^.*?\n(?=AS \$|BEGIN ATOMIC|RETURN )/s;
/** It would otherwise be taken for the end of the name before it. */
const dollarQuote = /\$\w*\$/g;

/**
 * Returns the ids of the relations that the called functions name, also through further functions and views.
 * It is `undefined` if one of them builds statements, and so may read any table.
 *
 * @param expressions the expressions of a query's plan
 */
export async function tablesBehind(
  client: Client,
  expressions: readonly string[],
): Promise<readonly number[] | undefined> {
  const [texts, ids] = [new Set([expressions.join("\n")]), new Set<number>()];
  const follow = async (body: string, hasOwnPath: boolean): Promise<void> => {
    for (const { id, view } of await relationsIn(client, body, hasOwnPath)) {
      ids.add(id);
      if (view === null || texts.has(view)) continue;
      texts.add(view);
      await follow(view, false);
    }
  };
  // The loop also visits the texts that are added to the set meanwhile.
  for (const caller of texts)
    for (const { text, isSql } of await functionsIn(client, caller)) {
      const body = text.replace(header, "").replaceAll(dollarQuote, " ");
      if (!isSql || /\bEXECUTE\s/i.test(body)) return undefined;
      texts.add(body);
      await follow(body, text.includes("search_path"));
    }
  return [...ids];
}

/** Leaves out the functions of the server and of extensions, which know nothing of the user's tables. */
async function functionsIn(client: Client, caller: string): Promise<readonly Definition[]> {
  const { rows } = await client.query<Definition>(
    `SELECT pg_get_functiondef(p.oid) AS text, lanname IN ('sql', 'plpgsql') AS "isSql"
     FROM json_to_recordset($1) AS named (schema name, name name) JOIN pg_proc p ON proname = name
       JOIN pg_namespace n ON n.oid = pronamespace JOIN pg_language l ON l.oid = prolang
     WHERE nspname = coalesce(schema, nspname) AND nspname NOT IN ('pg_catalog', 'information_schema') AND lanname NOT IN ('c', 'internal')
       AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype = 'e')`,
    [JSON.stringify(namesIn(caller).filter(({ isCalled }) => isCalled))],
  );
  return rows;
}

/** Returns the named relations with their partitions and inheriting tables, and the definitions of the views among them. */
async function relationsIn(
  client: Client,
  body: string,
  hasOwnPath: boolean,
): Promise<readonly { readonly id: number; readonly view: string | null }[]> {
  const { rows } = await client.query<{ id: number; view: string | null }>(
    `WITH RECURSIVE parts (id) AS (
       SELECT c.oid FROM json_to_recordset($1) AS named (schema name, name name) JOIN pg_class c ON relname = name
         JOIN pg_namespace n ON n.oid = relnamespace WHERE coalesce(nspname = schema, $2 OR pg_table_is_visible(c.oid))
       UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = id)
     SELECT id, CASE relkind WHEN 'v' THEN pg_get_viewdef(id) END AS view FROM parts JOIN pg_class c ON c.oid = id`,
    [JSON.stringify(namesIn(body)), hasOwnPath],
  );
  return rows;
}

function namesIn(text: string): readonly { schema: string | undefined; name: string; isCalled: boolean }[] {
  const plain = (word: string): string =>
    word.startsWith('"')
      ? word.slice(1, -1).replaceAll('""', '"')
      : word.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
  return [...text.matchAll(qualified)].map(([, schema, name, call]) => ({
    schema: schema && plain(schema),
    name: plain(name!),
    isCalled: call !== undefined,
  }));
}
