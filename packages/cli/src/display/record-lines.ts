/**
 * Converts pairs to and from lines of text for `fanfold map` and `fanfold reduce`: a JSON key, a tab and a
 * JSON value. A value that JSON cannot represent exactly is rejected, because the next step would receive
 * different data.
 */
import { FanfoldError } from "@fanfold/job";

/** @throws `VALUE_UNSUPPORTED` */
export function pairLine(key: unknown, value: unknown): string {
  return `${exactJson(key)}\t${exactJson(value)}\n`;
}

function exactJson(value: unknown): string {
  // Check the original value, not the result of its `toJSON`.
  const text = JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name) {
    const inner = this[name];
    if (isJson(inner)) return inner;
    const what = typeof inner === "object" ? (inner?.constructor?.name ?? "object") : String(inner);
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      `fanfold map and fanfold reduce use JSON, which cannot represent ${what.slice(0, 60)}; run the whole job instead.`,
    );
  });
  if (text === undefined) return exactJson(null);
  return text;
}

function isJson(value: unknown): boolean {
  if (value === null || typeof value === "string" || typeof value === "boolean") return true;
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === Object.prototype || prototype === null;
}

/** @throws `RECORD_MALFORMED` naming the line. */
export function parsePairLine(line: string, number: number): readonly [key: unknown, value: unknown] {
  const tab = line.indexOf("\t");
  try {
    if (tab < 0) throw new Error("there is no tab");
    return [JSON.parse(line.slice(0, tab)) as unknown, JSON.parse(line.slice(tab + 1)) as unknown];
  } catch (cause) {
    const message = `Line ${number} is not a JSON key and a JSON value separated by a tab: ${(cause as Error).message}.`;
    throw new FanfoldError("RECORD_MALFORMED", message, { cause });
  }
}

/** A sink that passes these lines to `write`, in place of an attempt's output files. */
export class LineSink {
  readonly #write: (line: string) => void;
  readonly #textOf: (value: unknown) => string;
  #records = 0;

  /** `textOf` formats a value that has no key. */
  constructor(write: (line: string) => void, textOf: (value: unknown) => string = exactJson) {
    this.#write = write;
    this.#textOf = textOf;
  }

  writePair(key: unknown, value: unknown): void {
    this.#records += 1;
    this.#write(pairLine(key, value));
  }

  writeValue(value: unknown): void {
    this.#records += 1;
    this.#write(`${this.#textOf(value)}\n`);
  }

  close(): { path: string; bytes: number; records: number; sha256: string } {
    return { path: "", bytes: 0, records: this.#records, sha256: "" };
  }

  abort(): void {
    // There is nothing to undo, because printed lines cannot be taken back.
  }
}
