/**
 * Converts lines in other encodings to UTF-8, block by block, because readers and kernels handle only UTF-8.
 *
 * Positions in the converted text differ from those in the file. A converted block can map them back.
 */
import type { LineBlock } from "./line-blocks.js";
import type { TextEncoding } from "./text-encoding.js";

/**
 * A byte that never occurs in UTF-8. It marks invalid input, so that readers reject the line or substitute
 * U+FFFD, as they do for UTF-8 files.
 */
const invalidByte: Buffer = Buffer.of(0xff);
const lineFeed = 10;

export function converted(block: LineBlock, encoding: TextEncoding): ConvertedBlock {
  return new ConvertedBlock(block, encoding);
}

export class ConvertedBlock implements LineBlock {
  readonly text: string | undefined;
  readonly length: number;
  readonly offset: number;
  readonly isLast: boolean;
  readonly #block: LineBlock;
  readonly #encoding: TextEncoding;
  #bytes: Buffer | undefined;

  constructor(block: LineBlock, encoding: TextEncoding) {
    this.#block = block;
    this.#encoding = encoding;
    this.offset = block.offset;
    this.isLast = block.isLast;
    const text = encoding.textOf(this.#source);
    if (encoding.invalid?.test(text) === true) this.#bytes = utf8Of(text, encoding);
    else this.text = text;
    this.length = this.#bytes?.length ?? Buffer.byteLength(text);
  }

  /** The UTF-8 bytes. They are encoded on demand, because most readers use the text. */
  get bytes(): Buffer {
    this.#bytes ??= Buffer.from(this.text!);
    return this.#bytes;
  }

  putBack(at: number): void {
    this.#block.putBack(this.#sourceAt(at));
  }

  /** Maps an offset in the converted block to its position in the file. */
  sourceOf(offset: number): number {
    return this.offset + this.#sourceAt(offset - this.offset);
  }

  get #source(): Buffer {
    return this.#block.bytes.subarray(0, this.#block.length);
  }

  /**
   * Maps an index in the converted bytes to the source bytes. For variable-width encodings, it returns the
   * start of the line.
   */
  #sourceAt(position: number): number {
    const before = this.bytes.subarray(0, position);
    const { units, bytesPerCharacter } = this.#encoding;
    if (bytesPerCharacter !== undefined) return before.toString().length * bytesPerCharacter;
    let at = 0;
    for (let seen = before.indexOf(lineFeed); seen >= 0; seen = before.indexOf(lineFeed, seen + 1)) {
      at = this.#source.indexOf(lineFeed, at) + units.bytes;
    }
    return at;
  }
}

/** Encodes decoded text as UTF-8, with `invalidByte` wherever the source had invalid bytes. */
export function utf8Of(text: string, { invalid }: TextEncoding): Buffer {
  if (invalid === undefined) return Buffer.from(text);
  const parts = text.split(invalid).flatMap((part) => [invalidByte, Buffer.from(part)]);
  return Buffer.concat(parts.slice(1));
}
