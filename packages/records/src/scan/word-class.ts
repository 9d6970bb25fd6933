/**
 * Lets a kernel find the matches ("words") of a regular expression that repeats one character class, such as
 * `/[a-z']+/i`, `/\S+/` or `/\p{L}+/u`. The kernel uses a bitmap of the characters in the class. The bitmap
 * is built by running the expression itself, so it respects the expression's flags.
 */

import { copyBuffer } from "../codec/small-buffers.js";
import type { Kernel } from "../kernel/kernel.js";

/** Matches one class, in brackets or as an escape, followed by `+`. */
const repeatedClass = /^(?:\\[dDsSwW]|\[(?:[^\\\]]|\\.)*\])\+$/;
/** A pattern that is treated as `\w+`, to which it is equivalent because `+` is greedy. */
const wholeWord = "\\b\\w+\\b";
/** Matches one repeated Unicode property, such as `\p{L}+`, which is only valid with the flag `u`. */
const repeatedProperty = /^\\[pP]\{[^}]+\}\+$/;
const asciiEnd = 0x80;
const surrogates = { first: 0xd800, last: 0xdfff };
const codePoints = 0x110000;
/**
 * The bitmap of a character class is built in *pages* of this many code points, each when one of its
 * characters first occurs. Must match `assembly/marks.ts`.
 */
const pageCharacters = 0x1000;
const pageBytes: number = pageCharacters / 8;
const pages: number = codePoints / pageCharacters;
/**
 * The kernel's `markWords` returns this when it has finished. Any other result is the number of a bitmap page
 * that must be loaded before it is called again.
 */
const isMarked = -1;

export class WordClass {
  /** Bit `c >> 4` of byte `c & 15` says whether the ASCII character `c` is in the class. */
  readonly ascii: Buffer = Buffer.alloc(16);
  readonly #pattern: RegExp;
  /**
   * For an expression that matches UTF-16 code units: whether it matches surrogates, and thus all surrogate
   * pairs.
   */
  readonly #takesSurrogates: boolean | undefined;
  readonly #pages: Map<number, Buffer> = new Map();

  private constructor(pattern: RegExp, takesSurrogates: boolean | undefined) {
    this.#pattern = pattern;
    this.#takesSurrogates = takesSurrogates;
    const bits = Buffer.alloc(asciiEnd / 8);
    this.#ask(bits, 0, asciiEnd);
    for (let c = 0; c < asciiEnd; c++) {
      if ((bits[c >> 3]! >> (c & 7)) & 1) this.ascii[c & 15]! |= 1 << (c >> 4);
    }
  }

  /** Returns the character class of a pattern; `undefined` if the pattern is not one repeated class. */
  static of(given: { readonly source: string; readonly flags: string }): WordClass | undefined {
    const { flags } = given;
    const source = given.source === wholeWord ? "\\w+" : given.source;
    const isUnicode = flags.includes("u");
    // Refuse the flag `v`, with which a class may match strings of several characters.
    if (flags.includes("v")) return undefined;
    if (!repeatedClass.test(source) && !(isUnicode && repeatedProperty.test(source))) return undefined;
    const pattern = new RegExp(source, `${flags}g`);
    if (isUnicode) return new WordClass(pattern, undefined);
    const { first, last } = surrogates;
    const all = textOf(first, last + 1);
    const taken = (all.match(pattern) ?? []).join("").length;
    // The class must contain all surrogates or none, so that it cannot match half of a surrogate pair.
    return taken === 0 || taken === all.length ? new WordClass(pattern, taken > 0) : undefined;
  }

  /**
   * Returns one page of the class's bitmap, with a bit for each of its code points. For ASCII characters, use
   * `ascii` instead, because their bits here are not valid.
   */
  page(number: number): Buffer {
    const known = this.#pages.get(number);
    if (known !== undefined) return known;
    const from = number * pageCharacters;
    const isOfTwoUnits = from >= 0x10000 && this.#takesSurrogates !== undefined;
    const bits = Buffer.alloc(pageBytes, isOfTwoUnits && this.#takesSurrogates ? 0xff : 0);
    if (!isOfTwoUnits) this.#ask(bits, from, from + pageCharacters);
    this.#pages.set(number, bits);
    return bits;
  }

  /** Sets the bits of the characters in `[from, to)` that are in the class. Bit 0 is `from`. */
  #ask(bits: Buffer, from: number, to: number): void {
    const units = from < 0x10000 ? 1 : 2;
    for (const { 0: found, index } of textOf(from, to).matchAll(this.#pattern)) {
      const first = index / units;
      for (let i = first; i < first + found.length / units; i++) bits[i >> 3]! |= 1 << (i & 7);
    }
  }
}

function textOf(from: number, to: number): string {
  return String.fromCodePoint(...Array.from({ length: to - from }, (_, i) => from + i));
}

/**
 * Builds a bitmap in a kernel's memory that marks which bytes of a text belong to words, as defined by a
 * `WordClass`.
 */
export class WordMarker {
  readonly #kernel: Kernel;
  readonly #asciiAt: number;
  /**
   * The address of the character class's bitmap. It starts with one byte per page that says whether the page
   * is loaded, followed by the pages.
   */
  readonly #pagesAt: number;
  readonly #marksAt: number;
  #class: WordClass | undefined;

  /** Creates a marker for texts of at most `bytesMax` bytes. */
  constructor(kernel: Kernel, bytesMax: number) {
    this.#kernel = kernel;
    this.#asciiAt = kernel.allocate(16);
    this.#pagesAt = kernel.allocate(pages + codePoints / 8);
    this.#marksAt = kernel.allocate(bytesMax / 8 + 16);
  }

  /**
   * Marks the bytes that belong to words in the text at the addresses `[from, to)`. The kernel's `countWords`
   * and `numberWords` can then use the marks.
   */
  mark(characters: WordClass, from: number, to: number): void {
    const { bytes, calls } = this.#kernel;
    if (characters !== this.#class) {
      this.#class = characters;
      copyBuffer(characters.ascii, bytes, this.#asciiAt);
      bytes.fill(0, this.#pagesAt, this.#pagesAt + pages);
    }
    for (;;) {
      const missing = calls.markWords(from, to, this.#asciiAt, this.#pagesAt, this.#marksAt);
      if (missing === isMarked) return;
      copyBuffer(characters.page(missing), bytes, this.#pagesAt + pages + missing * pageBytes);
      bytes[this.#pagesAt + missing] = 1;
    }
  }
}
