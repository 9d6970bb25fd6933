/** The key by which `distinct` shuffles a row. */

import * as crypto from "node:crypto";
import { distinctIdentityOf, finerNanosOf, isDateObject, isMissing } from "@fanfold/job";
import {
  copyWords,
  isAsciiText,
  putNumberText,
  rowFieldsMax,
  type Utf8Texts,
  viewOf,
} from "@fanfold/records";
import { type Code, type RowCode, textsOf } from "./row-code.js";

/**
 * Rows up to this length are used directly as shuffle keys. Longer rows use their SHA-256 instead, because
 * keys have a size limit and would double the shuffled data.
 */
export const keyCharsMax = 200;

export function isLong(key: unknown): key is string {
  return typeof key === "string" && key.length > keyCharsMax;
}

export function digestOf(text: string): Buffer {
  return digestOfBytes(Buffer.from(text, "utf16le"));
}

/** A digest as a string, and a buffer from the pool, cost a fraction of a digest in its own memory. */
function digestOfBytes(bytes: Uint8Array): Buffer {
  const digest = crypto.hash("sha256", bytes, "binary");
  const own = Buffer.allocUnsafe(digest.length);
  for (let i = 0; i < digest.length; i++) own[i] = digest.charCodeAt(i);
  return own;
}

export function distinctKeyOf(row: unknown): unknown {
  const key = distinctIdentityOf(row) ?? null;
  return isLong(key) ? digestOf(key) : key;
}

/** Generates the code of `distinctKeyOf`, and returns the variable with its result. */
export function distinctKeyCode(row: RowCode, code: Code): string {
  if (row.cells === undefined || row.cells.size > rowFieldsMax)
    return code.compute(`${code.bind(distinctKeyOf)}(${code.whole(row)})`);
  const identity = code.bind(new RowIdentity());
  const fields = [...row.cells].map(([name, cell]) => ({ head: `[s${name.length}:${name}`, cell }));
  code.line(`${identity}.begin();`);
  for (const { head, cell } of fields.sort((a, b) => (a.head < b.head ? -1 : 1))) {
    const [texts, heads] = [textsOf(cell), code.bind(headsOf(head))];
    code.line(
      texts
        ? `${identity}.addText(${heads}, ${texts.values}, ${texts.index});`
        : `${identity}.add(${heads}, ${cell.code});`,
    );
  }
  return code.compute(`${identity}.key()`);
}

/** ASCII text that is copied by words. */
interface Piece {
  readonly view: DataView;
  readonly length: number;
}

function pieceOf(text: string): Piece {
  return { view: viewOf(Buffer.from(`${text}    `)), length: text.length };
}

/** The text before a field's value, by its type. */
type Heads = Readonly<Record<"string" | "number" | "date" | "other", Piece>> & { readonly wide: string };

function headsOf(head: string): Heads {
  const [wide, narrow] = /\P{ASCII}/u.test(head) ? [head, ""] : ["", head];
  return {
    wide,
    string: pieceOf(`${narrow}s`),
    number: pieceOf(`${narrow}number:`),
    date: pieceOf(`${narrow}d`),
    other: pieceOf(narrow),
  };
}

const [colon, semicolon, bracket, brace] = [0x3a, 0x3b, 0x5d, 0x7d];
/** Enough for the length or digits, and the punctuation of a field. */
const spareUnits = 64;

/** Writes the text of `identityOf` for an object, field by field. It has a byte for each UTF-16 unit, and lists the units that need two. */
class RowIdentity {
  #bytes: Buffer = Buffer.from("\u0000{}");
  #view: DataView = viewOf(this.#bytes);
  #units = new Uint16Array(this.#bytes.length);
  /** Pairs of a position and a unit. */
  readonly #wide: number[] = [];
  #wideEnd = 0;
  #length = 0;

  begin(): void {
    this.#length = 2;
    this.#wideEnd = 0;
  }

  addText(heads: Heads, texts: Utf8Texts, index: number): void {
    if (index >= texts.length) return;
    const start = texts.bounds[2 * index]!;
    const end = texts.bounds[2 * index + 1]!;
    if (texts.isAscii || isAsciiText(texts.view, start, end)) {
      const at = this.#beginString(heads, end - start);
      this.#endField(copyWords(this.#view, at, texts.view, start, end));
    } else this.add(heads, texts.at(index));
  }

  add(heads: Heads, value: unknown): void {
    if (isMissing(value)) return;
    if (typeof value === "string")
      this.#endField(this.#putString(this.#beginString(heads, value.length), value));
    else if (typeof value === "number") this.#addNumber(this.#beginField(heads, heads.number, 0), value);
    else if (isDateObject(value) && finerNanosOf(value) === 0)
      this.#addNumber(this.#beginField(heads, heads.date, 0), value.getTime());
    else if (typeof value === "object")
      this.#addOther(heads, "", (distinctIdentityOf([value]) as string).slice(2, -1));
    else this.#addOther(heads, `${typeof value}:`, `${String(value)};`);
  }

  key(): unknown {
    const units = this.#units;
    const length = this.#length + 1;
    this.#bytes[length - 1] = brace;
    units.set(new Uint8Array(this.#bytes.buffer, this.#bytes.byteOffset, length));
    for (let i = 0; i < this.#wideEnd; i += 2) units[this.#wide[i]!] = this.#wide[i + 1]!;
    return length > keyCharsMax
      ? digestOfBytes(new Uint8Array(units.buffer, 0, 2 * length))
      : Buffer.from(units.buffer, 0, 2 * length).toString("utf16le");
  }

  #addOther(heads: Heads, type: string, text: string): void {
    this.#endField(
      this.#putString(this.#putString(this.#beginField(heads, heads.other, text.length), type), text),
    );
  }

  #addNumber(at: number, value: number): void {
    let end = putNumberText(this.#bytes, at, value);
    if (end < 0) end = this.#putString(at, String(value));
    this.#bytes[end] = semicolon;
    this.#endField(end + 1);
  }

  #beginString(heads: Heads, length: number): number {
    const start = this.#beginField(heads, heads.string, length);
    const at = putNumberText(this.#bytes, start, length);
    this.#bytes[at] = colon;
    return at + 1;
  }

  #beginField({ wide }: Heads, head: Piece, length: number): number {
    const end = this.#length + wide.length + head.length + length + spareUnits;
    if (end > this.#bytes.length) {
      this.#bytes = Buffer.concat([this.#bytes], 2 * end);
      this.#view = viewOf(this.#bytes);
      this.#units = new Uint16Array(2 * end);
    }
    return copyWords(
      this.#view,
      wide === "" ? this.#length : this.#putString(this.#length, wide),
      head.view,
      0,
      head.length,
    );
  }

  #endField(at: number): void {
    this.#bytes[at] = bracket;
    this.#length = at + 1;
  }

  #putString(at: number, text: string): number {
    const bytes = this.#bytes;
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      bytes[at + i] = unit;
      if (unit <= 0xff) continue;
      this.#wide[this.#wideEnd++] = at + i;
      this.#wide[this.#wideEnd++] = unit;
    }
    return at + text.length;
  }
}
