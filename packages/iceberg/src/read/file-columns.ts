/** Finds a table's columns in a data file by their ids ("Column Projection" in the Iceberg Table Spec). */
import { type Constant, decimalText, msPerDay, timeText, uuidText, type ViewColumn } from "@fanfold/formats";
import { type DecimalType, dayAt, digitsOf, isExactTime, timeOfNanos } from "@fanfold/job";
import type { SchemaElement } from "hyparquet";
import { declarationOf, type Field, kindOf, partsOf, scalarTypeOf } from "../format/schema.js";
import { fromBytes, fromText, unitsPerMsOf, type Value } from "../format/values.js";
import { retypedLeaf } from "./leaf-types.js";

/** An entry of `schema.name-mapping.default`, which gives ids to the columns of imported files. */
export interface MappedField {
  readonly "field-id"?: number;
  readonly names: readonly string[];
  readonly fields?: readonly MappedField[];
}

/** By the id of each column that a file is partitioned by as it is: the bytes of its value in base64. */
export type Identities = Readonly<Record<number, string | null>>;

interface Stored {
  readonly element: SchemaElement;
  readonly children: readonly Stored[];
}

type Reshape = (value: unknown) => unknown;
type Fields = Readonly<Record<string, unknown>>;

export function columnsInFile(
  columns: readonly Field[],
  schema: readonly SchemaElement[],
  {
    mapping,
    identities,
  }: { readonly mapping: readonly MappedField[] | undefined; readonly identities: Identities },
): ViewColumn[] {
  const hasIds = schema.slice(1).some(({ field_id: id }) => id !== undefined);
  if (!hasIds && mapping === undefined)
    throw new Error("it has no field ids, and its Iceberg table has no name mapping");
  const file = new FileColumns(hasIds, identities);
  const root = treeOf(schema);
  return columns.map((column): ViewColumn => {
    const found = file.find(column, root, mapping);
    if (found === undefined) return { name: column.name, ...constantOf(column, file.absentValueOf(column)) };
    const reshape = file.reshapeOf(column, found, mapping);
    const [reshaped, retyped] = [declarationOf(column.type), new Map(file.retypedIn(column, found, mapping))];
    return { name: column.name, stored: found.element.name, reshape, reshaped, retyped };
  });
}

/** Whether a file has a field within the structs that have the other ids, outermost first. */
export function hasPath(schema: readonly SchemaElement[], ids: readonly number[]): boolean {
  let stored: Stored | undefined = treeOf(schema);
  for (const id of ids) stored = stored?.children.find(({ element }) => element.field_id === id);
  return stored !== undefined;
}

class FileColumns {
  readonly #hasIds: boolean;
  readonly #identities: Identities;

  constructor(hasIds: boolean, identities: Identities) {
    this.#hasIds = hasIds;
    this.#identities = identities;
  }

  find({ id }: Field, { children }: Stored, mapping: readonly MappedField[] | undefined): Stored | undefined {
    if (this.#hasIds) return children.find(({ element }) => element.field_id === id);
    const names = mappedWith(id, mapping)?.names ?? [];
    return children.find(({ element }) => names.includes(element.name));
  }

  absentValueOf({ id, type, "initial-default": initial }: Field): Value | null {
    const partition = this.#identities[id];
    if (partition !== undefined)
      return partition === null ? null : fromBytes(type as string, Buffer.from(partition, "base64"));
    return initial === undefined || initial === null ? null : fromText(type as string, String(initial));
  }

  /** Returns the leaves of a field that the file annotates differently from the table, each with its replacement. */
  retypedIn(
    { id, type }: Field,
    stored: Stored,
    around: readonly MappedField[] | undefined,
  ): (readonly [SchemaElement, SchemaElement])[] {
    if (typeof type === "string") {
      const element = retypedLeaf(type, stored.element);
      return element === undefined ? [] : [[stored.element, element]];
    }
    const mapping = mappedWith(id, around)?.fields;
    return partsOf(type).flatMap((part, at) => {
      const found =
        type.type === "struct"
          ? this.find(part, stored, mapping)
          : type.type === "map"
            ? stored.children[0]?.children[at]
            : itemOf(stored, "list");
      return found === undefined ? [] : this.retypedIn(part, found, mapping);
    });
  }

  /** Returns a function that converts the structs in a value to the table's fields; undefined if they have those already. */
  reshapeOf(
    { id, type }: Field,
    stored: Stored,
    around: readonly MappedField[] | undefined,
  ): Reshape | undefined {
    if (typeof type === "string") return undefined;
    const mapping = mappedWith(id, around)?.fields;
    if (type.type !== "struct") {
      const inner = this.reshapeOf(partsOf(type).at(-1)!, itemOf(stored, type.type), mapping);
      if (inner === undefined) return undefined;
      if (type.type === "list") return (value) => (value as unknown[]).map((each) => applied(inner, each));
      return (value) =>
        Object.fromEntries(Object.entries(value as Fields).map(([key, each]) => [key, applied(inner, each)]));
    }
    const parts = type.fields.map((field) => {
      const found = this.find(field, stored, mapping);
      return { field, found, reshape: found && this.reshapeOf(field, found, mapping) };
    });
    const isSame = ({ field, found, reshape }: (typeof parts)[number], at: number): boolean =>
      found === stored.children[at] && found?.element.name === field.name && reshape === undefined;
    if (parts.length === stored.children.length && parts.every(isSame)) return undefined;
    const getters = parts.map(({ field, found, reshape }): [string, (struct: Fields) => unknown] => {
      if (found !== undefined) return [field.name, (struct) => applied(reshape, struct[found.element.name])];
      const value = this.absentValueOf(field);
      return [field.name, () => (value === null ? null : inRow(field.type as string, value))];
    });
    return (value) => Object.fromEntries(getters.map(([name, get]) => [name, get(value as Fields)]));
  }
}

function mappedWith(id: number, mapping: readonly MappedField[] | undefined): MappedField | undefined {
  return mapping?.find((each) => each["field-id"] === id);
}

function applied(reshape: Reshape | undefined, value: unknown): unknown {
  return value === null || value === undefined ? null : reshape === undefined ? value : reshape(value);
}

function treeOf(schema: readonly SchemaElement[]): Stored {
  let at = 0;
  const next = (): Stored => {
    const element = schema[at++]!;
    return { element, children: Array.from({ length: element.num_children ?? 0 }, next) };
  };
  return next();
}

/** Returns the element of a list, which an imported file may have in Parquet's legacy layout, or the value of a map. */
function itemOf(stored: Stored, kind: "list" | "map"): Stored {
  if (stored.element.repetition_type === "REPEATED" && stored.element.converted_type === undefined)
    return stored;
  const repeated = stored.children[0]!;
  if (kind === "map") return repeated.children.at(-1)!;
  const isLegacy =
    repeated.children.length !== 1 ||
    ["array", `${stored.element.name}_tuple`].includes(repeated.element.name);
  return isLegacy ? repeated : repeated.children[0]!;
}

function constantOf({ type }: Field, value: Value | null): Constant {
  const kind = scalarTypeOf(type);
  if (value === null || kind === "any") return { type: { kind: "nothing" }, values: [] };
  if (kind === "string") return { type: { kind }, values: [inRow(type as string, value)] };
  if (typeof value === "number") {
    const array = kind === "number" ? Float64Array : kind === "float32" ? Float32Array : Int32Array;
    return { type: { kind }, values: array.of(value) };
  }
  const isInt64 = kind === "bigint" || isExactTime(kind);
  return { type: { kind }, values: isInt64 ? BigInt64Array.of(value as bigint) : [value] };
}

/** Returns a value as the Parquet reader gives it within a struct. */
export function inRow(type: string, value: Value): unknown {
  const [kind, declared] = [kindOf(type), scalarTypeOf(type)];
  if (kind === "uuid") return uuidText(value);
  if (kind === "time") return timeText(1000n * (value as bigint));
  if (kind === "date") return dayAt((value as number) * msPerDay);
  if (kind === "decimal") return decimalText(value as bigint, digitsOf(declared as DecimalType).scale);
  if (kind === "long") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (!isExactTime(declared)) return typeof value === "object" ? new Uint8Array(value) : value;
  return timeOfNanos(((value as bigint) * 1_000_000n) / unitsPerMsOf(type));
}
