import { isRootPrototype } from "@fanfold/job";

/**
 * The prototypes whose objects count as plain data. Readers register the prototype of their rows here, which
 * handles reads of columns that do not exist. Only the rows' own fields are encoded.
 */
const prototypes: WeakSet<object> = new WeakSet();

export function addPlainPrototype(prototype: object): void {
  prototypes.add(prototype);
}

export function isPlainPrototype(prototype: unknown): boolean {
  if (prototype === Object.prototype || prototype === null) return true;
  return typeof prototype === "object" && (prototypes.has(prototype) || isRootPrototype(prototype));
}
