/** Computes the found names minus the known names, in bounded memory. */
import { DiskSort } from "@fanfold/stores";

export class NameDifference {
  /** A lower bound on the number of unknown names, provided that no found name was added twice. */
  surplus = 0;
  readonly #sort: DiskSort<boolean>;

  /** @param folder holds a temporary file if there are many names. Default: the system's temporary folder. */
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

  /**
   * Yields the unknown names in sorted order, and `undefined` for each known one, so that the caller can
   * pause.
   */
  *unknown(): Generator<string | undefined> {
    for (const [name, areKnown] of this.#sort.entries()) yield areKnown.includes(true) ? undefined : name;
  }

  [Symbol.dispose](): void {
    this.#sort.close();
  }
}
