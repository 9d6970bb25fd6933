/** Finds the deleted rows of a data file, from position deletes, deletion vectors and equality deletes. */
import { crc32 } from "node:zlib";
import { type FileView, openRange, type ParquetInput, parquetBatches } from "@fanfold/formats";
import { type ColumnSpec, FanfoldError, type InputRange } from "@fanfold/job";
import { bytesOf } from "@fanfold/stores";
import { locatedFile, RowSet } from "@fanfold/tables";
import type { SchemaElement } from "hyparquet";
import { latestPathTo } from "../format/metadata.js";
import { type Field, scalarTypeOf, valueAtPath } from "../format/schema.js";
import { damaged, type Table } from "../format/table.js";
import { keyOfAll } from "../format/values.js";
import { type DeleteFile, isEquality, isVector, pathColumnId, positionColumnId } from "./delete-index.js";
import { columnsInFile, hasPath } from "./file-columns.js";

export interface DataRange {
  readonly range: InputRange;
  /** The file's path as the table spells it. */
  readonly location: string;
  viewOf(columns: readonly Field[]): FileView["columns"];
}

const positionColumns: readonly Field[] = [
  { id: pathColumnId, name: "file_path", required: true, type: "string" },
  { id: positionColumnId, name: "pos", required: true, type: "long" },
];
const positionMapping = positionColumns.map(({ id, name }) => ({ "field-id": id, names: [name] }));
/** A `Set` takes about 16 million keys. */
const keysPerSet = 2 ** 23;

/** It lives for one task, whose neighbouring files usually share their equality deletes. */
export class DeletedRows {
  readonly #table: Table;
  #keys = new Map<string, readonly Set<string>[]>();

  constructor(table: Table) {
    this.#table = table;
  }

  /** @throws `INPUT_CORRUPT`, `INPUT_NOT_FOUND` */
  async of(data: DataRange, deletes: readonly DeleteFile[]): Promise<FileView["isDeleted"]> {
    const vectors = deletes.filter(isVector);
    if (vectors.length > 1)
      throw damaged(this.#table.name, new Error(`${data.location} has two deletion vectors`));
    const rows = vectors[0] === undefined ? new RowSet() : await this.#vector(vectors[0]);
    for (const file of deletes)
      if (!isEquality(file) && !isVector(file)) await this.#addPositions(rows, file, data.location);
    const byColumns = Map.groupBy(deletes.filter(isEquality), (file) =>
      String(file.equality_ids!.toSorted()),
    );
    const known = this.#keys;
    this.#keys = new Map();
    for (const files of byColumns.values()) {
      const key = new EqualityKey(this.#table, files[0]!.equality_ids!);
      const name = files.map(({ file_path: path }) => path).join("\n");
      const sets = known.get(name) ?? (await this.#keysIn(files, key));
      this.#keys.set(name, sets);
      await eachRow(
        data.range,
        key.columns,
        { view: { columns: data.viewOf(key.columns) } },
        (row, number) => {
          const text = key.of(row);
          if (sets.some((set) => set.has(text))) rows.add(number);
        },
      );
    }
    return (row) => rows.has(row);
  }

  #located({ file_path: location, file_size_in_bytes: bytes }: DeleteFile): Promise<InputRange> {
    return locatedFile({ path: this.#table.pathOf(location), start: 0, end: bytes, fileBytes: bytes });
  }

  /** Reads a vector from its Puffin file, where it is preceded by its size and followed by its checksum. */
  async #vector(file: DeleteFile): Promise<RowSet> {
    const [range, start] = [await this.#located(file), file.content_offset!];
    const framed = await bytesOf({
      ...range,
      start,
      end: Math.min(range.end, start + file.content_size_in_bytes!),
    });
    try {
      const bytes = framed.subarray(4, -4);
      if (framed.readUInt32BE(0) !== bytes.length || framed.readUInt32BE(framed.length - 4) !== crc32(bytes))
        throw new Error("its size or checksum is wrong");
      const rows = new RowSet(bytes);
      if (rows.count === file.record_count) return rows;
      throw new Error(`it has ${rows.count} rows instead of ${file.record_count}`);
    } catch (cause) {
      const message = `A deletion vector in ${range.path} is damaged: ${(cause as Error).message}.`;
      throw new FanfoldError("INPUT_CORRUPT", message, { details: { path: range.path }, cause });
    }
  }

  async #addPositions(rows: RowSet, file: DeleteFile, location: string): Promise<void> {
    const view: FileView = {
      columns: (schema) =>
        columnsInFile(positionColumns, schema, { mapping: positionMapping, identities: {} }),
    };
    // The bounds of a file order such characters differently from JavaScript.
    const mayCompare = !/[\ud800-\uffff]/.test(location);
    const where = mayCompare
      ? [{ field: "file_path", is: "===", type: "string", value: location } as const]
      : [];
    await eachRow(await this.#located(file), positionColumns, { view, where }, (row) => {
      if (row["file_path"] === location) rows.add(Number(row["pos"]));
    });
  }

  async #keysIn(files: readonly DeleteFile[], key: EqualityKey): Promise<readonly Set<string>[]> {
    const sets = [new Set<string>()];
    const view: FileView = {
      columns(schema) {
        const columns = columnsInFile(key.deleteColumns, schema, { mapping: undefined, identities: {} });
        key.checkIsIn(schema);
        return columns;
      },
    };
    for (const file of files)
      await eachRow(await this.#located(file), key.deleteColumns, { view }, (row) => {
        if (sets.at(-1)!.add(key.of(row)).size === keysPerSet) sets.push(new Set());
      });
    return sets;
  }
}

/** The columns that an equality delete compares, with only the structs around them. */
export class EqualityKey {
  readonly columns: readonly Field[];
  /** Also has each field of a struct as a column of its own, which is how some programs write a delete file. */
  readonly deleteColumns: readonly Field[];
  readonly #paths: readonly (readonly Field[])[];
  readonly #names: readonly (readonly string[])[];

  /** @throws `INPUT_UNSUPPORTED` */
  constructor(table: Table, ids: readonly number[]) {
    const paths = ids.toSorted().map((id) => {
      const path = latestPathTo(table.metadata, id);
      if (path === undefined || scalarTypeOf(path.at(-1)!.type) === "any")
        throw table.unsupported(`equality deletes on a column that is unknown or nested (id ${id})`);
      // A dropped field may have had the name of a current one.
      return path.map((field) => ({ ...field, required: false, name: `field${field.id}` }));
    });
    this.#paths = paths;
    this.#names = paths.map((path) => path.map(({ name }) => name));
    this.columns = columnsWith(paths);
    // A default would fill the form that the file does not use.
    const plain = paths.map((path) => path.map((field) => ({ ...field, "initial-default": undefined })));
    this.deleteColumns = columnsWith([...plain, ...plain.map((path) => path.slice(-1))]);
  }

  /** A missing column would be read as nulls, and delete other rows than it should. */
  checkIsIn(schema: readonly SchemaElement[]): void {
    for (const ids of this.#paths.map((path) => path.map(({ id }) => id)))
      if (!hasPath(schema, ids) && !hasPath(schema, ids.slice(-1)))
        throw new Error(`it is a file of equality deletes, but lacks its key column (id ${ids.at(-1)})`);
  }

  /** The fields of a null struct are null ("Equality Delete Files" in the Iceberg Table Spec). */
  of(row: unknown): string {
    return keyOfAll(this.#names.map((names) => valueAtPath(row, names) ?? valueAtPath(row, names.slice(-1))));
  }
}

/** Joins the paths into one column for each outermost field, because a view may name a stored column only once. */
function columnsWith(paths: readonly (readonly Field[])[]): Field[] {
  const outermost = new Map(paths.map(([field]) => [field!.id, field!]));
  return [...outermost.values()].map((field) => {
    const within = paths.filter((path) => path.length > 1 && path[0]!.id === field.id);
    if (within.length === 0) return field;
    return { ...field, type: { type: "struct", fields: columnsWith(within.map((path) => path.slice(1))) } };
  });
}

function fieldOf({ name, required, type }: Field): ColumnSpec {
  const spec = { name, type: scalarTypeOf(type), isOptional: !required };
  if (typeof type === "string" || type.type !== "struct") return spec;
  return {
    ...spec,
    nested: { kind: "struct", fields: type.fields.map((part) => [part.name, fieldOf(part)]) },
  };
}

async function eachRow(
  range: InputRange,
  columns: readonly Field[],
  request: Pick<ParquetInput, "view" | "where">,
  take: (row: Readonly<Record<string, unknown>>, number: number) => void,
): Promise<void> {
  using input = await openRange(range);
  const spec = { kind: "iceberg", fields: columns.map(fieldOf) };
  for await (const batch of parquetBatches(spec, { ...input, ...request, skipsMalformed: false }))
    for (const [index, row] of batch.records.entries())
      take(row as Record<string, unknown>, batch.offsetOf(index));
}
