/**
 * The cached results of a pipelined step, which asks for keys in any order, and adds its own results as it goes.
 *
 * They are copied into a hash table with chaining. Only its buckets are in memory, so that does not grow with the cache. A record
 * in the file has the position of the one before it in its bucket, the length of its result, its `mayBeCut`, its key and its result.
 */

import { keyBytes, prefixOf } from "./call-keys.js";
import type { Entry } from "./journal-format.js";
import { ScratchFile } from "./scratch-file.js";

const buckets: number = 2 ** 20;
const [lengthAt, cutAt, keyAt] = [8, 12, 13];
const headBytes: number = keyAt + keyBytes;

export class KeyedResults {
  readonly #file: ScratchFile;
  /** One more than the position of each bucket's newest record; 0 if it has none. */
  readonly #newest: Float64Array = new Float64Array(buckets);

  constructor(workDir: string) {
    this.#file = new ScratchFile(workDir);
  }

  add(entries: readonly Entry[]): void {
    let at = this.#file.bytes;
    const parts = entries.flatMap(({ key, result, mayBeCut }) => {
      const [head, bucket] = [Buffer.allocUnsafe(headBytes), prefixOf(key) % buckets];
      head.writeDoubleLE(this.#newest[bucket]!);
      head.writeUInt32LE(result.length, lengthAt);
      head[cutAt] = mayBeCut ? 1 : 0;
      head.write(key, keyAt, "hex");
      this.#newest[bucket] = at + 1;
      at += headBytes + result.length;
      return [head, result];
    });
    this.#file.append(Buffer.concat(parts));
  }

  /** Returns the first result that was added for a key. */
  find(key: string): Entry | undefined {
    let found: { readonly head: Buffer; readonly at: number } | undefined;
    for (let at = this.#newest[prefixOf(key) % buckets]! - 1; at >= 0;) {
      const head = this.#file.read(at, headBytes);
      if (head.toString("hex", keyAt) === key) found = { head, at };
      at = head.readDoubleLE() - 1;
    }
    if (found === undefined) return undefined;
    const result = this.#file.read(found.at + headBytes, found.head.readUInt32LE(lengthAt));
    return { key, result, ...(found.head[cutAt] === 1 && { mayBeCut: true }) };
  }

  close(): void {
    this.#file.close();
  }
}
