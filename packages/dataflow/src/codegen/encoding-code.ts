/**
 * Generates the code that encodes keys and values from the fields of a row, without creating a tuple, an array or a
 * string. Numbers are encoded inline, because V8 would allocate a double on the heap to pass it to a call.
 */

import { notePath } from "@fanfold/job";
import {
  partBytesMax,
  putInteger,
  putKeyPart,
  putKeyText,
  putText,
  putValue,
  type RowEncoder,
  tagEnd,
  tagNumber,
  tagTuple,
  valueArray,
  valueDouble,
  valueNull,
  valueUndefined,
} from "@fanfold/records";
import { type Cell, type Code, textsOf } from "./row-code.js";

/**
 * The maximum number of fields that generated code encodes. An array's length must fit one byte, and V8 does
 * not optimize very long functions.
 */
const encodedCellsMax = 64;

/** Memory that generated code writes to. */
export interface EncodedTarget {
  readonly bytes: Buffer;
  readonly view: DataView;
  /** Returns the position from which `bytes` bytes may be written; -1 if there is no room. */
  reserve(bytes: number): number;
}

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

export class EncodingCode {
  /** The name of the generated variable that holds the write position. */
  readonly at: string;
  readonly #code: Code;
  readonly #bytes: string;
  readonly #view: string;
  readonly #giveUp: string;

  /**
   * Generates code that encodes a row into `target`. `encode` generates the main path, which writes `cells`
   * values, and perhaps a `row`. `fallback` is the code to run for a row that the main path cannot encode.
   */
  static write(
    code: Code,
    {
      target,
      cells,
      row,
      fallback,
    }: { target: EncodedTarget; cells: number; row?: RowEncoder; fallback: string },
    encode: (encoding: EncodingCode) => void,
  ): void {
    if (cells > encodedCellsMax) {
      code.line(fallback);
      return;
    }
    notePath("direct-encoding");
    const [done, unusual] = [code.label(), code.label()];
    code.block(`${done}:`, () => {
      code.block(`${unusual}:`, () => {
        encode(
          new EncodingCode(
            code,
            code.bind(target),
            (cells + 1) * partBytesMax + (row?.bytesMax ?? 0),
            unusual,
          ),
        );
        code.line(`break ${done};`);
      });
      code.line(fallback);
    });
  }

  private constructor(code: Code, target: string, bytes: number, label: string) {
    this.#code = code;
    this.#giveUp = `break ${label};`;
    this.at = code.compute(`${target}.reserve(${bytes})`);
    code.line(`if (${this.at} < 0) ${this.#giveUp}`);
    this.#bytes = code.compute(`${target}.bytes`);
    this.#view = code.compute(`${target}.view`);
  }

  /** Generates the code that encodes a key. Several parts make a tuple, and a missing part becomes `null`. */
  key(parts: readonly Cell[]): void {
    const [code, { at }, bytes, view] = [this.#code, this, this.#bytes, this.#view];
    const isTuple = parts.length > 1;
    if (isTuple) this.#put(tagTuple);
    for (const part of parts) {
      const texts = textsOf(part);
      if (texts !== undefined) {
        code.line(this.#call(putKeyText, view, at, texts.values, texts.index, isTuple));
        continue;
      }
      const [value, words] = [code.compute(part.code), code.bind(halves)];
      // Adding 0 turns -0 into 0. `NaN` has many bit patterns, so it is left to the fallback code.
      code.line(`if (typeof ${value} === "number" && ${value} === ${value}) {
        ${code.bind(double)}[0] = ${value} + 0;
        const sign = ${words}[1] >> 31;
        ${bytes}[${at}] = ${tagNumber};
        ${view}.setInt32(${at} + 1, ${words}[1] ^ (sign | -2147483648));
        ${view}.setInt32(${at} + 5, ${words}[0] ^ sign);
        ${at} += 9;
      } else ${this.#call(putKeyPart, bytes, at, value, isTuple)}`);
    }
    if (isTuple) this.#put(tagEnd);
  }

  /** Generates code that encodes the values of `cells` as an array or, if there are none, `null`. */
  values(cells: readonly Cell[]): void {
    if (cells.length === 0) this.#put(valueNull);
    else this.#put(valueArray, cells.length);
    for (const cell of cells) this.#value(cell);
  }

  /** Generates code that encodes the encoder's current row. With `before`, that is the last item of an array that begins with those values. */
  row(encoder: RowEncoder, before?: readonly Cell[]): void {
    if (before !== undefined) this.#put(valueArray, before.length + 1);
    for (const cell of before ?? []) this.#value(cell);
    this.advance(`${this.#code.bind(encoder)}.put(${this.#bytes}, ${this.#view}, ${this.at})`);
  }

  /**
   * Generates code that sets the write position to the result of `expression`. If that is -1, the code jumps
   * to the fallback.
   */
  advance(expression: string): void {
    this.#code.line(`if ((${this.at} = ${expression}) < 0) ${this.#giveUp}`);
  }

  #value(cell: Cell): void {
    const [code, { at }, bytes, view] = [this.#code, this, this.#bytes, this.#view];
    const texts = textsOf(cell);
    if (texts !== undefined) {
      const missing = texts.kind.hasNulls === true ? valueNull : valueUndefined;
      code.line(this.#call(putText, bytes, view, at, texts.values, texts.index, missing));
    } else {
      const value = code.compute(cell.code);
      code.line(`if (typeof ${value} !== "number") { ${this.#call(putValue, bytes, view, at, value)} }
      else if ((${value} | 0) === ${value} && (${value} !== 0 || 1 / ${value} > 0))
        ${at} = ${code.bind(putInteger)}(${bytes}, ${at}, ${value} | 0);
      else if (${value} !== ${value}) ${this.#giveUp}
      else { ${bytes}[${at}] = ${valueDouble}; ${view}.setFloat64(${at} + 1, ${value}, true); ${at} += 9; }`);
    }
  }

  #put(...bytes: readonly number[]): void {
    for (const byte of bytes) this.#code.line(`${this.#bytes}[${this.at}++] = ${byte};`);
  }

  #call(put: unknown, ...given: readonly (string | number | boolean)[]): string {
    return `if ((${this.at} = ${this.#code.bind(put)}(${given.join(", ")})) < 0) ${this.#giveUp}`;
  }
}
