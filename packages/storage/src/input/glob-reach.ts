/** Tells where a glob may find files that do not exist yet. */
import picomatch from "picomatch";

/** Returns a test for whether a folder may hold a match. Folders are relative to the glob's root, without a final slash. */
export function globReach(pattern: string, dot: boolean): (folder: string) => boolean {
  const beginnings = alternativesOf(`${pattern}/**`).flatMap((each) =>
    each.split("/").map((_, index, parts) => parts.slice(0, index + 1).join("/")),
  );
  const matches = picomatch(beginnings.filter(Boolean), { dot });
  return (folder) => folder === "" || matches(folder);
}

/** Expands braces until none holds a slash. */
function alternativesOf(pattern: string): string[] {
  const braces = /^(.*)\{([^{}]*,[^{}]*)\}(.*)$/s.exec(pattern);
  if (braces === null || !/\{[^}]*\/|\/[^{]*\}/.test(pattern)) return [pattern];
  const [, before, list = "", after] = braces;
  return list.split(",").flatMap((each) => alternativesOf(`${before}${each}${after}`));
}
