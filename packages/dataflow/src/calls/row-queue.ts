/** A queue for rows that arrive faster than they are taken, such as the matches of one key of a join, which cannot pause. */
import { isDeepStrictEqual } from "node:util";
import { decodeValue, encodeValue } from "@fanfold/records";
import { ScratchFile } from "./scratch-file.js";

const [chunkRows, heldChunksMax] = [1024, 16];

type Chunk<T> = T[] | { readonly at: number; readonly length: number };

export class RowQueue<T> {
  length = 0;
  readonly #chunks: Chunk<T>[] = [];
  /** The oldest rows, in reverse order. */
  #front: T[] = [];
  #back: T[] = [];
  #file: ScratchFile | undefined;

  /** Lets later rows wait on disk. They come back as copies. */
  spillTo(dir: string): void {
    this.#file = new ScratchFile(dir);
  }

  push(row: T): void {
    this.length += 1;
    if (this.#back.push(row) < chunkRows) return;
    const bytes = this.#file && this.#chunks.length >= heldChunksMax ? exactBytesOf(this.#back) : undefined;
    this.#chunks.push(bytes ? { at: this.#file!.append(bytes), length: bytes.length } : this.#back);
    this.#back = [];
  }

  /** Whether `peek` has a row ready, and so cannot fail. */
  get isAtHand(): boolean {
    return this.#front.length > 0;
  }

  /** Returns the oldest row, which must exist. */
  peek(): T {
    if (this.#front.length === 0) {
      const chunk = this.#chunks.shift() ?? this.#back.splice(0);
      const rows = Array.isArray(chunk)
        ? chunk
        : (decodeValue(this.#file!.read(chunk.at, chunk.length)) as T[]);
      this.#front = rows.reverse();
      if (this.#chunks.length === 0) this.close();
    }
    return this.#front.at(-1) as T;
  }

  shift(): T {
    this.peek();
    this.length -= 1;
    return this.#front.pop() as T;
  }

  close(): void {
    this.#file?.close();
  }
}

/** Returns undefined for rows that a copy would change, such as class instances. They stay in memory. */
function exactBytesOf(rows: readonly unknown[]): Uint8Array | undefined {
  try {
    const bytes = encodeValue(rows);
    return isDeepStrictEqual(decodeValue(bytes), rows) ? bytes : undefined;
  } catch {
    return undefined;
  }
}
