/** Finds the names that were found and are not known, in bounded memory. */
import { DiskSort } from "../disk-sort.js";

export class NameDifference {
  /** At least this many of the names that were found, each once, are unknown. */
  surplus = 0;
  readonly #sort: DiskSort<boolean>;

  /** `folder` takes a temporary file if there are many names; by default the system's folder does. */
  constructor(folder?: string) {
    this.#sort = new DiskSort(folder === undefined ? undefined : () => folder);
  }

  addKnown(name: string): void {
    this.#sort.add(name, true);
    this.surplus -= 1;
  }

  addFound(name: string): void {
    this.#sort.add(name, false);
    this.surplus += 1;
  }

  /** Yields the unknown names in their order, and `undefined` for each other one, so that the caller can pause. */
  *unknown(): Generator<string | undefined> {
    for (const [name, areKnown] of this.#sort.entries()) yield areKnown.includes(true) ? undefined : name;
  }

  close(): void {
    this.#sort.close();
  }
}
