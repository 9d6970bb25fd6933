/**
 * Keeps a consumer that modifies a row from affecting other consumers of the same data. That can happen
 * between branches of a pipeline, between the matches of a join, and between rows from one call that share an
 * object. Changes are not undone, so a function may keep the rows that it gets.
 *
 * A consumer that may modify the row gets a copy. But some objects cannot be copied in advance: an instance
 * may have private state, and a constant may be compared by identity, as in `row.tier === tiers.gold`. Those
 * objects are *lent*: their properties (*parts*) are saved, and the consumer gets the original. If it
 * modifies the object, it keeps it, and later consumers get a copy built from the saved parts. The rows of an
 * array that a function returns are lent too.
 */
import { isLiteral, isMapObject, isSetObject, warnJob } from "@fanfold/job";
import {
  areEqual,
  copyOfTree,
  emptyLike,
  fill,
  hasParts,
  hasPrivateMembers,
  isObject,
  largeParts,
  listedMax,
  natureOf,
  type Parts,
  partsOf,
} from "./object-parts.js";

/** A consumer of a row. */
export interface Consumer {
  readonly push: (row: unknown) => void;
  /** Whether the consumer may modify the row, or keep it. */
  readonly mayModify: boolean;
  /** Set if the consumer looks the row up by object identity, and so must get the original instead of a copy. */
  readonly usesIdentity?: boolean;
}

/**
 * The limit on the total number of properties that are saved for one large object. Saving an object that many
 * rows share, such as a lookup table, would take quadratic time. So it is saved only until this limit is
 * reached, but for at least four rows.
 */
const savedPartsMax = 2 ** 16;
/**
 * An object with fewer properties than this counts as a wide row rather than a lookup table, and is always
 * saved.
 */
const wideParts = 1024;
/** The same for all objects of a match, where it covers embeddings. Only joins whose functions modify something pay for it. */
export const matchParts: number = 16 * 1024 + 1;

/**
 * Which objects of a row are copied before a consumer gets it. `outer` leaves out plain objects that are
 * nested in another, since they may be constants. `containers` copies only containers such as arrays.
 */
type Copied = "all" | "outer" | "containers" | "none";

/** The saved state of one object in the current row. */
interface Saved {
  readonly target: object;
  /** The object's properties or elements, as all consumers should see them. */
  parts: Parts;
  /** Set if the object is too large, so that only its first properties were saved. */
  readonly isPartial: boolean;
  /**
   * Which of the nested objects are copied in advance; `undefined` if consumers get this object itself
   * instead of a copy.
   */
  readonly copies: Copied | undefined;
  /** Set if a consumer has modified the object, or an object nested in it. */
  isModified: boolean;
  /** Set if the object is referenced more than once. */
  isRepeated: boolean;
  /** Set if the object was passed to a consumer that may keep it. */
  isHeld: boolean;
  copy: object | undefined;
}

export class SharedRows {
  readonly #copied: Copied;
  readonly #isPlain: boolean;
  readonly #warning: string;
  readonly #alwaysSaved: number;
  #costOfLarge: WeakMap<object, number> | undefined;
  /** The uncopied objects that consumers have modified, with their properties before and after. */
  #modified: WeakMap<object, readonly [before: Parts, after: Parts]> | undefined;
  #hasWarned = false;
  #row: unknown;
  #saved: Saved[] = [];
  #byTarget: Map<object, Saved> | undefined;

  /** @param warning the warning to give if a consumer modifies an object that other consumers have too */
  constructor(copied: Copied, isPlain: boolean, warning: string, alwaysSaved = 0) {
    this.#alwaysSaved = alwaysSaved;
    this.#isPlain = isPlain;
    this.#copied = copied;
    this.#warning = warning;
  }

  /** Passes a row to its only consumer, which may modify it. */
  pass(row: unknown, push: (row: unknown) => void): void {
    if (isObject(row)) this.passToAll(row, [{ push, mayModify: true }]);
    else push(row);
  }

  passToAll(row: unknown, consumers: readonly Consumer[]): void {
    let isSaved = false;
    for (const { push, mayModify, usesIdentity = false } of consumers) {
      if (!isObject(row) || !(mayModify || isSaved || this.#modified !== undefined)) {
        push(row);
        continue;
      }
      const copy = this.#copied === "all" && !isSaved ? copyOfTree(row) : undefined;
      if (copy !== undefined) {
        push(copy);
        continue;
      }
      const isLent = usesIdentity && this.#copied !== "all";
      if (!isSaved) this.#begin(row, isLent && consumers.length === 1 ? "none" : this.#copied);
      isSaved = true;
      // Restore the row first, because an earlier branch may have modified an object in it.
      if (isLent && consumers.length > 1) this.#resetRow();
      try {
        push(this.#rowFor(mayModify && !isLent));
      } finally {
        if (mayModify) this.#findChanges(this.#saved);
        if (isLent && isNeededAgain(consumers) && this.#resetRow())
          warnJob({ code: "OBJECT_SHARED", text: lookedUp });
      }
    }
  }

  /**
   * Restores the saved properties of a modified row in place, for consumers that need the original object.
   * Returns whether it did.
   */
  #resetRow(): boolean {
    const { target, isModified } = this.#saved[0]!;
    const isReset = isModified && isLiteral(target) && Object.isExtensible(target);
    if (isReset) this.#rowFor(false, target);
    return isReset;
  }

  /** Passes on a row while the function that made it is still running. That function may keep the row, so the consumer gets a copy. */
  passYielded(row: unknown, consumer: Consumer): void {
    const last = this.#saved[0];
    if (last?.copy !== undefined && last.target === row && !this.#hasWarned) {
      const now = partsOf(last.copy, this.#isPlain);
      if (Array.from(last.parts).some((part, i) => !isObject(part) && !Object.is(part, now[i]))) this.#warn();
    }
    if (isObject(row)) this.passToAll(row, [consumer]);
    else consumer.push(row);
  }

  /**
   * Passes on the rows of an array, one by one. As long as the consumer has modified nothing, only the
   * objects that occur more than once in the array are checked for changes.
   */
  passEach(rows: readonly unknown[], push: (row: unknown) => void): void {
    // Forget the changes from earlier calls. As with `map`, objects that are shared only between different
    // calls are not protected.
    if (!this.#hasWarned) this.#modified = undefined;
    const repeated = this.#hasWarned ? undefined : this.#repeatedIn(rows);
    const lentTo = [{ push, mayModify: true, usesIdentity: true }];
    for (const row of rows) {
      if (repeated === undefined || this.#modified !== undefined) this.passToAll(row, lentTo);
      else {
        push(row);
        this.#findChanges(repeated, false);
      }
    }
  }

  /**
   * Returns the objects that occur more than once in the rows, and the objects nested in them. Returns
   * `undefined` if checking them for changes after each row would take too long.
   */
  #repeatedIn(rows: readonly unknown[]): readonly Saved[] | undefined {
    if (rows.length < 2 || !rows.some(isObject)) return [];
    if (rows.length >= largeParts) return undefined;
    this.#begin(rows, "none");
    const repeated = this.#saved.filter(({ isRepeated }) => isRepeated);
    let count = 0;
    for (const { parts, isPartial } of repeated) {
      count += parts.length;
      if (isPartial || count > largeParts) return undefined;
      for (let i = 0; i < parts.length; i++) {
        const inner = this.#find(parts[i]);
        if (inner !== undefined && !repeated.includes(inner)) repeated.push(inner);
      }
    }
    return repeated;
  }

  #begin(row: object, copied: Copied): void {
    this.#row = row;
    this.#saved = [];
    this.#byTarget = undefined;
    this.#save(row, copied);
    for (const { parts, copies, isPartial } of this.#saved) {
      if (isPartial || !Array.isArray(parts)) continue;
      for (let i = 0; i < parts.length; i++) {
        const part: unknown = parts[i];
        if (!isObject(part)) continue;
        const known = this.#find(part);
        if (known === undefined) this.#save(part, copies ?? "none");
        else known.isRepeated = true;
      }
    }
    if (this.#modified !== undefined) this.#markHolders();
  }

  #save(target: object, copied: Copied): void {
    const cost = this.#costOfLarge?.get(target) ?? 0;
    const isPartial = cost >= savedPartsMax;
    let parts = isPartial ? firstPartsOf(target) : partsOf(target, this.#isPlain);
    const isDeep = this.#saved.length >= largeParts;
    if (isDeep || parts.length >= Math.max(this.#alwaysSaved, isLiteral(target) ? wideParts : largeParts)) {
      this.#costOfLarge ??= new WeakMap();
      this.#costOfLarge.set(
        target,
        cost + Math.min(isDeep ? savedPartsMax : parts.length, savedPartsMax / 4),
      );
    }
    const change = this.#modified?.get(target);
    if (change !== undefined) this.#warn();
    // Use the saved properties only if the object is still as the consumer left it. If its producer has
    // changed it since, they are out of date.
    const isModified = change !== undefined && !isPartial && areEqual(change[1], parts);
    if (isModified) parts = change[0];
    const copies = copied === "none" || isPartial ? undefined : copiesIn(natureOf(target, parts), copied);
    const saved = {
      target,
      parts,
      isPartial,
      copies,
      isModified,
      isRepeated: false,
      isHeld: false,
      copy: undefined,
    };
    if (this.#saved.push(saved) === listedMax)
      this.#byTarget = new Map(this.#saved.map((each) => [each.target, each]));
    this.#byTarget?.set(target, saved);
  }

  #warn(): void {
    if (!this.#hasWarned) warnJob({ code: "OBJECT_SHARED", text: this.#warning });
    this.#hasWarned = true;
  }

  #find(part: unknown): Saved | undefined {
    if (!isObject(part)) return undefined;
    if (this.#byTarget !== undefined) return this.#byTarget.get(part);
    for (const saved of this.#saved) if (saved.target === part) return saved;
    return undefined;
  }

  /**
   * Returns the row to pass to a consumer.
   *
   * @param kept an object whose saved properties are restored in place, instead of in a copy
   */
  #rowFor(isCopy: boolean, kept?: object): unknown {
    const root = this.#saved[0]!;
    const isFlat = this.#saved.length === 1 && !root.isRepeated && !root.isModified && isLiteral(root.target);
    if (isFlat && isCopy && root.copies !== undefined) {
      root.copy = { ...root.target };
      return root.copy;
    }
    let hasCopies = false;
    for (const saved of this.#saved) {
      const isCopied = saved.isModified || (isCopy && saved.copies !== undefined);
      saved.copy = isCopied ? this.#emptyFor(saved, kept) : undefined;
      hasCopies ||= isCopied;
    }
    if (!hasCopies) return this.#row;
    const own = (part: unknown): unknown => this.#find(part)?.copy ?? part;
    for (const { copy, parts, target } of this.#saved)
      if (copy !== undefined) fill(copy, Array.isArray(parts) ? parts.map(own) : parts, target);
    const row = own(this.#row);
    for (const saved of this.#saved)
      if (saved.copy === saved.target) Object.assign(saved, { copy: undefined, isModified: false });
    return row;
  }

  /**
   * Returns the empty object that receives the saved properties, normally a new one. The original is cleared
   * and reused if it is `kept`, or if it was modified and has private members, which cannot be copied.
   */
  #emptyFor({ target, isModified }: Saved, kept: object | undefined): object {
    if (target !== kept && !(isModified && hasPrivateMembers(target))) return emptyLike(target);
    if (target !== kept) warnJob({ code: "OBJECT_SHARED", text: uncopyable });
    this.#modified?.delete(target);
    for (const name of Object.keys(target)) Reflect.deleteProperty(target, name);
    return target;
  }

  #findChanges(watched: readonly Saved[], holds = true): void {
    let hasChanges = false;
    for (const saved of watched) {
      if (saved.copy !== undefined) continue;
      const { target, parts, isPartial, isHeld } = saved;
      saved.isHeld = holds;
      const now = isPartial
        ? firstPartsOf(target)
        : Array.isArray(target)
          ? partsOf(target, true)
          : undefined;
      if (now ? areEqual(now, parts) : hasParts(target, this.#isPlain, parts)) continue;
      if (isPartial) warnJob({ code: "OBJECT_SHARED", text: tooLarge });
      else {
        if (isHeld) this.#warn();
        this.#modified ??= new WeakMap();
        this.#modified.set(target, [parts, partsOf(target, this.#isPlain)]);
        saved.isModified = hasChanges = true;
      }
    }
    if (hasChanges) this.#markHolders();
  }

  /**
   * Marks the objects that contain a modified one. Objects are listed after their containers, so one pass is
   * enough unless an object has several containers.
   */
  #markHolders(): void {
    for (let isDone = !this.#saved.some(({ isModified }) => isModified); !isDone;) {
      isDone = true;
      for (const saved of this.#saved.toReversed()) {
        const { isModified, isPartial, parts } = saved;
        if (isModified || isPartial || !Array.isArray(parts)) continue;
        saved.isModified = parts.some((part) => this.#find(part)?.isModified);
        isDone &&= !saved.isModified;
      }
    }
  }
}

function isNeededAgain(consumers: readonly Consumer[]): boolean {
  let lookups = 0;
  for (const { usesIdentity } of consumers) if (usesIdentity) lookups += 1;
  return lookups > 1;
}

const uncopyable =
  "A function has modified an instance with private members that other branches or rows share. It cannot be copied for them. Return a new object instead, or use plain objects for rows that you modify.";

const lookedUp =
  "A function has modified a row that several branches may look up by its identity. It cannot be copied for them. Modify a copy, such as { ...row }.";

const tooLarge =
  "A function has modified a large array or object that many rows share, so other rows and branches would see the change. Copy it before you modify it.";

/** Returns which of an object's nested objects are copied; `undefined` if the object itself is not copied. */
function copiesIn(nature: ReturnType<typeof natureOf>, copied: Copied): Saved["copies"] {
  if (nature === "opaque" || (nature === "record" && copied === "containers")) return undefined;
  return nature === "record" && copied === "outer" ? "containers" : copied;
}

/**
 * Returns the first properties or elements of a large object. Its size is included, so that an added element
 * is detected.
 */
function firstPartsOf(target: object): Parts {
  const { length, size } = target as { readonly length?: unknown; readonly size?: unknown };
  const isCounted = Array.isArray(target) || isMapObject(target) || isSetObject(target);
  return isCounted || ArrayBuffer.isView(target)
    ? [length ?? size, ...Array.from(partsOf(target, false, 64))]
    : [];
}

/**
 * Returns a `SharedRows` that isolates the branches of a pipeline, or the matches of a join, from each other.
 *
 * @param isPlain whether the rows are known to be plain data
 */
export function sharedAmong(consumers: "branches" | "matches", isPlain: boolean | undefined): SharedRows {
  return new SharedRows(
    isPlain === true ? "all" : "outer",
    isPlain === true,
    `A function has modified a class instance or a nested object that an earlier function returned. Other ${consumers} share that object, and those that have kept it would see the change. Copy it before you modify it.`,
    consumers === "matches" ? matchParts : 0,
  );
}

/**
 * Returns the `SharedRows` for the rows from one call of a function. They share their nested objects until
 * one is modified.
 */
export function sharedInCall(step: string, isPlain: boolean | undefined): SharedRows {
  return new SharedRows(
    "outer",
    isPlain === true,
    `The rows from one call of "${step}" share an object, and a later function has modified it. It is unclear whether the later rows should see the change. Copy the object for each row, or keep the shared state in a variable.`,
  );
}
