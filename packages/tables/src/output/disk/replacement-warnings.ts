/** Warns about the effects of `force` other than replacing files with newer ones. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Warning, withCode, withFlags } from "@fanfold/job";
import type { Steps } from "@fanfold/stores";
import { isValueFolder, manifestHead, manifestName, manifestParts, namesOf } from "@fanfold/stores";
import { namedMax } from "./earlier-output.js";
import { addedEntries } from "./kept-files.js";
import { withFolders } from "./unlisted-entries.js";

/** Returns the warnings about replacing the output in `out` by the `prepared` folder. */
export function* replacementWarnings(out: string, prepared: string): Steps<Warning[]> {
  if (manifestHead(out, manifestName) === undefined) return [];
  const dropped = new DroppedFolders();
  for (const name of withFolders(namesOf(manifestParts(join(out, manifestName))))) {
    if (dropped.isNew(name) && !existsSync(join(prepared, name))) dropped.add(name);
    yield;
  }
  const added = yield* addedEntries(out);
  const kept = `${out} holds files that Fanfold did not write (${listOf(added, added.length)}). They are kept, and a job that reads this folder reads them too, unless their names begin with _ or a dot`;
  return [
    ...withCode("COMMIT_REPORT", dropped.warnings(out)),
    ...withCode("OUTPUT_FORM", added.length === 0 ? [] : [kept]),
  ];
}

/** The partitions of an earlier table that the new one lacks. Only a few names are kept in memory. */
class DroppedFolders {
  readonly #names: string[] = [];
  #count = 0;
  #latest: string | undefined;

  /** Whether a name is a partition folder, and is not inside the one that was added last. */
  isNew(name: string): boolean {
    return (
      name.endsWith("/") &&
      isValueFolder(name) &&
      (this.#latest === undefined || !name.startsWith(this.#latest))
    );
  }

  add(name: string): void {
    if (this.#names.length < namedMax) this.#names.push(name);
    this.#count += 1;
    this.#latest = name;
  }

  warnings(out: string): string[] {
    if (this.#count === 0) return [];
    return [
      withFlags`This job replaces all of ${out}, so folders that it does not write are deleted: ${listOf(this.#names, this.#count)}. To keep other partitions, use --mode replace-partitions`,
    ];
  }
}

function listOf(names: readonly string[], count: number): string {
  return names.slice(0, namedMax).join(", ") + (count > namedMax ? ` and ${count - namedMax} more` : "");
}
