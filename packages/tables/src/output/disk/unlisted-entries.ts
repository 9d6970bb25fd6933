/** Compares a folder of any size with a list of the files that belong in it. */
import type { Dirent } from "node:fs";
import { join } from "node:path";
import type { Steps } from "@fanfold/stores";
import { isValueFolder } from "@fanfold/stores";
import { NameDifference } from "../name-difference.js";

interface Comparison {
  readonly folder: string;
  /** The folder for a temporary file, which is needed if there are many names. Default: `folder`. */
  readonly scratch?: string;
  /** Paths of files in the folder. */
  readonly listed: Iterable<string>;
  readonly entriesOf: (folder: string) => Iterable<Dirent>;
  /** The search may stop once it is certain to find this many entries. */
  readonly enough: number;
}

/**
 * Yields the paths in the folder that are not listed, and `undefined` wherever the caller may pause. A folder
 * without any listed file ends in a slash, and represents all its contents.
 */
export function* unlistedEntries({
  folder,
  scratch = folder,
  listed,
  entriesOf,
  enough,
}: Comparison): Generator<string | undefined> {
  using names = new NameDifference(scratch);
  const plainFolders = new Set<string>();
  function* look(prefix: string): Steps {
    for (const entry of entriesOf(join(folder, prefix))) {
      if (names.surplus >= enough) return;
      const name = `${prefix}${entry.name}${entry.isDirectory() ? "/" : ""}`;
      names.addFound(name);
      yield;
      if (entry.isDirectory() && (isValueFolder(entry.name) || plainFolders.has(name))) yield* look(name);
    }
  }
  for (const name of withFolders(listed)) {
    names.addKnown(name);
    if (name.endsWith("/") && !isValueFolder(name)) plainFolders.add(name);
    yield;
  }
  yield* look("");
  let last = "";
  for (const name of names.unknown()) {
    const isNew = name !== undefined && !(last.endsWith("/") && name.startsWith(last));
    if (isNew) last = name;
    yield isNew ? name : undefined;
  }
}

/**
 * Yields each file after its parent folders, which end in a slash. If the files are sorted, each folder
 * appears once.
 */
export function* withFolders(files: Iterable<string>): Generator<string> {
  let before = "";
  for (const name of files) {
    yield* newFolders(name, before);
    yield name;
    before = name;
  }
}

/** Yields the parent folders of `name` that do not contain the file `before`, outermost first. */
export function* newFolders(name: string, before: string): Generator<string> {
  for (let end = name.indexOf("/") + 1; end > 0; end = name.indexOf("/", end) + 1)
    if (!before.startsWith(name.slice(0, end))) yield name.slice(0, end);
}
