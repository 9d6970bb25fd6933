/** A sink's target table: creating it, describing it, and the statements that change it. */
import {
  type CombineRule,
  type MergeMode,
  maxDeletedDefault,
  mergeModeOf,
  type SkippedInput,
} from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedName, quotedText } from "../server/quoting.js";
import { codeOf } from "../server/server-errors.js";
import { PostgresError } from "../server/server-options.js";
import {
  type ForeignTable,
  foreignTablesOf,
  partsOfTable,
  primaryKeyOf,
  selfReferencesOf,
} from "../server/table-catalog.js";
import { typeCatalog } from "../server/type-catalog.js";
import type { TableColumn } from "../values/column-texts.js";
import { columnWarnings } from "../values/column-warnings.js";
import { columnOf, type Table } from "../values/copied-rows.js";
import { withRule } from "./combined-columns.js";
import type { ReadMark } from "./read-mark.js";
import { type Dependent, dependentsOf, type Heirs, heirsOf } from "./related-tables.js";
import type { PostgresSinkOptions } from "./sink-options.js";

export interface TargetColumn extends TableColumn {
  /** The column's type as it was declared, such as `numeric(10,2)`. */
  readonly declared: string;
  /** Like `declared`, but for a domain it is the underlying type, which allows null. */
  readonly underlying: string;
  /** Whether the column is `GENERATED ALWAYS AS IDENTITY`, so that no UPDATE may set it. */
  readonly isFixed: boolean;
  readonly isRequired: boolean;
  /** The quoted schema of the operators of an extension's type, which need not be in the search path. */
  readonly operatorSchema?: string | null;
  /** The column's quoted collation, unless it is that of its type. */
  readonly collation?: string | null;
  /** Set if the option `combine` names the column. */
  readonly combinedBy?: CombineRule;
}

export interface TargetTable extends Table {
  /** With `deleteIf`, the last one is that field, which only the staging table has. */
  readonly columns: readonly TargetColumn[];
  /** The table's quoted name, with its schema. */
  readonly sqlName: string;
  /** The columns of an upsert's key. */
  readonly key: readonly string[] | undefined;
  /** The quoted collation of each column of the key in which different texts can be equal, as when case is ignored. */
  readonly keyCollations: ReadonlyMap<string, string>;
  /** Whether a foreign key of the table refers to the table itself. */
  readonly refersToItself: boolean;
  readonly newer: readonly string[] | undefined;
  /** Whether the later of two rows with equal `newer` wins. */
  readonly isOrdered?: boolean | undefined;
  readonly keepEdits: boolean | undefined;
  readonly keepIfSkipped: boolean | undefined;
  readonly eraseMissing: boolean;
  readonly deleteIf: string | undefined;
  /** Set for `update`, `sync` and `commitEvery`. An upsert without it also writes equal rows, which triggers may rely on. */
  readonly merge:
    | {
        readonly mode: MergeMode;
        readonly within: readonly string[];
        readonly maxDeleted: number;
        readonly commitEvery: number | undefined;
      }
    | undefined;
  readonly isReplaced: boolean;
  /** Set if only the rows that meet this condition are replaced. */
  readonly partition?: { readonly columns: readonly string[]; readonly condition: string };
  /** The statements that created the table or added columns in this transaction. */
  readonly creation: readonly string[];
  readonly hasNewColumns: boolean;
  readonly hasRules: boolean;
  /** Whether the table, a partition or a child table has a user-defined trigger. */
  readonly hasTriggers: boolean;
  readonly hasRowSecurity: boolean;
  /** Whether the target is an automatically updatable view. */
  readonly isPlainView: boolean;
  /** The foreign tables that rows may reach: the table itself, its partitions, and the tables behind its views and rules. */
  readonly foreignTables: readonly ForeignTable[];
  /** Whether the role can read all columns, including system columns such as `xmin`, which a view lacks. */
  readonly hasVersions: boolean;
  /** Empty unless the sink deletes by key. The same holds for `selfReferences`. */
  readonly dependents: readonly Dependent[];
  readonly selfReferences: Awaited<ReturnType<typeof selfReferencesOf>>;
  readonly heirs: Heirs | undefined;
  /** See `withReach`. Without a key, it is the option `replaceInherited`. */
  readonly reachesHeirs?: boolean;
  /** The ascending sequences of columns, if the sink inserts and the role can read them. */
  readonly sequences: readonly Readonly<Record<"column" | "sequence" | "last", string>>[];
  /** Set for the write if the job has read this table. */
  readonly read?: ReadMark | undefined;
  readonly skipped?: SkippedInput | undefined;
  /** Set for the write of `newFiles()` or `once`, whose rows no later run brings again. */
  readonly isLoad?: boolean;
}

const notNullViolation = "23502";

type Facts = Pick<
  TargetTable,
  | "sqlName"
  | "hasTriggers"
  | "hasRules"
  | "hasRowSecurity"
  | "isPlainView"
  | "refersToItself"
  | "hasVersions"
  | "generated"
>;

/**
 * Creates the table if the options ask for that, and describes it. @throws `PostgresError` if the options do
 * not fit it
 */
export async function openTarget(client: Client, options: PostgresSinkOptions): Promise<TargetTable> {
  const { table: name, columns: named = [], jsonText = [], replace: isReplaced = false, deleteIf } = options;
  const newer = options.newer === undefined ? undefined : [options.newer].flat();
  const creation = await creationOf(client, options);
  for (const statement of creation) await client.query(statement);
  const facts = await factsOf(client, quotedName(name));
  const additions = options.addColumns === true ? await addColumns(client, facts.sqlName, options) : [];
  const columns = (await columnsOf(client, name)).map((column) =>
    jsonText.includes(column.name) ? { ...column, type: column.type.replace(/^jsonb?/, "text") } : column,
  );
  const [key, merge] = [await keyOf(client, options), mergeOf(options)];
  if (deleteIf !== undefined) columns.push(flagColumn(deleteIf, { name, columns }));
  const rules = new Map(Object.entries(options.combine ?? {}));
  for (const column of [
    named,
    jsonText,
    key ?? [],
    merge?.within ?? [],
    newer ?? [],
    [...rules.keys()],
  ].flat())
    columnOf({ ...facts, name, columns }, column);
  const inKey = newer?.find((column) => key!.includes(column));
  if (inKey !== undefined) throw new PostgresError(`newer has ${inKey}, which is part of the key`);
  if (options.columns !== undefined) checkHasKey({ name, key, newer, merge }, named);
  const whyOnlyGiven =
    key === undefined
      ? facts.isPlainView
        ? "may have a default in the view's table"
        : undefined
      : `keeps its value in ${merge?.mode === "sync" ? "a" : "an"} ${merge?.mode ?? "upsert"} unless rows have it`;
  return {
    ...facts,
    ...(await surroundingsOf(client, facts, options)),
    name,
    columns: columns.map((column) =>
      rules.has(column.name) ? withRule(column, rules.get(column.name)!, { name, key }) : column,
    ),
    key,
    merge,
    keyCollations: key === undefined ? new Map() : await keyCollationsOf(client, facts.sqlName, key),
    isReplaced: isReplaced === true,
    newer,
    deleteIf,
    keepEdits: options.keepEdits,
    keepIfSkipped: options.keepIfSkipped,
    eraseMissing: options.eraseMissing === true,
    reachesHeirs: key === undefined && options.replaceInherited === true,
    creation: [...creation, ...additions],
    hasNewColumns: additions.length > 0,
    whyOnlyGiven,
  };
}

async function surroundingsOf(
  client: Client,
  { sqlName, hasVersions }: Facts,
  { sync, update, deleteIf }: PostgresSinkOptions,
): Promise<
  Pick<TargetTable, "foreignTables" | "hasVersions" | "dependents" | "selfReferences" | "heirs" | "sequences">
> {
  const [foreignTables, deletes] = [await foreignTablesOf(client, sqlName), sync || deleteIf !== undefined];
  return {
    foreignTables,
    hasVersions: hasVersions && foreignTables.length === 0,
    dependents: deletes ? await dependentsOf(client, sqlName) : [],
    selfReferences: deletes ? await selfReferencesOf(client, sqlName) : [],
    heirs: await heirsOf(client, sqlName),
    sequences: update || !hasVersions ? [] : await sequencesOf(client, sqlName),
  };
}

async function sequencesOf(client: Client, sqlName: string): Promise<TargetTable["sequences"]> {
  const { rows } = await client.query<Record<"column" | "sequence", string>>(
    `SELECT attname AS "column", seqrelid::regclass::text AS sequence
     FROM pg_depend JOIN pg_sequence ON classid = 'pg_class'::regclass AND objid = seqrelid JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
     WHERE refclassid = 'pg_class'::regclass AND refobjid = $1::regclass AND seqincrement > 0
       AND atttypid = ANY ('{int2,int4,int8}'::regtype[]) AND has_table_privilege(seqrelid, 'SELECT')`,
    [sqlName],
  );
  const sequences: TargetTable["sequences"][number][] = [];
  for (const row of rows) {
    const state = await client.query<{ last: string }>(
      `SELECT last_value::numeric - (NOT is_called)::int AS last FROM ${row.sequence}`,
    );
    sequences.push({ ...row, ...state.rows[0]! });
  }
  return sequences;
}

function mergeOf(options: PostgresSinkOptions): TargetTable["merge"] {
  const [mode, { within = [], maxDeleted = maxDeletedDefault, commitEvery }] = [
    mergeModeOf(options),
    options,
  ];
  if (mode === undefined || (mode === "upsert" && commitEvery === undefined)) return undefined;
  return { mode, within: [within].flat(), maxDeleted, commitEvery };
}

/** Names the write in a message. */
export function mergeText({ name, merge }: TargetTable): string {
  return `${{ upsert: "an upsert into", update: "an update of", sync: "a sync of" }[merge?.mode ?? "upsert"]} ${name}`;
}

export function flagColumn(name: string, table: Table): TargetColumn {
  if (table.columns.some((column) => column.name === name))
    throw new PostgresError(
      `deleteIf must name a field that is not stored, but ${table.name} has the column ${name}`,
    );
  return {
    name,
    type: "boolean",
    declared: "boolean",
    underlying: "boolean",
    delimiter: ",",
    hasDefault: false,
    isFixed: false,
    isRequired: false,
  };
}

/** Adds the columns of `create` that the table lacks, and returns the statements. @throws `PostgresError` unless all are optional */
async function addColumns(
  client: Client,
  sqlName: string,
  { table, create = {} }: PostgresSinkOptions,
): Promise<readonly string[]> {
  const { rows } = await client.query<{ name: string }>(
    `SELECT name FROM unnest($2::text[]) WITH ORDINALITY AS wanted (name, place)
     WHERE NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = $1::regclass AND attname = name::name) ORDER BY place`,
    [sqlName, Object.keys(create)],
  );
  const statements: string[] = [];
  for (const { name } of rows) {
    const refusal = new PostgresError(
      `${table} has no column ${name}, and addColumns adds only columns that allow null`,
    );
    statements.push(
      `ALTER TABLE ${sqlName} ADD COLUMN IF NOT EXISTS ${quotedIdentifier(name)} ${create[name]}`,
    );
    await client
      .query(statements.at(-1)!)
      .catch((error: unknown) => Promise.reject(codeOf(error) === notNullViolation ? refusal : error));
    if ((await columnsOf(client, table)).find((column) => column.name === name)?.isRequired) throw refusal;
  }
  return statements;
}

/** @throws `PostgresError` */
export function checkHasKey(
  { name, key = [], newer, merge }: Pick<TargetTable, "merge" | "name" | "key" | "newer">,
  columns: readonly string[],
): void {
  const version = newer?.find((column) => !columns.includes(column));
  if (version !== undefined)
    throw new PostgresError(`the rows for ${name} lack the column ${version}, which newer names`);
  const missing = key.find((column) => !columns.includes(column));
  if (missing !== undefined)
    throw new PostgresError(
      `the rows for ${name} lack the column ${missing} of the ${merge?.mode ?? "upsert"}'s key`,
    );
}

async function creationOf(
  client: Client,
  { table, create }: PostgresSinkOptions,
): Promise<readonly string[]> {
  if (create === undefined) return [];
  // Even with IF NOT EXISTS, the server asks for the right to create tables.
  const { rows } = await client.query<{ schema: string | null }>(
    "SELECT current_schema() AS schema WHERE to_regclass($1) IS NULL",
    [quotedName(table)],
  );
  return rows.flatMap(({ schema }) => {
    const name = `${schema === null || table.includes(".") ? "" : `${quotedIdentifier(schema)}.`}${quotedName(table)}`;
    const columns = Object.entries(create).map(([column, type]) => `${quotedIdentifier(column)} ${type}`);
    return [
      // Take a lock first, because IF NOT EXISTS fails if another transaction is creating the table.
      `SELECT pg_advisory_xact_lock(hashtext('fanfold create'), hashtext(${quotedText(name)}))`,
      `CREATE TABLE IF NOT EXISTS ${name} (${columns.join(", ")})`,
    ];
  });
}

async function factsOf(client: Client, name: string): Promise<Facts> {
  // The bits of `tgtype` for INSTEAD OF and INSERT.
  const insteadOfInsert = 64 | 4;
  const { rows } = await client.query<Facts>(
    `WITH RECURSIVE ${partsOfTable}
     SELECT format('%s.%I', relnamespace::regnamespace, relname) AS "sqlName", row_security_active(oid) AS "hasRowSecurity", relhasrules AS "hasRules",
       EXISTS (SELECT FROM pg_trigger WHERE tgrelid IN (TABLE parts) AND NOT tgisinternal AND tgenabled <> 'D') AS "hasTriggers",
       EXISTS (SELECT FROM pg_constraint WHERE conrelid IN (TABLE parts) AND confrelid IN (TABLE parts)) AS "refersToItself",
       relkind IN ('r', 'p') AND has_table_privilege(oid, 'SELECT') AS "hasVersions",
       ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '' AND NOT attisdropped) AS generated,
       relkind = 'v' AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgtype & ${insteadOfInsert} = ${insteadOfInsert}) AS "isPlainView"
     FROM pg_class c WHERE oid = $1::regclass`,
    [name],
  );
  return rows[0]!;
}

async function columnsOf(client: Client, table: string): Promise<readonly TargetColumn[]> {
  type Row = Pick<
    TargetColumn,
    | "name"
    | "declared"
    | "underlying"
    | "hasDefault"
    | "isFixed"
    | "isRequired"
    | "operatorSchema"
    | "collation"
  > &
    Readonly<Record<"id" | "own" | "cents", number>>;
  const { rows } = await client.query<Row>(
    `SELECT attname AS name, atttypid AS id, atttypmod AS own, format_type(atttypid, atttypmod) AS declared, attidentity = 'a' AS "isFixed", attnotnull AS "isRequired",
       atthasdef OR attidentity <> '' OR typdefault IS NOT NULL AS "hasDefault", scale(0::money::numeric) AS cents,
       format_type(base.id, base.modifier) AS underlying,
       (SELECT oprnamespace::regnamespace::text FROM pg_opclass JOIN pg_amop ON amopfamily = opcfamily JOIN pg_operator o ON o.oid = amopopr
        WHERE opcintype = base.id AND opcdefault AND oprname = '=' AND oprleft = base.id AND oprright = base.id
          AND oprnamespace <> 'pg_catalog'::regnamespace LIMIT 1) AS "operatorSchema",
       (SELECT format('%s.%I', collnamespace::regnamespace, collname) FROM pg_collation c
        WHERE c.oid = attcollation AND c.oid <> typcollation AND has_schema_privilege(collnamespace, 'USAGE')) AS "collation"
     FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid,
       LATERAL (WITH RECURSIVE bases (id, modifier, depth) AS (SELECT atttypid, atttypmod, 0 UNION ALL
          SELECT d.typbasetype, d.typtypmod, depth + 1 FROM bases JOIN pg_type d ON d.oid = id AND d.typtype = 'd')
        SELECT id, modifier FROM bases ORDER BY depth DESC LIMIT 1) base
     WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum`,
    [quotedName(table)],
  );
  const typeOf = await typeCatalog(
    client,
    rows.map(({ id }) => id),
  );
  return rows.map(({ id, own, cents, ...column }) => {
    const { name: type, delimiter, modifier: inherited } = typeOf(id);
    const modifier = /^money(?:\[|$)/.test(type) ? cents : Math.max(own, inherited);
    return {
      ...column,
      type,
      delimiter,
      modifier,
      warn: columnWarnings(`postgresSink(${table})`, column.name),
    };
  });
}

/** The unique indexes on the key decide which texts are equal. A view has none, so its columns do. */
async function keyCollationsOf(
  client: Client,
  sqlName: string,
  key: readonly string[],
): Promise<TargetTable["keyCollations"]> {
  const { rows } = await client.query<[string, string]>({
    text: `WITH parts AS (SELECT attname, attnum, attcollation FROM pg_attribute WHERE attrelid = $1::regclass AND attname = ANY ($2)),
       indexed AS (SELECT attnum, id FROM pg_index, unnest(indkey::int2[], indcollation::oid[]) AS part (attnum, id)
         WHERE indrelid = $1::regclass AND indisunique AND indisvalid AND indpred IS NULL
           AND indnkeyatts = cardinality($2) AND indkey[0:indnkeyatts - 1] @> ARRAY(SELECT attnum FROM parts))
     SELECT attname, format('%s.%I', collnamespace::regnamespace, collname)
     FROM parts LEFT JOIN indexed USING (attnum) JOIN pg_collation c ON c.oid = coalesce(id, attcollation)
     WHERE NOT collisdeterministic ORDER BY c.oid`,
    values: [sqlName, key],
    rowMode: "array",
  });
  return new Map(rows);
}

async function keyOf(client: Client, options: PostgresSinkOptions): Promise<readonly string[] | undefined> {
  const mode = mergeModeOf(options) ?? "upsert";
  const { table, [mode]: named = false, replace } = options;
  if (named === false || replace === true) return undefined;
  if (named !== true) return [named].flat();
  const key = await primaryKeyOf(client, table);
  if (key.length > 0) return key;
  throw new PostgresError(
    `${table} has no primary key: name the columns of a unique index, as in ${mode}: ["id"]`,
  );
}
