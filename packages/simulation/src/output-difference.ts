/** Describes the first difference between two outputs. */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { manifestName } from "@fanfold/stores";

/** The maximum length of a line in the description. */
const shownCharsMax = 120;

/** Compares two output folders byte by byte. Returns undefined if they are equal. */
export function outputDifference(expected: string, found: string): string | undefined {
  const ours = filesIn(expected);
  const theirs = filesIn(found);
  for (const name of new Set([...ours.keys(), ...theirs.keys()])) {
    const mine = ours.get(name);
    const other = theirs.get(name);
    if (mine === undefined) return `${name} should not be there`;
    if (other === undefined) return `${name} is missing`;
    if (!mine.equals(other)) return `${name}: ${lineDifference(mine.toString(), other.toString())}`;
  }
  return undefined;
}

function filesIn(dir: string): Map<string, Buffer> {
  const names = readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== manifestName)
    .map((entry) => relative(dir, join(entry.parentPath, entry.name)));
  return new Map(names.sort().map((name) => [name, readFileSync(join(dir, name))]));
}

function lineDifference(expected: string, found: string): string {
  const mine = expected.split("\n");
  const others = found.split("\n");
  const sameLines = [...mine].sort().join("\n") === [...others].sort().join("\n");
  const at = mine.findIndex((line, index) => line !== others[index]);
  const index = at < 0 ? mine.length : at;
  const shown = (line: string | undefined): string =>
    line === undefined ? "nothing" : JSON.stringify(line.slice(0, shownCharsMax));
  const how = sameLines
    ? "the same lines in another order"
    : `${mine.length - 1} lines expected, ${others.length - 1} found`;
  return `${how}; line ${index + 1} should be ${shown(mine[index])}, but is ${shown(others[index])}`;
}
