/**
 * Reports the files and folders that a listing leaves out because their names begin with `.` or `_`. The rule
 * is meant for markers such as `_SUCCESS`, but data has such names too: cameras write `_DSC0002.JPG`.
 */

import { existsSync } from "node:fs";
import { basename, extname, sep } from "node:path";
import { isMarker } from "@fanfold/formats";
import type { Warning } from "@fanfold/job";
import { inputFilesMax } from "./file-finder.js";

export const streamLogName = "_spark_metadata";
const namesShownMax = 3;
const hiddenName = /(?<=^|[\\/])[._][^\\/]*/g;

export function isHidden(name: string): boolean {
  return name.startsWith(".") || name.startsWith("_");
}

/** Collects the ignored names of all inputs of one listing. */
export class IgnoredNames {
  /** Each ignored path, and whether it is a folder. */
  readonly #paths = new Map<string, boolean>();
  /** The folders that have the log of a stream of Spark. Each ends in a separator. */
  readonly streams: Set<string> = new Set();

  /**
   * Notes that the listing has left out `below`, a path relative to `root`. Only its outermost hidden name
   * counts, so a folder is reported once. `root` and folders end in a separator.
   *
   * @param isChosen returns false for a path that would be left out for another reason
   */
  add(root: string, below: string, isChosen: (path: string) => boolean): void {
    const [found] = below.matchAll(hiddenName);
    if (found === undefined || this.#paths.size >= inputFilesMax) return;
    if (found[0] === streamLogName) this.streams.add(root + below.slice(0, found.index));
    const end = found.index + found[0].length;
    const path = root + below.slice(0, end);
    if (this.#paths.has(path) || isMarker(found[0]) || !isChosen(path)) return;
    this.#paths.set(path, end < below.length);
  }

  addAll(other: IgnoredNames, isChosen: (path: string) => boolean): void {
    for (const folder of other.streams) this.streams.add(folder);
    for (const [path, isFolder] of other.#paths) if (isChosen(path)) this.#paths.set(path, isFolder);
  }

  /**
   * Returns the warning, if any. It leaves out what the job reads anyway, because another input names it. A file with the
   * extension of the data, or a partition, stops the run. Another folder gets advice, and another file nothing.
   *
   * @param isLoad whether later runs follow, for which a file may still be written under a hidden name
   */
  warning(read: readonly { readonly path: string }[], isLoad = false): Warning | undefined {
    const paths = this.#paths;
    const extensions = new Set<string>();
    for (const { path } of paths.size === 0 ? [] : read) {
      extensions.add(extname(path).toLowerCase());
      for (const { 0: name, index } of path.matchAll(hiddenName)) paths.delete(path.slice(0, index) + name);
    }
    // The walk of a disk notes hidden names without looking at their entries.
    const isFolder = (path: string): boolean => paths.get(path)! || existsSync(`${path}${sep}.`);
    const kinds = Map.groupBy(paths.keys(), (path) => (isFolder(path) ? sep : extname(path).toLowerCase()));
    const data = [...kinds].flatMap(([kind, all]) => {
      if (kind === sep) return all.filter((path) => basename(path).includes("="));
      // The files that are read may be the extras, such as an index beside photos.
      const isMost = all.filter((path) => basename(path).startsWith("_")).length > read.length;
      return kind !== "" && (extensions.has(kind) || isMost) ? all : [];
    });
    const others = [...kinds].flatMap(([kind, all]) =>
      read.length === 0 || kind === sep || extensions.has(kind) ? all : [],
    );
    const text = this.#textOf(data.length > 0 ? data : others);
    if (text === undefined) return undefined;
    return { code: data.length > 0 && !isLoad ? "DATA_LEFT_OUT" : "EXTRAS_LEFT_OUT", text };
  }

  #textOf(unsorted: readonly string[]): string | undefined {
    const [paths, all] = [this.#paths, unsorted.toSorted()];
    const [first] = all;
    if (first === undefined) return undefined;
    const more = all.length > namesShownMax ? ` and ${all.length - namesShownMax} more` : "";
    const [are, them] = all.length === 1 ? ["is", "it"] : ["are", "them"];
    const nameAt = Math.max(first.lastIndexOf("/"), first.lastIndexOf(sep)) + 1;
    const isAlone = all.length === 1 || paths.get(first) === true;
    const example = isAlone ? first : `${first.slice(0, nameAt + 1)}*${extname(first)}`;
    return `${all.slice(0, namesShownMax).join(", ")}${more} ${are} not read, because names that start with "." or "_" are ignored in folders and by wildcards; to read ${them}, name ${them} in an input, such as "${example}"`;
  }
}
