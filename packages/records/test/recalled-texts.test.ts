/** Texts that come again are the strings that were made of them, whatever else was met in between. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Kernel } from "../src/kernel/kernel.js";
import { RecalledTexts } from "../src/scan/recalled-texts.js";

const recordsMax = 512;

/** Lays columns out as a scanner leaves them, and counts what the kernel knew again. */
class Columns {
  recalled = 0;
  looks = 0;
  readonly #kernel = new Kernel();
  readonly #texts: RecalledTexts = new RecalledTexts(this.#kernel, recordsMax);
  readonly #columnAt: number = this.#kernel.allocate(recordsMax * 8);
  readonly #textsAt: number = this.#kernel.allocate(1 << 20) + 64;

  constructor() {
    const { calls } = this.#kernel;
    const recallTexts: typeof calls.recallTexts = (...args) => {
      const recalled = calls.recallTexts(...args);
      this.recalled += recalled;
      this.looks += 1;
      return recalled;
    };
    Object.defineProperty(this.#kernel, "calls", { value: { ...calls, recallTexts } });
  }

  read(column: number, texts: readonly (string | undefined)[]): (string | undefined)[] {
    const { bytes } = this.#kernel;
    const cells = this.#kernel.words(this.#columnAt, 2 * texts.length);
    let at = this.#textsAt;
    for (const [index, text] of texts.entries()) {
      const length = bytes.write(text ?? "", at);
      cells.set(text === undefined ? [0, 0] : [at, length], 2 * index);
      // Behind each stands what is not its own.
      at += length + 1 + (index % 3);
      bytes[at - 1] = index;
    }
    return this.#texts.column(column, this.#columnAt, texts.length);
  }
}

/** Around the sizes at which a text is looked at differently, and alike but for one character. */
const lengths = [0, 1, 7, 8, 9, 15, 16, 17, 31, 32, 33, 47, 48, 49, 64, 239, 240, 241, 300];
const alike = fc
  .tuple(fc.constantFrom(...lengths), fc.nat(), fc.constantFrom("b", "\0", "~"))
  .map(([length, place, other]) => {
    const text = "a".repeat(length);
    return length === 0 ? text : text.slice(0, place % length) + other + text.slice((place % length) + 1);
  });
const text = fc.oneof(
  alike,
  fc.string({ unit: "binary" }),
  fc.constantFrom("__proto__", "é", "NaN", "\u{1f600}"),
);

describe("texts of columns", () => {
  test("are what they are, however often they were met", async () => {
    const columns = new Columns();
    const columnTexts = fc.array(fc.option(text, { nil: undefined }), { maxLength: 64 });
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(3), columnTexts), { maxLength: 8 }), (parts) => {
        for (const [column, texts] of parts) expect(columns.read(column, texts)).toEqual(texts);
      }),
    );
    expect(columns.recalled).toBeGreaterThan(0);
  });

  test("are made once where they repeat, if they are not over 240 bytes long", () => {
    const columns = new Columns();
    const paths = Array.from({ length: 20 }, (_, index) => `/products/${index}`.padEnd(240, "x"));
    const texts = Array.from({ length: 400 }, (_, index) => paths[index % paths.length]);
    expect(columns.read(0, texts)).toEqual(texts);
    expect(columns.recalled).toBe(400 - paths.length);
    const long = texts.map((path) => `${path}x`);
    expect(columns.read(1, long)).toEqual(long);
    expect(columns.recalled).toBe(400 - paths.length);
  });

  test.each([8, 200])("of %i bytes stay right when the dictionary fills up and starts again", (length) => {
    const columns = new Columns();
    for (let scan = 0; scan < 300; scan++) {
      const texts = Array.from({ length: recordsMax }, (_, row) =>
        `${scan * 250 + (row >> 1)}`.padStart(length),
      );
      expect(columns.read(0, texts).join()).toBe(texts.join());
    }
    expect(columns.recalled).toBeGreaterThanOrEqual(300 * 256);
  });

  test("are looked up only now and then where they do not repeat, until they do", () => {
    const columns = new Columns();
    let next = 0;
    for (let scan = 0; scan < 32; scan++)
      columns.read(
        0,
        Array.from({ length: 100 }, () => `id-${next++}`),
      );
    expect(columns.looks).toBe(2);
    for (let scan = 0; scan < 32; scan++)
      columns.read(
        0,
        Array.from({ length: 100 }, () => "id"),
      );
    expect(columns.looks).toBe(34);
  });
});
