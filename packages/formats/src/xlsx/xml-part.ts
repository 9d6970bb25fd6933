/** Streams the XML files within a workbook, which the standard calls parts. */
import { setImmediate as endOfTurn } from "node:timers/promises";
import type { InputFile } from "@fanfold/stores";
import { fill } from "../archives/archive-member.js";
import { type ZipEntry, zipContent } from "../archives/zip-members.js";
import { corrupt } from "../file-errors.js";

/** The values still have their entities; see `unescaped`. */
export type Attributes = Readonly<Record<string, string | undefined>>;

/** Receives elements by their names without a prefix. */
export interface XmlListener {
  open(name: string, attributes: () => Attributes): void;
  close?(name: string): void;
  text?(text: string): void;
}

const chunkBytes = 128 * 1024;
/** The parser holds an unfinished text, and searches it again with each chunk. A cell has at most 32,767 characters. */
const elementBytesMax = 8 * 1024 * 1024;
const depthMax = 256;

/** Passes a part to the listener, and yields after each chunk. @throws `INPUT_CORRUPT` */
export async function* parsePart(
  file: InputFile,
  entry: ZipEntry,
  listener: XmlListener,
): AsyncGenerator<void> {
  const { Parser } = await import("saxen");
  const parser = new Parser();
  let [pendingBytes, depth] = [0, 0];
  parser.on("openTag", (name, attributes) => {
    pendingBytes = 0;
    if (++depth > depthMax) throw new Error(`${entry.name} is nested too deeply`);
    listener.open(localName(name), attributes);
  });
  parser.on("closeTag", (name) => {
    depth -= 1;
    listener.close?.(localName(name));
  });
  parser.on("text", (text) => listener.text?.(unescaped(text)));
  parser.on("cdata", (text) => listener.text?.(text));
  const content = await zipContent(file, entry);
  try {
    const chunk = Buffer.allocUnsafe(chunkBytes);
    let count = await fill(content, chunk);
    const decoder = new TextDecoder(
      chunk[0] === 0xff ? "utf-16le" : chunk[0] === 0xfe ? "utf-16be" : "utf-8",
    );
    for (; count > 0; count = await fill(content, chunk)) {
      pendingBytes += count;
      if (pendingBytes > elementBytesMax)
        throw new Error(`${entry.name} has an element of over ${elementBytesMax} bytes`);
      parser.write(decoder.decode(chunk.subarray(0, count), { stream: true }));
      yield;
      await endOfTurn();
    }
    parser.end();
    if (depth > 0) throw new Error(`${entry.name} is incomplete`);
  } catch (error) {
    throw corrupt(file.range, error);
  } finally {
    await content.close?.();
  }
}

export function localName(name: string): string {
  return name.length === 1 ? name : name.slice(name.indexOf(":") + 1);
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Decodes entities and line ends. The parser's own function cuts characters beyond U+FFFF, such as emoji. */
export function unescaped(text: string): string {
  if (!/[&\r]/.test(text)) return text;
  return text
    .replace(/\r\n?/g, "\n")
    .replace(
      /&(?:#(\d+|x[\da-fA-F]+)|(amp|lt|gt|quot|apos));/g,
      (_, code: string | undefined, name: string) =>
        code === undefined ? entities[name]! : String.fromCodePoint(Number(`0${code}`)),
    );
}

/** Collects the text of a cell or a shared string, without its formula and its phonetic guide. */
export class CellText {
  #text = "";
  #isInValue = false;
  #isInGuide = false;
  #isInline = false;

  /** Call it where an element opens or closes. */
  pass(name: string, isOpen: boolean): void {
    // An inline string replaces a value in the same cell.
    if (name === "is" && isOpen) [this.#text, this.#isInline] = ["", true];
    else if (name === "t" || (name === "v" && !this.#isInline)) this.#isInValue = isOpen;
    else if (name === "rPh") this.#isInGuide = isOpen;
  }

  add(text: string): void {
    if (this.#isInValue && !this.#isInGuide) this.#text += text;
  }

  /** A character may be stored as `_x000D_` (ECMA-376, 22.9.2.19), and the `_` of such a text as `_x005F_`. */
  take(): string {
    const text = this.#text;
    [this.#text, this.#isInline] = ["", false];
    return text.includes("_x")
      ? text.replace(/_x([\dA-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number(`0x${code}`)))
      : text;
  }
}
