/** Reads a Parquet or Arrow output back without loss, so that it can be written with another schema. */

import { statSync } from "node:fs";
import { type ColumnSpec, type InputRange, isExactType, type ReaderSpec } from "@fanfold/job";
import { type ColumnType, hasLeaf } from "./columns/column-types.js";
import type { TypedColumn } from "./columns/table-schema.js";
import { fileRecords, lookIntoFile } from "./record-source.js";

/** Yields the rows of a local file in batches. `columns` are the types that they will be written with. */
export async function* writtenRows(
  path: string,
  kind: string,
  columns: readonly TypedColumn[],
): AsyncGenerator<readonly unknown[]> {
  const { size, mtimeMs } = statSync(path);
  const file = { path, start: 0, end: size, fileBytes: size, modifiedMs: mtimeMs };
  const source = fileRecords(await exactReader(kind, columns, file), { isQuiet: true });
  for await (const { records } of source.batches({ ranges: [file] })) yield records;
}

/**
 * Returns a reader that declares the exact column types, because a Date cannot hold every stored time, and a decimal
 * would become text.
 */
async function exactReader(
  kind: string,
  columns: readonly TypedColumn[],
  file: InputRange,
): Promise<ReaderSpec> {
  const exact = columns
    .filter(({ type }) => hasLeaf(type, ({ kind }) => isExactType(kind)))
    .map(({ name, type }) => specOf(name, type));
  const plain = { kind } as ReaderSpec;
  if (exact.length === 0) return plain;
  const { names } = (await lookIntoFile(plain, file)).columns!;
  const fields = names.map((name) => ({
    name,
    type: "any",
    isOptional: true,
    ...exact.find((each) => each.name === name),
  }));
  return { kind, fields } as ReaderSpec;
}

function specOf(name: string, type: ColumnType): ColumnSpec {
  const own = { name, type: "any", isOptional: true } as const;
  if (type.kind === "list" && type.isMap && type.item.kind === "object") {
    const item = specOf(`${name}.*`, type.item.fields.get("value")!);
    return { ...own, nested: { kind: "list", item, isMap: true } };
  }
  if (type.kind === "list") return { ...own, nested: { kind: "list", item: specOf(`${name}[]`, type.item) } };
  if (type.kind === "object") {
    const fields = [...type.fields].map(([key, part]) => [key, specOf(`${name}.${key}`, part)] as const);
    return { ...own, nested: { kind: "struct", fields } };
  }
  return type.kind === "json" || type.kind === "nothing" ? own : { ...own, type: type.kind };
}
