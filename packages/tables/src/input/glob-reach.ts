/** Determines in which folders a glob could match files, including files that do not exist yet. */
import picomatch from "picomatch";

/** Returns a test for whether a folder may hold a match. Folders are relative to the glob's root, without a final slash. */
export function globReach(pattern: string, dot: boolean): (folder: string) => boolean {
  const beginnings = alternativesOf(`${pattern}/**`).flatMap((each) =>
    each.split("/").map((_, index, parts) => parts.slice(0, index + 1).join("/")),
  );
  const matches = picomatch([...new Set(beginnings)].filter(Boolean), { dot });
  return (folder) => folder === "" || matches(folder);
}

/**
 * Expands the braces that contain a slash. Other braces are kept, because expanding all of them could give
 * very many patterns.
 */
function alternativesOf(pattern: string): string[] {
  // The positions of the brace and the commas of each open group.
  const groups: number[][] = [];
  for (const { 0: mark, index } of pattern.matchAll(/\\.|[{,}]/gs)) {
    if (mark === "{") groups.push([index]);
    if (mark === ",") groups.at(-1)?.push(index);
    const starts = mark === "}" ? groups.pop() : undefined;
    if (starts === undefined || starts.length < 2 || !pattern.slice(starts[0], index).includes("/")) continue;
    const [before, after] = [pattern.slice(0, starts[0]), pattern.slice(index + 1)];
    return starts.flatMap((start, at) =>
      alternativesOf(before + pattern.slice(start + 1, starts[at + 1] ?? index) + after),
    );
  }
  return [pattern];
}
