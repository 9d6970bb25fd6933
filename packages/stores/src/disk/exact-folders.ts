/** Creates partition folders, and detects a disk that treats two different names as the same. */
import { existsSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf } from "../os-error.js";
import { entriesIn } from "./folder-entries.js";

export class ExactFolders {
  /** The entries of each parent folder that had to be listed, by its path. On a case-sensitive disk, listing is rarely needed. */
  readonly #listings = new Map<string, ReadonlySet<string>>();

  /**
   * Creates a folder unless it exists under exactly this name. Parents are not created.
   *
   * @throws `OUTPUT_UNWRITABLE` if it exists under a different spelling; the system's error
   */
  make(path: string): void {
    try {
      mkdirSync(path);
    } catch (error) {
      if (osCodeOf(error) !== "EEXIST") throw error;
      this.#checkName(dirname(path), basename(path));
    }
  }

  #checkName(parent: string, name: string): void {
    const at = name.indexOf("=") + 1;
    const value = name.slice(at);
    const spellings = [
      value.toLowerCase(),
      value.toUpperCase(),
      value.normalize("NFC"),
      value.normalize("NFD"),
    ];
    const hasOther =
      at > 0 &&
      spellings.some((other) => other !== value && existsSync(join(parent, name.slice(0, at) + other)));
    if (!hasOther || this.#listings.get(parent)?.has(name) === true) return;
    const names = new Set(Array.from(entriesIn(parent), (entry) => entry.name));
    if (this.#listings.size >= listingsMax) this.#listings.clear();
    this.#listings.set(parent, names);
    const other = names.has(name) ? undefined : [...names].find((each) => folded(each) === folded(name));
    if (other === undefined) return;
    const message = `inFolders: this disk treats ${other} and ${name} as the same folder, because it ignores case or the encoding of accents; normalize the values, for example with toLowerCase() and normalize(), or write to another disk`;
    throw new FanfoldError("OUTPUT_UNWRITABLE", message, {
      details: { path: join(parent, name), retry: "never" },
    });
  }
}

/** Folders are created in sorted order, so only the listings along the current path are needed again. */
const listingsMax = 64;

function folded(name: string): string {
  return name.toUpperCase().toLowerCase().normalize("NFD");
}
