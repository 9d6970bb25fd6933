/**
 * Detects functions that return or yield values instead of emitting them, as is usual in other frameworks.
 * Such values would be lost.
 *
 * However, correct programs also return values by accident. An arrow function without braces returns the
 * result of `list.push(…)`, `seen.add(…)` or `line && emit(…)`. A job that only writes to a database returns
 * the database's responses. `line.match(/\d/g) || emit("no digits", 1)` returns an array. So only these
 * values, which cannot be explained that way, are rejected:
 *
 * - A generator or another iterator, because nothing would consume it.
 * - A list of pairs, if the call emitted nothing. If the job has `setup` or `teardown`, which might emit the
 *   list later, it is rejected only if the whole task emits nothing.
 * - Any value from a function that uses neither `emit` nor the context, if the job has no `setup` or
 *   `teardown` that could use what the function stored. Booleans and falsy values are allowed. So is a value
 *   that may be the response of a database or service, as in `(line) => insert.run(line)`, unless it comes
 *   from a `map` that is followed by a `reduce`.
 *
 * For other values, a task that has emitted nothing logs a warning.
 */

import { isMapObject } from "@fanfold/job";
import { usesParameter } from "@fanfold/planner";
import { Mistake, thrownByUser } from "../user-error.js";
import type { AttemptOptions } from "./attempt-options.js";

export interface ReturnedValuesParts {
  readonly name: "map" | "reduce";
  /** Returns a counter that increases whenever the user's function emits a pair or writes to an output. */
  readonly effects: () => number;
}

/**
 * Throws if a user's function has returned an iterator. A generator function has not even run then, because
 * its body runs only when the iterator is consumed.
 */
export function refuseIterator(returned: unknown): void {
  if (typeof returned !== "object" || returned === null || !("next" in returned)) return;
  if (typeof returned.next !== "function") return;
  if (!(Symbol.asyncIterator in returned) && !(Symbol.iterator in returned)) return;
  if (/Generator\]$/.test(Object.prototype.toString.call(returned)))
    throw new Mistake("is a generator function; remove the *, and call emit(key, value) in place of yield");
  throw new Mistake("returned an iterator; call emit(key, value) for each of its pairs");
}

export class ReturnedValues {
  readonly #log: AttemptOptions["log"];
  readonly #parts: ReturnedValuesParts;
  readonly #hasHooks: boolean;
  /** Whether the function uses neither `emit` nor the context. It parses the function, which few tasks need. */
  readonly #isMute: () => boolean;
  readonly #feedsReduce: boolean;
  /**
   * `#call` is the number of the last call that returned a list of pairs. `#done` is the count of emits and
   * writes at the end of that call.
   */
  #call = -1;
  #done = 0;
  /**
   * These describe return values that the user may have meant to emit. If the task ends without emitting
   * anything, it fails with the message in `#suspect`, or else warns about the kind of value in `#ignored`.
   */
  #suspect: string | undefined;
  #ignored: string | undefined;

  constructor({ program, log }: Pick<AttemptOptions, "program" | "log">, parts: ReturnedValuesParts) {
    const { name } = parts;
    const called: unknown = program.kind === "map" ? program.map : program.shuffle.reduce;
    this.#log = log;
    this.#parts = parts;
    this.#hasHooks = program.setup !== undefined || program.teardown !== undefined;
    let isMute: boolean | undefined;
    this.#isMute = () => {
      isMute ??=
        typeof called === "function" && !usesParameter(called as () => unknown, name === "map" ? 1 : 2);
      return isMute;
    };
    this.#feedsReduce = name === "map" && program.exchanges.length > 0;
  }

  /**
   * Checks a return value that is not `undefined`. Calls are numbered from 0. `wasPromised`: the value came
   * from a promise.
   *
   * @throws {Mistake}
   */
  look(returned: unknown, call: number, wasPromised: boolean): void {
    // Accept falsy values and `true`, which expressions such as `line.length && emit(…)` return.
    if (!returned || returned === true) return;
    refuseIterator(returned);
    const isArray = Array.isArray(returned);
    if (isArray && returned.length === 0) return;
    if (this.#isMute() && !this.#hasHooks && !this.#mayBeAnswer(returned, wasPromised))
      throw new Mistake(adviceOn(returned));
    if (isArray && returned.every(isPair)) this.#lookAtList(returned, call);
    else this.#ignored ??= kindOf(returned);
  }

  /**
   * Returns whether the value may just be the result of a side effect, such as a database write, rather than
   * a result that the user meant to emit.
   */
  #mayBeAnswer(returned: unknown, wasPromised: boolean): boolean {
    if (this.#feedsReduce) return false;
    if (wasPromised) return true;
    // A number or a string from `reduce` is probably meant as its result. From `map`, it may just be the
    // number of bytes that some call has written.
    if (this.#parts.name === "reduce") return typeof returned === "object" && !isIterable(returned);
    return !isPair(returned) && !isMapObject(returned);
  }

  /**
   * Fails or warns if the task has returned values but emitted nothing. Call it when the task's last function
   * has returned. @throws `USER_CODE_FAILED`
   */
  end(): void {
    const { name, effects } = this.#parts;
    if ((this.#suspect === undefined && this.#ignored === undefined) || effects() > 0) return;
    if (this.#suspect !== undefined) throw thrownByUser(new Mistake(this.#suspect), { function: name });
    this.#log.warn(
      `${name} returned ${this.#ignored} and emitted nothing. Returned values are ignored; to produce output, call emit(key, value).`,
    );
  }

  #lookAtList(returned: readonly unknown[], call: number): void {
    const done = this.#parts.effects();
    // Whether this call emitted anything is known only if the previous call was checked too, or if the task
    // has emitted nothing at all.
    const didNothing = done === (this.#call === call - 1 ? this.#done : 0);
    this.#call = call;
    this.#done = done;
    if (!didNothing) return;
    if (!this.#hasHooks) throw new Mistake(adviceOn(returned));
    this.#suspect ??= adviceOn(returned);
  }
}

function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

function isIterable(value: unknown): boolean {
  return typeof value === "object" && value !== null && Symbol.iterator in value;
}

function adviceOn(returned: unknown): string {
  return `returned ${kindOf(returned)}; call emit(key, value) ${isIterable(returned) ? "for each pair" : "with it"}`;
}

function kindOf(returned: unknown): string {
  if (Array.isArray(returned)) return "an array";
  return typeof returned === "object" ? "an object" : `a ${typeof returned}`;
}
