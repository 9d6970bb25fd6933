/** Converts paths on a disk, which have the system's separator, for a table, whose names always have `/`. */
import native from "node:path";

type PathRules = Pick<typeof native, "dirname" | "relative" | "sep">;

/** Returns the name of a file in the table in `root`. All systems accept `${root}/${name}` as the way back. */
export function nameInTable(root: string, path: string, rules: PathRules = native): string {
  return rules.relative(root, path).replaceAll(rules.sep, "/");
}

/** Returns the folder that contains a table; undefined if the table is a whole bucket. */
export function parentOfTable(root: string, rules: PathRules = native): string | undefined {
  const parent = rules.dirname(root);
  return /^[^/\\]{2,}:\/$/.test(parent) ? undefined : parent;
}
