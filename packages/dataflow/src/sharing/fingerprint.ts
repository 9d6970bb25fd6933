/** A hash of everything in a value that a function can modify. It shows a change without the memory for a copy. */
import { isDeepStrictEqual } from "node:util";
import { fieldsBesideElements } from "@fanfold/job";
import { isLiteral, partsOf } from "./object-parts.js";

/** Ends the recursion for cyclic values. */
const depthMax = 64;
const objectBytes = 48;

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

export class Fingerprinter {
  /** The estimated memory of the last value. */
  bytes = 0;
  #bytesMax = 0;
  #low = 0;
  #high = 0;

  readonly #isPlain: boolean;

  /** @param isPlain whether the values are known to have no getters */
  constructor(isPlain: boolean) {
    this.#isPlain = isPlain;
  }

  /** Returns 53 bits, or `NaN` for a value that is too large or too deep. */
  of(value: unknown, bytesMax: number): number {
    this.bytes = this.#low = this.#high = 0;
    this.#bytesMax = bytesMax;
    this.#add(value, 0);
    return this.bytes > bytesMax ? Number.NaN : (this.#high >>> 11) * 2 ** 32 + (this.#low >>> 0);
  }

  #add(value: unknown, depth: number): void {
    if (typeof value === "number") {
      double[0] = value;
      this.#mix(halves[0]!);
      this.#mix(halves[1]!);
    } else if (typeof value === "string") this.#addText(value);
    else if (typeof value !== "object" || value === null) {
      this.#mix(-1);
      this.#addText(String(value));
    } else if (depth > depthMax) this.bytes = Number.POSITIVE_INFINITY;
    else if (this.bytes <= this.#bytesMax) this.#addObject(value, depth + 1);
  }

  #addObject(value: object, depth: number): void {
    this.bytes += objectBytes;
    this.#mix(Number(Object.isExtensible(value)));
    if (ArrayBuffer.isView(value)) {
      // This finds added fields without listing all indices.
      this.#mix(
        Number(
          "subarray" in value &&
            value.byteLength > 0 &&
            isDeepStrictEqual(value, (value as Uint8Array).subarray()),
        ),
      );
    } else {
      this.#mix(Object.getOwnPropertySymbols(value).length);
      if (!Array.isArray(value))
        this.#mix(2 * Object.getOwnPropertyNames(value).length + Number(isLiteral(value)));
    }
    if (Array.isArray(value)) {
      this.#mix(-2);
      this.bytes += 8 * value.length;
      // An index at a place that sees arrays of all kinds would make V8 box the numbers of the user's arrays.
      for (let i = 0; i < value.length; i++) this.#add(value.at(i), depth);
      for (const name of fieldsBesideElements(value)) this.#add([name, Reflect.get(value, name)], depth);
    } else if (this.#isPlain && isLiteral(value)) {
      this.#mix(-3);
      for (const name in value) {
        this.#addText(name);
        this.#add(value[name], depth);
      }
    } else if (ArrayBuffer.isView(value)) {
      const { buffer, byteOffset, byteLength } = value;
      // A buffer that was transferred cannot be viewed.
      if (byteLength === 0) return;
      const words =
        (byteOffset | byteLength) & 3
          ? new Uint8Array(buffer, byteOffset, byteLength)
          : new Int32Array(buffer, byteOffset, byteLength / 4);
      this.bytes += byteLength + 4 * objectBytes;
      for (let i = 0; i < words.length; i++) this.#mix(words[i]!);
    } else if (value instanceof RegExp || value instanceof Error || value instanceof ArrayBuffer) {
      // These have hidden state, so they count as too large.
      this.bytes = Number.POSITIVE_INFINITY;
    } else for (const part of partsOf(value, false) as unknown[]) this.#add(part, depth);
    this.#mix(-4);
  }

  #addText(text: string): void {
    this.bytes += 16 + text.length;
    this.#mix(-5 - text.length);
    for (let i = 0; i < text.length; i++) this.#mix(text.charCodeAt(i));
  }

  #mix(word: number): void {
    const low = Math.imul(this.#low ^ word, 0x9e3779b1);
    const high = Math.imul(this.#high + word + 1, 0x85ebca6b);
    this.#low = low ^ (low >>> 15);
    this.#high = high ^ (high >>> 13);
  }
}
