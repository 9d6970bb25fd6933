/** The buffers in which pages are read and decoded. */
import { textSlackBytes } from "@fanfold/records";

export type RoomUse = "stored" | "levels" | "indices" | "page" | "dictionary" | "bounds";

/**
 * Buffers that all pages of a column reuse. Allocating costs more than filling them, and triggers full
 * garbage collections.
 */
export class PageRooms {
  readonly #buffers = new Map<RoomUse, ArrayBuffer>();

  bytes(use: RoomUse, length: number): Uint8Array {
    // Allocate some extra, because pages vary slightly in size.
    if ((this.#buffers.get(use)?.byteLength ?? -1) < length + textSlackBytes)
      this.#buffers.set(use, new ArrayBuffer(length + (length >>> 3) + textSlackBytes));
    return new Uint8Array(this.#buffers.get(use)!, 0, length);
  }

  integers(use: RoomUse, length: number): Int32Array {
    return new Int32Array(this.bytes(use, 4 * length).buffer, 0, length);
  }
}

/**
 * The buffers of the last split, for the next one. They are old objects by then, which only a full collection would free,
 * so until one comes they cost nothing.
 */
let spare: WeakRef<PageRooms>[] = [];

export function takeRooms(): PageRooms {
  return spare.shift()?.deref() ?? new PageRooms();
}

/** Call it when no page in these buffers is in use. */
export function releaseRooms(rooms: Iterable<PageRooms>): void {
  spare = [...Array.from(rooms, (each) => new WeakRef(each)), ...spare];
}
