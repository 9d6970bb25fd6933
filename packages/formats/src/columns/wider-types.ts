/** Widens guessed column types, and the times in all others. Any two guessed types have a common one, because `json` holds every value. */

import { isDeepStrictEqual } from "node:util";
import { asDate, isDecimalType, isExactType, ownField } from "@fanfold/job";
import { isFields } from "../values/json-text.js";
import { isWholeDay } from "../values/whole-days.js";
import { type ColumnType, commonType, isList, LateValue, storedValue, typeOfAll } from "./column-types.js";
import { commonTime, isTimeType, timeTypeOf, typeOfDigits } from "./time-types.js";

/** The error for a value that its column holds only with a wider type. */
export class OutgrownType extends LateValue {
  readonly column: { readonly name: string; readonly type: ColumnType };

  constructor(name: string, type: ColumnType) {
    super(name, "has a value that its type cannot hold", false);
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
];

/** Returns the type that holds the values of both. The order of the arguments decides only that of fields. */
export function widerType(a: ColumnType, b: ColumnType): ColumnType {
  if (a.minimum === "empty" || b.minimum === "empty") return a.minimum === "empty" ? b : a;
  if (isDeepStrictEqual(a, b)) return a;
  const [assumed, other] = a.minimum === "assumed" ? [a, b] : [b, a];
  const givesWay = assumed.minimum === "assumed" && clash(assumed, other);
  return { ...(givesWay ? other : joined(a, b)), minimum: "sampled" };
}

/** Whether only `json` holds some part of both types. */
function clash(a: ColumnType, b: ColumnType): boolean {
  if (a.kind === "list" && b.kind === "list") return clash(a.item, b.item);
  if (a.kind === "object" && b.kind === "object")
    return [...a.fields].some(([name, part]) => clash(part, b.fields.get(name) ?? nothing));
  return a.kind !== "json" && joined(a, b).kind === "json";
}

/** Whether a value has a number in place of an exact time or a decimal. A declared type would round it, or take it for its unit. */
export function replacesExact(value: unknown, type: ColumnType): boolean {
  return type.minimum === "assumed" && hasInexactPart(value, type);
}

function hasInexactPart(value: unknown, type: ColumnType): boolean {
  if (type.kind === "object")
    return (
      isFields(value) && [...type.fields].some(([name, part]) => hasInexactPart(ownField(value, name), part))
    );
  if (type.kind !== "list") return typeof value === "number" && isExactType(type.kind);
  const items = isFields(value) ? Object.values(value).map((each) => ({ value: each })) : value;
  return Array.isArray(items) && items.some((item) => hasInexactPart(item, type.item));
}

function joined(a: ColumnType, b: ColumnType): ColumnType {
  if (a.kind === "nothing" || b.kind === "nothing") return a.kind === "nothing" ? b : a;
  if (a.kind === "list" && b.kind === "list") return { kind: "list", item: joined(a.item, b.item) };
  if (a.kind === "object" && b.kind === "object") {
    const fields = new Map(a.fields);
    for (const [name, type] of b.fields) fields.set(name, joined(fields.get(name) ?? nothing, type));
    return fields.size > keysMax ? json : { kind: "object", fields };
  }
  if (isTimeType(a) && isTimeType(b)) return commonTime(a, b);
  if (isDecimalType(a.kind) && isDecimalType(b.kind)) return commonType(a, b, "");
  const holds = (wide: ColumnType, narrow: ColumnType): boolean =>
    widenings.some((pair) => pair[0] === narrow.kind && pair[1] === wide.kind);
  return a.kind === b.kind || holds(a, b) ? a : holds(b, a) ? b : json;
}

/** Returns an assumed type in which only the parts that do not hold the value are widened or replaced. */
function following(type: ColumnType, value: unknown, name: string): ColumnType {
  if (!hasInexactPart(value, type) && fits(value, type)) return type;
  if (type.kind === "object" && isFields(value)) {
    const fields = new Map(type.fields);
    for (const [key, part] of Object.entries(value))
      fields.set(key, following(fields.get(key) ?? nothing, part, name));
    return { kind: "object", fields };
  }
  if (type.kind === "list" && Array.isArray(value) && !type.isMap)
    return { kind: "list", item: value.reduce((item, each) => following(item, each, name), type.item) };
  const own = typeOfAll([value], name);
  return clash(type, own) ? own : joined(type, own);
}

/** Returns a guessed type that also holds this value: the same object if none is wider. */
export function typeHolding(type: ColumnType, value: unknown, name: string): ColumnType {
  if (value === undefined || value === null) return type;
  if (type.minimum !== "empty" && !replacesExact(value, type) && fits(value, type)) return type;
  if (type.minimum === "assumed")
    return { ...withoutEmptyObjects(following(type, value, name)), minimum: "sampled" };
  const own = joined(type.minimum === "empty" ? nothing : type, narrowestOf(value, name));
  const wider: ColumnType = { ...withoutEmptyObjects(own), minimum: "sampled" };
  return isDeepStrictEqual(wider, type) ? type : wider;
}

/**
 * Says which times of a column may get a wider type: all that were inferred from values, or those that are a `timestamp` in
 * this type.
 */
export type TimeGrowth = "inferred" | ColumnType;

/** Returns a type whose times also hold those of this value: the same object if they do. Other misfits are left to `storedValue`. */
export function withTimesOf(type: ColumnType, value: unknown, growth: TimeGrowth): ColumnType {
  if (typeof value !== "object" || value === null) return type;
  if (type.kind === "list") {
    const inner = growth === "inferred" ? growth : (growth as typeof type).item;
    const items = type.isMap ? Object.values(value).map((each) => ({ value: each })) : value;
    if (!Array.isArray(items)) return type;
    const item = items.reduce((own: ColumnType, each) => withTimesOf(own, each, inner), type.item);
    return item === type.item ? type : { ...type, item };
  }
  if (type.kind === "object") {
    let fields: Map<string, ColumnType> | undefined;
    for (const [name, part] of type.fields) {
      const inner = growth === "inferred" ? growth : (growth as typeof type).fields.get(name)!;
      const wider = withTimesOf(part, ownField(value, name), inner);
      if (wider !== part) fields = (fields ?? new Map(type.fields)).set(name, wider);
    }
    return fields === undefined ? type : { ...type, fields };
  }
  if (!isTimeType(type)) return type;
  if (growth === "inferred") return commonTime(type, timeTypeOf(value) ?? type);
  const date = growth.kind === "timestamp" ? asDate(value) : undefined;
  return date === undefined || isWholeDay(date) ? type : commonTime(type, typeOfDigits(date));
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
