/** Compares an update's manifest with the one that it replaces, before it is written. A failure is a bug, and leaves the table as it was. */
import { crc32 } from "node:zlib";
import type { Manifest } from "@fanfold/stores";

type Marks = Pick<Manifest, "loads" | "once">;

/** Each name of the old manifest must be in the new one, or be announced as replaced. A sum needs no memory, however many there are. */
export class NameBalance {
  #sum = 0;

  get isEven(): boolean {
    return this.#sum === 0;
  }

  addOld(name: string): void {
    this.#sum += crc32(name) + 1;
  }

  /** Passes on a list, and takes the old names in it off the balance. */
  async *accounted<T>(
    entries: AsyncIterable<T>,
    oldNameOf: (entry: T) => string | undefined,
  ): AsyncGenerator<T> {
    for await (const entry of entries) {
      const name = oldNameOf(entry);
      if (name !== undefined) this.#sum -= crc32(name) + 1;
      yield entry;
    }
  }
}

/** Describes the first key or mark that `after` has lost. @param load the name of the load whose marks may move */
export function lostMark(before: Marks, after: Marks, load: string | undefined): string | undefined {
  for (const [place, keys] of Object.entries(before.once ?? {}))
    if (keys.some((key, at) => after.once?.[place]?.[at] !== key)) return `a key of ${place}`;
  for (const [place, mark] of Object.entries(before.loads ?? {}))
    if (place.split("/")[0] !== load && after.loads?.[place] !== mark) return `the mark of ${place}`;
  return undefined;
}
