/**
 * Keeps apart the rows that a function hands over one at a time, and that may share objects.
 *
 * The changes of later steps are undone before the function goes on. They are made again in the objects that the next row does not have,
 * because a later step may have kept its previous row, as for a running total.
 */
import { isUnchanged, restore, type Saved, savedOf } from "./row-snapshot.js";

interface Change {
  readonly before: Saved;
  readonly after: Saved;
}

export class StreamedRows {
  readonly #save: (row: object) => readonly Saved[];
  #saved: readonly Saved[] = [];
  #undone: Change[] = [];
  /** Changes that were made again. They are undone if their object is in a later row after all. */
  #redone: WeakMap<object, Change> | undefined;

  constructor(save: (row: object) => readonly Saved[]) {
    this.#save = save;
  }

  /** Call it before the later steps get a row. */
  begin(row: object): void {
    do this.#saved = this.#save(row);
    while (this.#redone !== undefined && this.#undoAgain(this.#redone));
    if (this.#undone.length === 0) return;
    const own = new Set(this.#saved.map(({ target }) => target));
    this.#redone ??= new WeakMap();
    for (const change of this.#undone) {
      if (own.has(change.before.target) || !isUnchanged(change.before)) continue;
      restore(change.after);
      this.#redone.set(change.before.target, change);
    }
    this.#undone = [];
  }

  /** Call it in place of `begin` and `end` for rows that need no restoring here: a primitive, or an array of rows. */
  pass(rows: unknown): void {
    if (this.#undone.length > 0) this.begin([rows]);
  }

  /** Call it when the row has passed them. */
  end(): void {
    const changed = this.#saved.filter((each) => !isUnchanged(each));
    for (const before of changed)
      if (before.size === undefined)
        this.#undone.push({ before, after: savedOf(before.target, new WeakSet())[0]! });
    for (const before of changed) restore(before);
  }

  #undoAgain(redone: WeakMap<object, Change>): boolean {
    let hasChanged = false;
    for (const { target } of this.#saved) {
      const change = redone.get(target);
      if (change === undefined) continue;
      redone.delete(target);
      if (!isUnchanged(change.after)) continue;
      restore(change.before);
      hasChanged = true;
    }
    return hasChanged;
  }
}
