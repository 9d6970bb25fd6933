/**
 * The rows that steps make of class instances. Such an *instance copy* has the instance's own fields, its getters as
 * properties that are not enumerable, and a `toJSON()` that follows the steps. It has no other methods.
 */
import { Decimal } from "./decimal.js";
import { gettersOfClass, hiddenStateOf } from "./hidden-state.js";

type Fields = Readonly<Record<string, unknown>>;

export interface InstanceParts {
  readonly fields: Fields;
  readonly getters: ReadonlyMap<string, () => unknown>;
  /** The fields that `toJSON()` has returned, or its failure, which matters only if the row is saved. */
  readonly json: Fields | Error | undefined;
  /** Whether the getters may show state that is not in the fields. */
  readonly hasHiddenState: boolean;
}

/** The symbol is global, because a job's bundle has its own copy of this module. */
const origin = Symbol.for("fanfold.instance");
/** With a prototype of their own, copies leave the fast paths of plain rows, which so need no further test. */
const prototype = {};
const field = { writable: true, enumerable: true, configurable: true };

const isField = (row: object, name: string): boolean => Object.prototype.propertyIsEnumerable.call(row, name);
const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

export function isInstanceCopy(value: unknown): value is Fields {
  return isObject(value) && Object.getPrototypeOf(value) !== Object.prototype && Object.hasOwn(value, origin);
}

/** Whether the formats have a form of their own for this object, so that its `toJSON()` and getters do not count. */
export function isBuiltInValue(value: object): boolean {
  return (
    ArrayBuffer.isView(value) ||
    [Date, Array, Decimal, Map, Set, RegExp, Error, ArrayBuffer].some((kind) => value instanceof kind)
  );
}

export function hasToJson(value: object): value is { toJSON(): unknown } {
  return typeof (value as Fields)["toJSON"] === "function";
}

/** Whether a copy of the own fields would lose getters or a `toJSON()`. */
export function hasMoreThanFields(value: unknown): boolean {
  if (!isObject(value)) return false;
  const own = Object.getPrototypeOf(value) as object | null;
  if (own === Object.prototype || own === null) return false;
  return (
    (hasToJson(value) || gettersOfClass(own).length > 0 || Object.hasOwn(value, origin)) &&
    !isBuiltInValue(value)
  );
}

/** Reads any row. It calls `toJSON()`, but no getter. */
export function instancePartsOf(row: object): InstanceParts {
  const fields: Record<string, unknown> = { ...row };
  if (!hasMoreThanFields(row)) return { fields, getters: new Map(), json: undefined, hasHiddenState: false };
  if (hasToJson(row)) Reflect.deleteProperty(fields, "toJSON");
  const parts = Reflect.get(row, origin) as InstanceParts | undefined;
  const names = parts ? [...parts.getters.keys()] : gettersOfClass(Object.getPrototypeOf(row));
  const present = names.filter((name) => name in row && !isField(row, name));
  return {
    fields,
    getters: new Map(
      present.map((name) => [name, parts?.getters.get(name) ?? (() => Reflect.get(row, name))]),
    ),
    json: jsonOf(row),
    hasHiddenState: parts?.hasHiddenState ?? hiddenStateOf(row) !== undefined,
  };
}

function jsonOf(row: object): InstanceParts["json"] {
  try {
    const json = hasToJson(row) ? row.toJSON() : undefined;
    return isObject(json) && !isBuiltInValue(json) ? { ...json } : undefined;
  } catch (thrown) {
    return new Error(thrown instanceof Error ? thrown.message : String(thrown));
  }
}

export function instanceCopy(parts: InstanceParts): Record<string, unknown> {
  const row: Record<string, unknown> = { ...parts.fields };
  if (parts.getters.size === 0 && parts.json === undefined) return row;
  Object.setPrototypeOf(row, prototype);
  for (const [name, get] of parts.getters)
    Object.defineProperty(row, name, {
      configurable: true,
      get,
      set(this: object, value: unknown): void {
        Object.defineProperty(this, name, { ...field, value });
      },
    });
  if (parts.json !== undefined)
    Object.defineProperty(row, "toJSON", { ...field, enumerable: false, value: toJSON });
  return Object.defineProperty(row, origin, { value: parts });
}

/** Includes what functions have assigned to the copy, or deleted from it. A hidden field stays hidden. */
function toJSON(this: Fields): Fields {
  const { fields, getters, json } = Reflect.get(this, origin) as InstanceParts;
  if (json instanceof Error) throw json;
  const saved = new Map(Object.entries(json!));
  const wasThere = (name: string): boolean => Object.hasOwn(fields, name) || getters.has(name);
  for (const name of saved.keys()) if (wasThere(name) && !Object.hasOwn(this, name)) saved.delete(name);
  for (const [name, value] of Object.entries(this)) {
    // Another object may be the engine's copy of one that `toJSON()` has masked.
    const isAssigned = !Object.is(value, fields[name]) && !(isObject(value) && isObject(fields[name]));
    if (saved.has(name) ? isAssigned || saved.get(name) === fields[name] : !wasThere(name))
      saved.set(name, value);
  }
  return Object.fromEntries(saved);
}

/** Returns a copy with other values in its fields, and in its JSON where that has the same. */
export function withValuesMapped(row: object, map: (value: unknown) => unknown): object {
  const { fields: given, json, ...rest } = instancePartsOf(row);
  const fields = Object.fromEntries(Object.entries(given).map(([name, value]) => [name, map(value)]));
  if (json === undefined || json instanceof Error) return instanceCopy({ ...rest, fields, json });
  const saved = Object.entries(json).map(([name, value]) => [
    name,
    value === given[name] ? fields[name] : value,
  ]);
  return instanceCopy({ ...rest, fields, json: Object.fromEntries(saved) });
}

/** Returns the data by which `distinct` compares a copy. */
export function comparedForm(row: object): unknown {
  const { fields, getters, json, hasHiddenState } = instancePartsOf(row);
  const saved = json instanceof Error ? undefined : json;
  // An ORM keeps its columns in hidden objects, which still hold those that a step has dropped.
  const isModel = Object.keys(saved ?? {}).some((name) => getters.has(name));
  if (!isModel && !hasHiddenState) return fields;
  const gotten = [...getters].flatMap(([name, get]) => {
    try {
      const value = get();
      return isObject(value) && !isBuiltInValue(value) && value.constructor !== Object ? [] : [[name, value]];
    } catch {
      return [];
    }
  });
  const own = Object.entries(fields).filter(([, value]) => !(isModel && isObject(value)));
  return [saved, Object.fromEntries([...own, ...gotten])];
}
