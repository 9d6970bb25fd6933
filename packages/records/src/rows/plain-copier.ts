/**
 * Copies plain data. A copy equals what decoding the encoded value would give, and shares nothing that can be modified
 * with the original. It takes primitives, dates, arrays and plain objects, and leaves all else to the encoder.
 */
import {
  copyOfDate,
  fieldCode,
  generated,
  isDatePrototype,
  isInstanceCopy,
  literalCode,
  setField,
} from "@fanfold/job";
import { isPlainPrototype } from "../codec/plain-prototypes.js";
import { FieldShapes } from "./field-shapes.js";

type Copy = (object: object, depth: number) => object;

/** Both are far below the encoder's limits, so that a value which it refuses is not copied either. */
const [depthMax, valueBytesMax] = [16, 2 ** 24];
/** A shape gets its own code at this many objects. */
const objectsToCompile = 128;
const compiledMax = 200;
/** From this length, V8 may store a string as a view of a much longer one, or as a tree of pieces. */
const slicedLengthMin = 13;
/** The approximate sizes in V8's heap, without the fields, items or characters. */
const sizeOf = { slot: 8, object: 24, array: 48, date: 96, double: 16, string: 20, slice: 32 } as const;

export class PlainCopier {
  /** The approximate memory of all copies so far. */
  bytes = 0;
  /** Set once a value could not be copied. What `copy` has returned for it is incomplete. */
  hasFailed = false;
  readonly #shapes = new FieldShapes<Copy>();
  #compiled = 0;
  #bytesMax = 0;

  copy(value: unknown): unknown {
    this.#bytesMax = this.bytes + valueBytesMax;
    const copy = this.part(value, 0);
    if (this.bytes > this.#bytesMax) this.hasFailed = true;
    return copy;
  }

  /** Copies a part of the current value. Only generated code calls it from outside. */
  part(value: unknown, depth: number): unknown {
    if (typeof value === "string") return this.#text(value);
    if (typeof value === "object") return value === null ? null : this.#object(value, depth);
    if (typeof value === "number") this.bytes += (value | 0) === value ? 0 : sizeOf.double;
    else if (typeof value === "bigint") {
      this.bytes += sizeOf.double + sizeOf.slot;
      if (BigInt.asIntN(128, value) !== value) this.hasFailed = true;
    } else if (typeof value === "function" || typeof value === "symbol") this.hasFailed = true;
    return value;
  }

  #text(text: string): string {
    if (text.length < slicedLengthMin) {
      this.bytes += sizeOf.string + text.length;
      return text;
    }
    this.bytes += sizeOf.slice + sizeOf.string + 2 * text.length;
    // Slicing a concatenation copies the characters, so the result keeps no longer string alive.
    return this.bytes > this.#bytesMax ? text : ` ${text}`.slice(1);
  }

  #object(value: object, depth: number): unknown {
    if (depth === depthMax || this.bytes > this.#bytesMax) this.hasFailed = true;
    if (this.hasFailed) return undefined;
    if (Array.isArray(value)) return this.#array(value, depth + 1);
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (prototype !== Object.prototype && isDatePrototype(prototype)) {
      this.bytes += sizeOf.date;
      return copyOfDate(value as Date);
    }
    if (prototype === Object.prototype ? !isInstanceCopy(value) : prototype && isPlainPrototype(prototype))
      return this.#copierOf(value)(value, depth + 1);
    this.hasFailed = true;
    return undefined;
  }

  #array(array: readonly unknown[], depth: number): unknown {
    const { length } = array;
    this.bytes += sizeOf.array + sizeOf.slot * length;
    if (this.bytes > this.#bytesMax) return undefined;
    const copy = new Array<unknown>(length);
    for (let i = 0; i < length; i++) copy[i] = this.part(array[i], depth);
    return copy;
  }

  #copierOf(object: object): Copy {
    const shape = this.#shapes.of(object);
    if (shape?.objects === objectsToCompile && this.#compiled++ < compiledMax)
      shape.value = this.#generated(shape.names);
    return shape?.value ?? this.#copyFields;
  }

  readonly #copyFields: Copy = (object, depth) => {
    const [names, copy] = [Object.keys(object), {}];
    // V8 leaves room for further fields in an object that was not a literal, or makes it a hash table.
    this.bytes += sizeOf.object + 4 * sizeOf.slot * names.length;
    for (const name of names) setField(copy, name, this.part(object[name as keyof object], depth));
    return copy;
  };

  #generated(names: readonly string[]): Copy | undefined {
    const reads = names.map(
      (name, n) =>
        `let v${n} = ${fieldCode("object", name)}; if (typeof v${n} !== "number" || (v${n} | 0) !== v${n}) v${n} = copier.part(v${n}, depth);`,
    );
    const bytes = sizeOf.object + sizeOf.slot * names.length;
    const literal = literalCode(names.map((name, n) => [name, `v${n}`]));
    return generated(
      `return (object, depth) => { copier.bytes += ${bytes}; ${reads.join(" ")} return ${literal}; };`,
      { copier: this },
    );
  }
}
