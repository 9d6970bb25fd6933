/**
 * Buffers one side's values of a join key, which are read once for each value of the other side. Values that
 * do not fit in memory are spilled to a file, so a very frequent key costs time and disk space, but no
 * memory.
 */
import { openSync, readSync, rmSync } from "node:fs";
import { copyBuffer, decodeValueAt, descriptor } from "@fanfold/records";
import type { GroupStream } from "../group/group-stream.js";
import { readError } from "../segment/disk-error.js";
import { FileOutput } from "../segment/file-output.js";

const lengthBytes = 4;
const windowBytes = 256 * 1024;

export class RepeatedValues {
  readonly #pathOf: () => string;
  /** The first values. Those that follow are decoded for each use. */
  readonly inMemory: unknown[] = [];
  #fileBytes = 0;

  /**
   * Buffers `first`, which the caller has already read, and the remaining values of the current group.
   * `pathOf` is called only if a file is needed.
   * @throws `DISK_FULL`, `OUTPUT_UNWRITABLE`
   */
  constructor(
    first: unknown,
    groups: GroupStream,
    { pathOf, bytesMax }: { readonly pathOf: () => string; readonly bytesMax: number },
  ) {
    this.#pathOf = pathOf;
    this.inMemory.push(first);
    const { view } = groups;
    let bytes = 0;
    for (; groups.isInGroup && bytes <= bytesMax; groups.advance()) {
      bytes += view.valueEnd - view.valueStart;
      this.inMemory.push(decodeValueAt(view.bytes, view.valueStart, view.valueEnd));
    }
    if (groups.isInGroup) this.#spill(groups);
  }

  /** Every iteration gives the same values in the same order. */
  onDisk(): Iterable<unknown> {
    return this.#fileBytes > 0 ? this.#spilled() : [];
  }

  all(): Iterable<unknown> {
    return this.#fileBytes > 0 ? this.#heldAndSpilled() : this.inMemory;
  }

  *#heldAndSpilled(): Generator<unknown, void, undefined> {
    yield* this.inMemory;
    yield* this.#spilled();
  }

  /** Removes the spill file. */
  close(): void {
    if (this.#fileBytes > 0) rmSync(this.#pathOf(), { force: true });
  }

  /** Writes the remaining values to the file. */
  #spill(groups: GroupStream): void {
    const output = new FileOutput(this.#pathOf());
    const head = Buffer.alloc(lengthBytes);
    const { view } = groups;
    try {
      for (; groups.isInGroup; groups.advance()) {
        head.writeUInt32LE(view.valueEnd - view.valueStart);
        output.append(head, 0, lengthBytes);
        output.append(view.bytes, view.valueStart, view.valueEnd);
      }
      output.close();
      this.#fileBytes = output.bytes;
    } catch (thrown) {
      output.abort();
      throw thrown;
    }
  }

  *#spilled(): Generator<unknown, void, undefined> {
    const path = this.#pathOf();
    using file = descriptor(openSync(path, "r"));
    try {
      let window = Buffer.allocUnsafe(windowBytes);
      /** `window[at, end)` is read but not yet yielded. The file continues at `position`. */
      let [at, end, position] = [0, 0, 0];
      const need = (bytes: number): void => {
        if (end - at >= bytes) return;
        const next = bytes > window.length ? Buffer.allocUnsafe(2 * bytes) : window;
        copyBuffer(window, next, 0, at, end);
        [window, end, at] = [next, end - at, 0];
        while (end < bytes) {
          const read = readSync(file.fd, window, end, window.length - end, position);
          if (read === 0) throw new Error("the file ended early");
          end += read;
          position += read;
        }
      };
      for (let given = 0; given < this.#fileBytes;) {
        need(lengthBytes);
        const length = window.readUInt32LE(at);
        need(lengthBytes + length);
        const value = decodeValueAt(window, at + lengthBytes, at + lengthBytes + length);
        at += lengthBytes + length;
        given += lengthBytes + length;
        yield value;
      }
    } catch (thrown) {
      throw readError(thrown, path);
    }
  }
}
