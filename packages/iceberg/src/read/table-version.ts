import { catalogScheme, FanfoldError, type ParquetSpec, type ReaderSpec, type Warn } from "@fanfold/job";
import { declaredAmong, type LoggedColumn, type TableInput } from "@fanfold/tables";
import { Catalog } from "../catalog/catalog.js";
import { type Metadata, type Snapshot, schemaOf, snapshotWith } from "../format/metadata.js";
import { allFields, declarationOf, type Field, kindOf, scalarTypeOf } from "../format/schema.js";
import { Table } from "../format/table.js";
import type { DeclaredColumn } from "./file-choice.js";

export type IcebergInput = TableInput<ParquetSpec & ReaderSpec>;

export interface TableVersion {
  readonly table: Table;
  /** Undefined for a table that nothing was written to. */
  readonly snapshot: Snapshot | undefined;
  readonly columns: readonly Field[];
  readonly isVended: boolean;
}

/** @throws `INPUT_NOT_FOUND`, `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `INPUT_UNREADABLE`, `USAGE` */
export async function openVersion(
  { inputs, reader }: IcebergInput,
  needsHistory: (version: Pick<TableVersion, "table" | "snapshot">) => boolean = () => false,
): Promise<TableVersion> {
  const [path = ""] = inputs;
  if (inputs.length !== 1 || !(path.startsWith(catalogScheme) || /\.json(?:\.gz)?$/.test(path)))
    throw new FanfoldError(
      "USAGE",
      `iceberg() reads one table, but it got ${inputs.length === 1 ? path : `${inputs.length} paths`}. Name it with iceberg({ table }), or give the path of its latest file in metadata/.`,
    );
  const wanted = reader.table?.snapshot ?? "main";
  const refIn = ({ metadata }: Table): NonNullable<Metadata["refs"]>[string] | undefined =>
    Object.entries(metadata.refs ?? {}).find(([name]) => name === wanted)?.[1];
  const snapshotIn = (table: Table): Snapshot | undefined =>
    wanted === "main" ? table.current : snapshotWith(table.metadata, refIn(table)?.["snapshot-id"] ?? wanted);
  const { table, isVended } = path.startsWith(catalogScheme)
    ? await fromCatalog(path.slice(catalogScheme.length), (table) => {
        const snapshot = snapshotIn(table);
        return (snapshot === undefined && wanted !== "main") || needsHistory({ table, snapshot });
      })
    : { table: await Table.at(path), isVended: false };
  const [{ metadata }, ref, snapshot] = [table, refIn(table), snapshotIn(table)];
  if (wanted === "main") return { table, snapshot, columns: schemaOf(metadata).fields, isVended };
  if (snapshot === undefined)
    throw notFound(
      table.name,
      `has no snapshot, tag or branch ${JSON.stringify(wanted)}. It may have expired.`,
    );
  // A branch takes writes with the table's current columns.
  const schema = schemaOf(
    metadata,
    ref?.type === "branch" ? undefined : (snapshot["schema-id"] ?? undefined),
  );
  return { table, snapshot, columns: schema.fields, isVended };
}

async function fromCatalog(
  name: string,
  needsHistory: (table: Table) => boolean,
): Promise<Pick<TableVersion, "table" | "isVended">> {
  const catalog = Catalog.current();
  const table = await catalog.load(name, { purpose: "rows", needsHistory });
  if (table === undefined)
    throw notFound(name, "is not in the catalog. Check its name, and ICEBERG_WAREHOUSE.");
  return { table, isVended: await catalog.vends(name) };
}

function notFound(name: string, problem: string): FanfoldError {
  return new FanfoldError("INPUT_NOT_FOUND", `The Iceberg table ${name} ${problem}`, {
    details: { path: name },
  });
}

export function loggedColumnOf({ name, type, required }: Field): LoggedColumn {
  return { name, isOptional: !required, declaration: declarationOf(type) };
}

/** @throws `RECORD_MALFORMED` if the table lacks a required field, `INPUT_UNSUPPORTED` */
export function declaredColumns(
  { table, columns }: TableVersion,
  { fields }: ParquetSpec,
  warn: Warn,
): readonly DeclaredColumn[] {
  const declared = declaredAmong(fields ?? [], columns, { kind: "Iceberg", path: table.name, warn });
  for (const column of fields === undefined ? columns : declared.map((each) => each.column)) {
    const feature = allFields([column]).map(lackingIn).find(Boolean);
    if (feature !== undefined)
      throw table.unsupported(
        `${feature} in the column "${column.name}"`,
        "Leave that column out of iceberg({ fields }).",
      );
  }
  return declared;
}

function lackingIn({ type, "initial-default": initial }: Field): string | undefined {
  if (typeof type !== "string")
    return initial === undefined || initial === null ? undefined : "a nested default value";
  // A column of the type `unknown` is always null, and in no file.
  return scalarTypeOf(type) === "any" && type !== "unknown" ? `the type ${kindOf(type)}` : undefined;
}
