/**
 * The rows that steps make of class instances. Such an *instance copy* has the instance's own fields, its getters as
 * properties that are not enumerable, and a `toJSON()` that follows the steps. It has no other methods.
 */
import { isInScript, warnJob } from "../job-warnings.js";
import { prototypeInJobs } from "../upgrade-bundles.js";
import { type Fields, hasFields, hasToJson, isBuiltInValue, isObject } from "./built-in-values.js";
import { gettersOfClass, hiddenStateOf } from "./hidden-state.js";
import { JsonEdits } from "./json-edits.js";
import { type InstanceParts, notesOf } from "./json-notes.js";
import { isErrorObject, isRootPrototype } from "./realms.js";

type Origin = InstanceParts & { readonly edits?: JsonEdits | undefined };

/** The symbol is global, because a job's bundle has its own copy of this module. */
export const instanceOrigin: unique symbol = Symbol.for("fanfold.instance");
const field = { writable: true, enumerable: true, configurable: true };

const isField = (row: object, name: string): boolean => Object.prototype.propertyIsEnumerable.call(row, name);

/** The traps of a proxy may expect string keys. That for `get` is the commonest, and may answer with a default. */
function originOf(row: object): Origin | undefined {
  try {
    return instanceOrigin in row ? (row[instanceOrigin] as Origin | undefined) : undefined;
  } catch {
    return undefined;
  }
}

export function isInstanceCopy(value: unknown): value is Fields {
  return isObject(value) && originOf(value) !== undefined && Object.hasOwn(value, instanceOrigin);
}

/** Whether a spread copies all that this object has. */
export function isLiteral(value: object): value is Record<string, unknown> {
  return Object.getPrototypeOf(value) === Object.prototype && originOf(value) === undefined;
}

/** Whether a copy of the own fields would lose getters or a `toJSON()`. */
export function hasMoreThanFields(value: unknown): boolean {
  if (!isObject(value)) return false;
  const own = Object.getPrototypeOf(value) as object | null;
  if (isRootPrototype(own)) return originOf(value) !== undefined;
  return (
    (hasToJson(value) || gettersOfClass(own!).length > 0 || isInstanceCopy(value)) && !isBuiltInValue(value)
  );
}

/** Reads any row. It calls `toJSON()`, but no getter that is left out there. */
export function instancePartsOf(row: object): InstanceParts {
  const fields: Record<string, unknown> = { ...row };
  if (!hasMoreThanFields(row)) return { fields, getters: new Map(), json: undefined, hasHiddenState: false };
  if (hasToJson(row)) Reflect.deleteProperty(fields, "toJSON");
  const origin = originOf(row);
  const names = origin ? [...origin.getters.keys()] : gettersOfClass(Object.getPrototypeOf(row));
  const present = names.filter((name) => name in row && !isField(row, name));
  const getters = new Map(
    present.map((name) => [name, origin?.getters.get(name) ?? (() => Reflect.get(row, name))]),
  );
  const hasHiddenState = origin?.hasHiddenState ?? hiddenStateOf(row) !== undefined;
  if (origin?.edits !== undefined && !isField(row, "toJSON"))
    return { fields, getters, hasHiddenState, ...origin.edits.applyTo(row as Fields) };
  const parts = { fields, getters, json: jsonOf(row), hasHiddenState };
  return hasFields(parts.json) ? { ...parts, notes: notesOf(row, parts, parts.json) } : parts;
}

function jsonOf(row: object): InstanceParts["json"] {
  try {
    const json = hasToJson(row) ? row.toJSON() : undefined;
    return hasFields(json) ? { ...json } : undefined;
  } catch (thrown) {
    return new Error(isErrorObject(thrown) ? thrown.message : String(thrown));
  }
}

export function instanceCopy(parts: InstanceParts): Record<string, unknown> {
  const row: Record<string, unknown> = { ...parts.fields };
  if (parts.getters.size === 0 && parts.json === undefined) return row;
  if (!isInScript()) Object.setPrototypeOf(row, prototypeInJobs);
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
  const edits = hasFields(parts.json) ? new JsonEdits(parts, parts.json) : undefined;
  return Object.defineProperty(row, instanceOrigin, { value: { ...parts, edits } });
}

function toJSON(this: Fields): Fields {
  const origin = originOf(this)!;
  if (origin.edits === undefined) throw origin.json;
  const { json, notes } = origin.edits.applyTo(this);
  for (const { warning, advice } of notes.values())
    if (warning !== undefined) warnJob({ code: "INSTANCE_AMBIGUOUS", text: warning });
    else if (advice !== undefined) warnJob({ code: "INSTANCE_EDITED", text: advice });
  return json;
}

/** Returns a copy with other values in its fields and getters, and in its JSON where that has the same. */
export function withValuesMapped(row: object, map: (value: unknown) => unknown): object {
  const parts = instancePartsOf(row);
  const fields = Object.fromEntries(Object.entries(parts.fields).map(([name, value]) => [name, map(value)]));
  const getters = new Map([...parts.getters].map(([name, get]) => [name, once(() => map(get()))]));
  if (!hasFields(parts.json)) return instanceCopy({ ...parts, fields, getters });
  const saved = Object.entries(parts.json).map(([name, value]) => [
    name,
    value === parts.fields[name] ? fields[name] : value,
  ]);
  return instanceCopy({ ...parts, fields, getters, json: Object.fromEntries(saved) });
}

function once(compute: () => unknown): () => unknown {
  let result: [unknown] | undefined;
  return () => {
    result ??= [compute()];
    return result[0];
  };
}

/** Returns the data by which `distinct` compares a copy. */
export function comparedForm(row: object): unknown {
  const { fields, getters, json, hasHiddenState } = instancePartsOf(row);
  const saved = isErrorObject(json) ? undefined : json;
  // An ORM keeps its columns in hidden objects, which still hold those that a step has dropped.
  const isModel = Object.keys(saved ?? {}).some((name) => getters.has(name));
  if (!isModel && !hasHiddenState) return fields;
  const gotten = [...getters].flatMap(([name, get]) => {
    try {
      const value = get();
      return hasFields(value) && value.constructor?.name !== "Object" ? [] : [[name, value]];
    } catch {
      return [];
    }
  });
  const own = Object.entries(fields).filter(([, value]) => !(isModel && isObject(value)));
  return [saved, Object.fromEntries([...own, ...gotten])];
}
