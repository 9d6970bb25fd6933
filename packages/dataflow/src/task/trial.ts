/**
 * Buffers the effects of user code for one record, or one key of a reduce, until the code has returned. A
 * skipped record therefore leaves nothing behind: no pair, no counter increment, no line of a named output.
 *
 * A *trial* lasts from `begin` to `commit` or `rollback`. Values are copied when they are buffered, because
 * user code may reuse them. Outside a trial, effects are applied immediately. Only jobs that skip bad records
 * have this overhead.
 */

import { copyOf, FanfoldError, hasDecimal, hasMoreThanFields, isMapObject, isSetObject } from "@fanfold/job";
import { decodeValueAt, isPlainScalar, trialBytesMax, ValueEncoder } from "@fanfold/records";
import { Counters } from "../counters.js";
import type { Guard } from "../guard.js";
import type { EmitFunction } from "../program/emitter.js";
import type { RowOutput } from "../program/program.js";
import { isObject } from "../sharing/object-parts.js";

export interface TrialParts {
  readonly outputs: {
    named(name: string): RowOutput;
    takesObjects?(name: string): boolean;
  };
  readonly counters: Counters;
  readonly guard: Guard;
  /** Set if no user code runs for a record once it has reached an output, which then needs no buffer. */
  readonly writesLast?: boolean;
  /** The maximum size of the buffered effects, in bytes. Tests set a lower one. */
  readonly bytesMax?: number;
}

/** The estimated overhead in bytes of one buffered `emit` or `write`, without its data. */
const actionBytes = 64;

export class Trial {
  readonly #parts: TrialParts;
  readonly #bytesMax: number;
  readonly #values: ValueEncoder = new ValueEncoder();
  #actions: (() => void)[] = [];
  #scratch: Counters = new Counters();
  #bytes = 0;
  #isOpen = false;
  /** The number of all effects that were ever buffered. */
  #buffered = 0;
  /**
   * Set once the record's effects have been applied and cannot be undone: at `commit`, or earlier if they
   * outgrew the buffer.
   */
  #isSpent = false;

  constructor(parts: TrialParts) {
    this.#parts = parts;
    this.#bytesMax = parts.bytesMax ?? trialBytesMax;
  }

  /** Whether all effects since `begin` can still be undone. */
  get canRollBack(): boolean {
    return !this.#isSpent;
  }

  /** Increases with each buffered effect. */
  get buffered(): number {
    return this.#buffered;
  }

  begin(): void {
    this.#isOpen = true;
    this.#isSpent = false;
  }

  /** Carries out the buffered effects. @throws errors of these effects, which cannot be undone any more */
  commit(): void {
    this.#isOpen = false;
    this.#isSpent = true;
    this.#letThrough();
  }

  rollback(): void {
    this.#isOpen = false;
    this.#forget();
    this.#parts.guard.forgive();
  }

  /**
   * Wraps `emit` so that pairs are held back until the record has succeeded. `check` throws at once for a
   * pair that `emit` would refuse.
   */
  emitterTo(emit: EmitFunction, check: EmitFunction): EmitFunction {
    return (key, value) => {
      if (!this.#isOpen || this.#isSpent) {
        emit(key, value);
        return;
      }
      this.#parts.guard.run(() => {
        check(key, value);
        const [k, v] = [this.#copy(key), this.#copy(value)];
        this.#hold(() => emit(k, v), 0);
      });
    };
  }

  readonly counters: Pick<Counters, "add"> = {
    add: (name, n) => (this.#isOpen && !this.#isSpent ? this.#scratch : this.#parts.counters).add(name, n),
  };

  readonly outputs: TrialParts["outputs"] = {
    named: (name) => {
      const output = this.#parts.outputs.named(name);
      const takesObjects = this.#parts.outputs.takesObjects?.(name);
      if (this.#parts.writesLast && !takesObjects && output.writeColumns !== undefined)
        return { write: this.#committing(output.write), writeColumns: this.#committing(output.writeColumns) };
      return {
        write: (value) => {
          if (!this.#isOpen || this.#isSpent) {
            output.write(value);
            return;
          }
          const copy = takesObjects && holdsInstance(value) ? copyOf(value) : cloneOf(value);
          this.#hold(() => output.write(copy), typeof value === "string" ? value.length : actionBytes);
        },
      };
    },
  };

  /** An error of a writer must fail the task, as it does in `commit`. */
  #committing<T, R>(write: (given: T) => R): (given: T) => R {
    return (given) => {
      this.commit();
      return write(given);
    };
  }

  #hold(action: () => void, bytes: number): void {
    this.#actions.push(action);
    this.#buffered += 1;
    this.#bytes += actionBytes + bytes;
    if (this.#bytes <= this.#bytesMax) return;
    this.#isSpent = true;
    this.#letThrough();
  }

  #letThrough(): void {
    const actions = this.#actions;
    if (this.#bytes === 0 && this.#scratch.isEmpty) return;
    const counted = this.#scratch.toRecord();
    this.#forget();
    for (const action of actions) action();
    for (const [name, n] of Object.entries(counted)) this.#parts.counters.add(name, n);
  }

  #forget(): void {
    this.#actions = [];
    this.#bytes = 0;
    if (!this.#scratch.isEmpty) this.#scratch = new Counters();
  }

  #copy(value: unknown): unknown {
    if (typeof value === "string") this.#bytes += value.length;
    if (isPlainScalar(value)) return value;
    const length = this.#values.encode(value);
    this.#bytes += length;
    return decodeValueAt(Buffer.from(this.#values.bytes.subarray(0, length)), 0, length);
  }
}

/** Whether a structured clone would lose getters or a `toJSON()`. */
function holdsInstance(value: unknown): boolean {
  if (!isObject(value)) return false;
  const objects = new Set([value]);
  for (const each of objects) {
    if (hasMoreThanFields(each)) return true;
    if (ArrayBuffer.isView(each)) continue;
    for (const part of isMapObject(each) || isSetObject(each) ? each.values() : Object.values(each))
      if (isObject(part)) objects.add(part);
  }
  return false;
}

/**
 * Copies a value for a named output. These outputs take values that a shuffle would refuse; a value that
 * cannot be copied is used as it is.
 */
function cloneOf(value: unknown): unknown {
  try {
    return hasDecimal(value) ? copyOf(value) : structuredClone(value);
  } catch {
    return value;
  }
}

/**
 * Returns whether an error was caused by the record or key being processed, so that skipping it can help.
 * Errors of the machine, of the job as a whole, or of functions other than `map` and `reduce` do not qualify.
 */
export function isBadRecord(error: unknown): error is FanfoldError {
  return (
    error instanceof FanfoldError &&
    badRecordCodes.has(error.code) &&
    error.details["retry"] !== "never" &&
    (!("function" in error.details) ||
      error.details["function"] === "map" ||
      error.details["function"] === "reduce")
  );
}

const badRecordCodes: ReadonlySet<string> = new Set([
  "RECORD_MALFORMED",
  "RECORD_TOO_LARGE",
  "INPUT_ENCODING",
  "USER_CODE_FAILED",
  "KEY_UNSUPPORTED",
  "VALUE_UNSUPPORTED",
  "VALUE_TOO_LARGE",
  "PARTITION_OUT_OF_RANGE",
]);
