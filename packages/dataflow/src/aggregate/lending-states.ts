/**
 * The states of a custom aggregator whose `add` may look objects up by identity, as in `weights.get(row.tier)`. A copy would
 * not be found, so `add` gets the originals. What it does with them decides which are copied from then on:
 *
 * - If it keeps a value, the value and its containers are copied. Nested records may be constants, and stay as they are.
 * - If it modifies an object, the original is restored, and the objects in that field are copied.
 * - If a nested object comes again with other contents, its producer reuses it, and it is copied.
 *
 * In each case the state gets copies in place of the originals that it already has.
 */
import type { Aggregator, AggregatorPart, AggregatorRoom } from "@fanfold/job";
import { isMapObject, isSetObject } from "@fanfold/job";
import { reachesOutside } from "@fanfold/planner";
import {
  areEqual,
  emptyLike,
  fill,
  hasParts,
  isObject,
  isVector,
  natureOf,
  type Parts,
  partsOf,
} from "../sharing/object-parts.js";
import { States } from "./accumulator.js";

type Custom = Aggregator<unknown, unknown> & { readonly addUncopied?: Aggregator<unknown, unknown>["add"] };

/** The number of a state's parts that are searched per value, on average, so that a large state does not take quadratic time. */
const searchedPerValue = 64;
/** A shuffle rejects deeper values, and the limit ends the recursion for cyclic ones. */
const depthMax = 256;

interface Loan {
  readonly target: object;
  readonly parts: Parts;
  /** The name of the field that holds the object or its container; empty for the value itself. */
  readonly field: unknown;
  /** Set for the value itself, and for the containers that are not inside a nested record. */
  readonly isOuter: boolean;
  /** The group whose state may have the object; `undefined` if there are several. */
  group: number | undefined;
}

/** Returns the accumulator for an aggregator with functions of the user. */
export function customStates(part: AggregatorPart, room: AggregatorRoom | undefined): States {
  const { addUncopied } = part.by as Custom;
  let own = part.by;
  while (own.inner !== undefined) own = own.inner;
  const { args = [] } = own;
  const mayLookUp =
    addUncopied !== undefined && args.slice(0, 2).some((f) => reachesOutside(f as () => unknown));
  return mayLookUp ? new LendingStates(part, room, addUncopied) : new States(part, room);
}

class LendingStates extends States {
  /** The objects of the current value that `add` gets uncopied. */
  #lent: Loan[] = [];
  readonly #earlier = new WeakMap<object, Loan>();
  readonly #reused = new WeakSet<object>();
  readonly #modifiedFields = new Set<unknown>();
  #keepsValues = false;
  #searchCredit = 0;
  #group = 0;

  override add(group: number, value: unknown): void {
    this.#lent = [];
    this.#group = group;
    const given = this.#lend(value, "", 0, 0);
    try {
      super.add(group, given);
    } finally {
      if (this.#lent.length > 0) this.#takeBack(group);
    }
  }

  /** @param records the number of records that enclose the value */
  #lend(target: unknown, field: unknown, records: number, depth: number): unknown {
    if (!isObject(target) || depth > depthMax) return target;
    // A typed array may be a view of memory that its producer reuses.
    if (ArrayBuffer.isView(target)) return emptyLike(target);
    const parts = partsOf(target, false) as unknown[];
    const nature = natureOf(target, parts);
    if (nature === "opaque") return target;
    const earlier = this.#earlier.get(target);
    if (earlier !== undefined && !areEqual(earlier.parts, parts)) this.#recall(earlier);
    const isRecord = nature === "record";
    const within = isRecord && depth > 0 ? records + 1 : records;
    const inner =
      !isVector(parts) && parts.some(isObject)
        ? parts.map((part, i) => this.#lend(part, isRecord ? parts[i - 1] : field, within, depth + 1))
        : parts;
    const isOuter = within === 0;
    const isCopied =
      (isOuter && this.#keepsValues) || this.#modifiedFields.has(field) || this.#reused.has(target);
    if (isCopied || !areEqual(inner, parts)) return built(target, inner);
    const group = earlier === undefined || earlier.group === this.#group ? this.#group : undefined;
    this.#lent.push({ target, parts, field, isOuter, group });
    return target;
  }

  #takeBack(group: number): void {
    const modified = this.#lent.filter(({ target, parts }) => !hasParts(target, false, parts));
    const isKept = !this.#keepsValues && this.#isInState(group);
    this.#keepsValues ||= isKept;
    if (isKept || modified.length > 0) {
      const detached = [...modified, ...this.#lent.filter(({ isOuter }) => isKept && isOuter)];
      const contents = new Map(detached.map(({ target }) => [target, partsOf(target, false)]));
      this.states[group] = withCopies(this.states[group], contents);
    }
    for (const { target, parts, field } of modified) {
      restore(target, parts);
      this.#modifiedFields.add(field);
    }
    if (!isObject(this.states[group])) return;
    for (const loan of this.#lent) if (!loan.isOuter) this.#earlier.set(loan.target, loan);
  }

  /** Whether a group's state has one of the outer objects of the current value. */
  #isInState(group: number): boolean {
    this.#searchCredit += searchedPerValue;
    const state = this.states[group];
    if (!isObject(state) || this.#searchCredit < 0) return false;
    const found = new Set([state]);
    for (const each of found) {
      const parts = ArrayBuffer.isView(each) ? [] : (partsOf(each, false) as unknown[]);
      this.#searchCredit -= ArrayBuffer.isView(each) ? each.byteLength : parts.length;
      for (const part of parts.filter(isObject)) found.add(part);
    }
    return this.#lent.some(({ target, isOuter }) => isOuter && found.has(target));
  }

  #recall({ target, parts, group }: Loan): void {
    this.#earlier.delete(target);
    this.#reused.add(target);
    const contents = new Map([[target, parts]]);
    for (const each of group === undefined ? this.states.keys() : [group])
      this.states[each] = withCopies(this.states[each], contents);
  }
}

/** Returns a state in which the given objects are replaced by copies with these contents. Objects that hold one are copied too. */
function withCopies(state: unknown, contents: ReadonlyMap<object, Parts>): unknown {
  const results = new Map<object, object>();
  const visit = (target: unknown): unknown => {
    if (!isObject(target) || ArrayBuffer.isView(target)) return target;
    if (results.has(target)) return results.get(target);
    results.set(target, target);
    const parts = contents.get(target) ?? partsOf(target, false);
    const inner = Array.from(parts, visit);
    if (contents.has(target) || !areEqual(inner, parts)) results.set(target, built(target, inner));
    return results.get(target);
  };
  return visit(state);
}

function built(like: object, parts: Parts): object {
  const copy = emptyLike(like);
  fill(copy, parts, like);
  return copy;
}

function restore(target: object, parts: Parts): void {
  for (const name of Object.keys(target)) Reflect.deleteProperty(target, name);
  if (Array.isArray(target)) target.length = 0;
  else if (isMapObject(target) || isSetObject(target)) target.clear();
  fill(target, parts, target);
}
