/** Widens guessed column types. Any two have a common type, because `json` holds every value. */
import { isDeepStrictEqual } from "node:util";
import { isFields } from "../values/json-text.js";
import { type ColumnType, isList, LateValue, storedValue, typeOfAll } from "./column-types.js";

/** The error for a value that its column holds only with a wider type. */
export class OutgrownType extends LateValue {
  readonly column: { readonly name: string; readonly type: ColumnType };

  constructor(name: string, type: ColumnType) {
    super(name, "has a value that its guessed type cannot hold", false);
    this.column = { name, type };
  }
}

const json: ColumnType = { kind: "json" };
const nothing: ColumnType = { kind: "nothing" };
/** An object with more keys is a map, whose keys would never end. */
const keysMax = 100;
const widenings: readonly (readonly [narrow: string, wide: string])[] = [
  ["int32", "number"],
  ["int32", "bigint"],
  ["date", "timestamp"],
];

/** Returns the type that holds the values of both. The order of the arguments decides only that of fields. */
export function widerType(a: ColumnType, b: ColumnType): ColumnType {
  if (a.minimum === "empty" || b.minimum === "empty") return a.minimum === "empty" ? b : a;
  return { ...joined(a, b), minimum: "sampled" };
}

function joined(a: ColumnType, b: ColumnType): ColumnType {
  if (a.kind === "nothing" || b.kind === "nothing") return a.kind === "nothing" ? b : a;
  if (a.kind === "list" && b.kind === "list") return { kind: "list", item: joined(a.item, b.item) };
  if (a.kind === "object" && b.kind === "object") {
    const fields = new Map(a.fields);
    for (const [name, type] of b.fields) fields.set(name, joined(fields.get(name) ?? nothing, type));
    return fields.size > keysMax ? json : { kind: "object", fields };
  }
  const holds = (wide: ColumnType, narrow: ColumnType): boolean =>
    widenings.some((pair) => pair[0] === narrow.kind && pair[1] === wide.kind);
  return a.kind === b.kind || holds(a, b) ? a : holds(b, a) ? b : json;
}

/** Returns a guessed type that also holds this value: the same object if none is wider. */
export function typeHolding(type: ColumnType, value: unknown, name: string): ColumnType {
  if (value === undefined || value === null || (type.minimum === "sampled" && fits(value, type))) return type;
  const own = joined(type.minimum === "empty" ? nothing : type, narrowestOf(value, name));
  const wider: ColumnType = { ...withoutEmptyObjects(own), minimum: "sampled" };
  return isDeepStrictEqual(wider, type) ? type : wider;
}

function fits(value: unknown, type: ColumnType): boolean {
  try {
    storedValue(value, type, "");
    return true;
  } catch {
    return false;
  }
}

function narrowestOf(value: unknown, name: string): ColumnType {
  if (isList(value))
    return {
      kind: "list",
      item: Array.from(value, (item) => narrowestOf(item, name)).reduce(joined, nothing),
    };
  if (isFields(value)) {
    const fields = Object.entries(value).map(([key, part]) => [key, narrowestOf(part, name)] as const);
    return { kind: "object", fields: new Map(fields) };
  }
  const type = typeOfAll([value], name);
  const narrow = ({ number: { kind: "int32" }, timestamp: { kind: "date" } } as Record<string, ColumnType>)[
    type.kind
  ];
  return narrow !== undefined && fits(value, narrow) ? narrow : type;
}

/** Parquet cannot store an object without fields. Other files of the output may have fields there, so the result can widen. */
export function typeForParquet(type: ColumnType): ColumnType {
  const own = withoutEmptyObjects(type);
  return isDeepStrictEqual(own, type) ? type : { ...own, minimum: "sampled" };
}

function withoutEmptyObjects(type: ColumnType): ColumnType {
  if (type.kind === "list") return { ...type, item: withoutEmptyObjects(type.item) };
  if (type.kind !== "object") return type;
  const fields = [...type.fields].map(([name, part]) => [name, withoutEmptyObjects(part)] as const);
  return fields.length === 0 ? json : { ...type, fields: new Map(fields) };
}
