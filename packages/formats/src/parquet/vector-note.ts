/**
 * Parquet has no list of fixed size. Readers that are built on Arrow take the size from an Arrow schema in the footer, so
 * files with vectors get one. Other files do not need the Arrow library.
 */
import type { KeyValue } from "hyparquet/src/types.js";
import { type ArrowLibrary, arrowType, metadataOf } from "../columns/arrow-types.js";
import { declaredType, hasVector } from "../columns/column-types.js";
import type { TableSpec, TypedColumn } from "../columns/table-schema.js";

let library: ArrowLibrary | undefined;

export async function loadVectorNote({
  fields = [],
  planned = [],
  columnTypes = [],
}: TableSpec): Promise<void> {
  const types = [...[...fields, ...planned].map(declaredType), ...columnTypes.map(({ type }) => type)];
  if (types.some(hasVector)) library ??= await import("@uwdata/flechette");
}

/** Returns the footer's entry; `undefined` if no column has a vector. */
export function vectorNote(columns: readonly TypedColumn[]): KeyValue | undefined {
  if (!columns.some(({ type }) => hasVector(type))) return undefined;
  const { Column, Table, field, tableToIPC } = library!;
  const fields = columns.map(({ name, type }) =>
    field(name, arrowType(type, library!, false), true, metadataOf(type)),
  );
  const empty = new Table(
    { fields },
    fields.map(({ type }) => new Column([], type)),
  );
  return {
    key: "ARROW:schema",
    value: Buffer.from(tableToIPC(empty, { format: "stream" })!).toString("base64"),
  };
}
