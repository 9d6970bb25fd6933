/**
 * Converts the array at a path of a JSON document to lines, for `jsonLines({ at })`. As in `json-document.ts`, bytes are
 * replaced one for one. Everything outside the array becomes blank lines, and only its brackets and keys are examined.
 */
import { FanfoldError } from "@fanfold/job";
import type { Rewrite, Units } from "@fanfold/stores";
import { code, cutOff, type DocumentScan, lineByte, newScan } from "./json-document.js";

/** Blank lines end after this many characters, so that skipped text never makes a long record. */
const blankLineMax = 4096;
/** The most bytes of one character in a key: an escape in UTF-16. */
const characterBytesMax = 12;
const keysShownMax = 20;

export interface ArrayPlace {
  readonly path: string;
  readonly keys: readonly string[];
  textOf(bytes: Buffer): string;
}

/** The rewrite throws `RECORD_MALFORMED` if a document is truncated, or has neither an array nor null at the keys. */
export function arrayToLines(place: ArrayPlace, { bytes: width, low }: Units): Rewrite {
  const finder = new ArrayFinder(place);
  let array: DocumentScan | undefined;
  let blanks = 0;
  return (bytes, isLast) => {
    const end = bytes.length - (bytes.length % width);
    for (let at = 0; at < end; at += width) {
      const isByte = width === 1 || bytes[at + 1 - low] === 0;
      const byte = isByte ? bytes[at + low]! : 0xff;
      if (array !== undefined) {
        if (isByte) bytes[at + low] = lineByte(array, byte);
        if (array.depth === 0) array = undefined;
        continue;
      }
      for (let n = 0; n < width; n += 1) finder.keepInKey(bytes[at + n]!);
      if (finder.isArrayStart(byte)) {
        array = newScan();
        lineByte(array, byte);
        blanks = 0;
      }
      if (!isByte) bytes[at + 1 - low] = 0;
      bytes[at + low] = blanks++ % blankLineMax === 0 ? code.lineFeed : code.blank;
    }
    if (isLast) finder.end();
    return isLast ? bytes.length : end;
  };
}

/** An open object or array that the keys lead through. */
interface Level {
  readonly isArray: boolean;
  /** The key or index of the current member. */
  key: string;
  expects: "key" | "value" | "comma";
}

class ArrayFinder {
  readonly #place: ArrayPlace;
  readonly #keyBytesMax: number;
  readonly #levels: Level[] = [];
  /** The number of open brackets in a value that is skipped. */
  #skipped = 0;
  #isInString = false;
  #isEscaped = false;
  /** The bytes after the opening quote of the key that is being read. */
  #key: number[] | undefined;
  #isFound = false;
  /** The paths beside the wanted one, for the error. */
  readonly #seen = new Set<string>();

  constructor(place: ArrayPlace) {
    this.#place = place;
    this.#keyBytesMax = characterBytesMax * Math.max(10, ...place.keys.map(({ length }) => length + 1));
  }

  keepInKey(byte: number): void {
    if (this.#key !== undefined && this.#key.push(byte) > this.#keyBytesMax) this.#key = undefined;
  }

  /** Takes the next character outside the wanted array. */
  isArrayStart(byte: number): boolean {
    if (this.#isInString) this.#inString(byte);
    else if (byte > code.blank && byte !== code.colon) {
      this.#isInString = byte === code.quote;
      if (this.#skipped === 0) return this.#onPath(byte);
      this.#skipped += Number(opens(byte)) - Number(closes(byte));
    }
    return false;
  }

  end(): void {
    if (this.#levels.length > 0) throw cutOff(this.#place.path);
  }

  #inString(byte: number): void {
    this.#isInString = this.#isEscaped || byte !== code.quote;
    this.#isEscaped = !this.#isEscaped && byte === code.backslash;
    if (this.#isInString || this.#key === undefined) return;
    const level = this.#levels.at(-1)!;
    try {
      level.key = JSON.parse(`"${this.#place.textOf(Buffer.from(this.#key))}`);
    } catch {
      throw this.#error("one of its keys is not valid JSON");
    }
    level.expects = "value";
    this.#key = undefined;
    if (this.#seen.size < keysShownMax) this.#seen.add(this.#levels.map(({ key }) => key).join("."));
  }

  #onPath(byte: number): boolean {
    const level = this.#levels.at(-1);
    if (level === undefined) this.#beginDocument(byte);
    else if (closes(byte)) {
      this.#levels.pop();
      if (this.#levels.length === 0 && !this.#isFound)
        throw this.#error(
          `it has ${[...this.#seen].map((key) => JSON.stringify(key)).join(", ") || "no keys"}`,
        );
    } else if (byte === code.comma) {
      level.expects = level.isArray ? "value" : "key";
      if (level.isArray) level.key = String(Number(level.key) + 1);
    } else return this.#inMember(level, byte);
    return false;
  }

  #beginDocument(byte: number): void {
    this.#isFound = false;
    this.#seen.clear();
    if (opens(byte)) this.#enter(byte);
    // A byte-order mark is not ASCII.
    else if (byte < 0x80) throw this.#error("it has text outside of objects and arrays");
  }

  #inMember(level: Level, byte: number): boolean {
    const { keys } = this.#place;
    const isWanted = level.expects === "value" && level.key === keys[this.#levels.length - 1];
    if (level.expects === "key" && this.#isInString) this.#key = [];
    level.expects = "comma";
    if (isWanted && this.#levels.length === keys.length) {
      this.#isFound = byte === code.open || byte === "n".charCodeAt(0);
      if (byte === code.open) return true;
    }
    // An object in place of the array is entered too, so that the error can list its keys.
    if (opens(byte) && isWanted) this.#enter(byte);
    else if (opens(byte)) this.#skipped = 1;
    return false;
  }

  #enter(byte: number): void {
    const isArray = byte === code.open;
    this.#levels.push({ isArray, key: "0", expects: isArray ? "value" : "key" });
  }

  #error(reason: string): FanfoldError {
    const { path, keys } = this.#place;
    const message = `a document in ${path} has no array at ${JSON.stringify(keys.join("."))}: ${reason}`;
    return new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
  }
}

function opens(byte: number): boolean {
  return byte === code.open || byte === code.openBrace;
}

function closes(byte: number): boolean {
  return byte === code.close || byte === code.closeBrace;
}
