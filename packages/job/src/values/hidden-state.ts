/** Reads objects whose fields do not show their state, such as a `URL` or an instance with private fields. */

import { hasToJson, isObject } from "./built-in-values.js";
import { isDateObject, isRootPrototype } from "./realms.js";

export interface HiddenState {
  readonly className: string;
  /** The values that the object's class reveals of it. */
  readonly parts: readonly unknown[];
  /** Whether objects with equal fields and parts can be taken for equal. */
  readonly isComplete: boolean;
}

interface ClassFacts {
  readonly className: string;
  readonly getters: readonly string[];
  readonly privateFields: number;
  /** Built-in classes have a `Symbol.toStringTag`. Their slots cannot be counted. */
  readonly hasTag: boolean;
}

/** Matches a private field, as written or as compilers emit it, and state that is kept in a `WeakMap`. */
const privateField = /\.#[\w$]+(?![\w$(])|__privateAdd\(this, ?[\w$]+|[\w$]+\.set\(this,/g;
const classes = new WeakMap<object, ClassFacts>();

/** Returns `undefined` if the object's own fields are all its state. It does not know containers and dates. */
export function hiddenStateOf(value: object): HiddenState | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || isRootPrototype(prototype)) return undefined;
  const { className, getters, privateFields, hasTag } = classes.get(prototype) ?? factsOf(prototype);
  if (privateFields === 0 && Object.keys(value).length > 0) return undefined;
  const gotten = (): unknown[] => getters.map((name) => Reflect.get(value, name));
  try {
    const described = descriptionOf(value);
    if (described.length > 0) {
      // A class of the user's may describe itself only in part.
      const more = hasTag ? [] : gotten().filter((part) => typeof part !== "object" || isDateObject(part));
      const shown = Math.max(more.length, valuesShownBy(value, described[0]));
      return {
        className,
        parts: [...described, ...more],
        isComplete: hasTag || shown >= Math.max(1, privateFields),
      };
    }
    if (!hasTag && privateFields + getters.length === 0) return undefined;
    return { className, parts: gotten(), isComplete: !hasTag && getters.length >= privateFields };
  } catch {
    return { className, parts: [], isComplete: false };
  }
}

/** Returns how many private fields a description can account for. A `toString()` may leave out anything. */
function valuesShownBy(value: object, description: unknown): number {
  if (!hasToJson(value)) return Symbol.iterator in value || typeof value.valueOf() !== "object" ? 1 : 0;
  return isObject(description) ? Math.max(1, Object.keys(description).length) : 1;
}

export function gettersOfClass(prototype: object): readonly string[] {
  return (classes.get(prototype) ?? factsOf(prototype)).getters;
}

function factsOf(prototype: object): ClassFacts {
  const [getters, fields] = [[] as string[], new Set<string>()];
  for (let own = prototype; Object.getPrototypeOf(own) !== null; own = Object.getPrototypeOf(own)) {
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(own)))
      if (get !== undefined) getters.push(name);
    for (const field of String(own.constructor).match(privateField) ?? []) fields.add(field);
  }
  const facts = {
    className: prototype.constructor?.name || "a class",
    getters,
    privateFields: fields.size,
    hasTag: Symbol.toStringTag in prototype,
  };
  classes.set(prototype, facts);
  return facts;
}

/** Returns the object's value in the first standard form that its class offers, as a list of one or none. */
function descriptionOf(value: object): readonly unknown[] {
  if ("toJSON" in value && typeof value.toJSON === "function") return [value.toJSON()];
  // Only a collection is read. An iterator would be used up, and a sequence may be endless.
  const isCollection = ["entries", "size", "length"].some((name) => name in value) && !("next" in value);
  if (isCollection && Symbol.iterator in value) return [[...(value as Iterable<unknown>)]];
  const [primitive, text] = [value.valueOf?.(), value.toString?.() ?? "[object "];
  if (!text.startsWith("[object ")) return [[text, typeof primitive === "object" ? null : primitive]];
  return typeof primitive === "object" || primitive === undefined ? [] : [primitive];
}
