/**
 * The prototypes whose objects count as plain data. Rows of a table have their own prototype, which matches
 * similar column names; only their fields are encoded.
 */
const prototypes: WeakSet<object> = new WeakSet();

export function addPlainPrototype(prototype: object): void {
  prototypes.add(prototype);
}

export function isPlainPrototype(prototype: unknown): boolean {
  if (prototype === Object.prototype || prototype === null) return true;
  return typeof prototype === "object" && prototypes.has(prototype);
}
