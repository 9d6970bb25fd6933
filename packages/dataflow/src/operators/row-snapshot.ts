/**
 * Undoes what a function does to a row that others get after it.
 *
 * The row is restored in place, and not copied beforehand. So objects in it keep their identity and class, which a function may rely on,
 * as in `row.tier === tiers.gold`.
 */
import { warnJob } from "@fanfold/job";

/** A container of this size that an earlier row had too is shared, such as a lookup table. It is not saved for each row again. */
export const largeSize = 64;
/** The first objects of a row are not checked for cycles. */
const uncheckedObjects = 32;

export interface Saved {
  readonly target: object;
  /** Set for an object with fields. */
  readonly names?: readonly string[];
  readonly parts: readonly unknown[];
  /** Only the first parts and this size were saved. */
  readonly size?: number;
}

/** Returns a function that calls `push`, and then restores the row. */
export function restoring(push: (row: unknown) => void): (row: unknown) => void {
  const large = new WeakSet<object>();
  return (row) => {
    if (typeof row !== "object" || row === null) return push(row);
    const saved = savedOf(row, large);
    try {
      push(row);
    } finally {
      for (const each of saved) restore(each);
    }
  };
}

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

export function savedOf(row: object, large: WeakSet<object>): readonly Saved[] {
  const saved: Saved[] = [];
  const pending = [row];
  let seen: Set<object> | undefined;
  for (let target = pending.pop(); target !== undefined; target = pending.pop()) {
    if (saved.length >= uncheckedObjects) {
      seen ??= new Set();
      if (seen.has(target)) continue;
      seen.add(target);
    }
    const size = sizeOf(target);
    if (large.has(target)) {
      saved.push({ target, size, parts: size < 0 ? [] : partsOf(target, largeSize) });
      continue;
    }
    const names = size < 0 ? Object.keys(target) : undefined;
    const parts = names === undefined ? partsOf(target, size) : Object.values(target);
    if (parts.length >= largeSize) large.add(target);
    saved.push(names === undefined ? { target, parts } : { target, names, parts });
    if (!ArrayBuffer.isView(target))
      for (const part of parts) if (typeof part === "object" && part !== null) pending.push(part);
  }
  return saved;
}

/** Returns the number of parts of a container; -1 for an object with fields. */
export function sizeOf(target: object): number {
  if (target.constructor === Object) return -1;
  if (Array.isArray(target) || (ArrayBuffer.isView(target) && "length" in target))
    return target.length as number;
  if (target instanceof Date) return 1;
  if (target instanceof Set) return target.size;
  return target instanceof Map ? 2 * target.size : -1;
}

export function partsOf(target: object, most: number): readonly unknown[] {
  if (Array.isArray(target) || ArrayBuffer.isView(target)) return Array.prototype.slice.call(target, 0, most);
  if (target instanceof Date) return [target.getTime()];
  const parts: unknown[] = [];
  for (const part of target as Iterable<unknown>) {
    if (parts.length >= most) break;
    if (target instanceof Map) parts.push(...(part as readonly unknown[]));
    else parts.push(part);
  }
  return parts;
}

export function restore(saved: Saved): void {
  if (isUnchanged(saved)) return;
  const { target, names, parts, size } = saved;
  if (names !== undefined) {
    const fields = target as Record<string, unknown>;
    for (const name of Object.keys(target)) Reflect.deleteProperty(fields, name);
    for (const [index, name] of names.entries())
      Reflect.defineProperty(fields, name, {
        value: parts[index],
        writable: true,
        enumerable: true,
        configurable: true,
      });
    return;
  }
  if (size === undefined) refill(target, parts);
  else
    warnJob(
      "A function has modified a large array or map that several rows share, so other rows and steps see the change. Copy it before you modify it.",
    );
}

/** Whether `restore` would have nothing to undo. */
export function isUnchanged({ target, names, parts, size }: Saved): boolean {
  if (names !== undefined) return hasFields(target, names, parts);
  return (
    sizeOf(target) === (size ?? parts.length) &&
    (size === -1 || areEqual(partsOf(target, parts.length), parts))
  );
}

function hasFields(target: object, names: readonly string[], values: readonly unknown[]): boolean {
  let count = 0;
  // Unlike `Object.keys`, this allocates nothing.
  for (const name in target) {
    if (name === names[count] && Object.is((target as Record<string, unknown>)[name], values[count]))
      count += 1;
    else if (Object.hasOwn(target, name)) return false;
  }
  return count === names.length;
}

function refill(target: object, parts: readonly unknown[]): void {
  if (target instanceof Date) target.setTime(parts[0] as number);
  else if (target instanceof Map) {
    target.clear();
    for (let i = 0; i < parts.length; i += 2) target.set(parts[i], parts[i + 1]);
  } else if (target instanceof Set) {
    target.clear();
    for (const part of parts) target.add(part);
  } else {
    if (Array.isArray(target)) target.length = parts.length;
    Object.assign(target, parts);
  }
}

function areEqual(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!Object.is(a[i], b[i])) return false;
  return true;
}
