/** Applies the rules for inputs to a glob on a disk: where its search starts, and which names it leaves out. */
import { type Dirent, statSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { inputError, paced } from "@fanfold/stores";
import picomatch from "picomatch";
import { nothingMatches, possibleRoots, specialCharacters } from "./file-finder.js";
import { type GlobVisitor, globFiles } from "./glob-files.js";
import { globReach } from "./glob-reach.js";

export interface GlobTests {
  /** Whether a folder may hold a match. */
  reaches(path: string): boolean;
  matches(path: string): boolean;
}

/** Is told about a path that is left out because of its name, like `IgnoredNames.add`. */
export type Ignore = (root: string, below: string) => void;

/**
 * Returns the files that a glob matches, and the files in folders that it matches. Leading folders are taken
 * literally as far as they exist. Hidden entries are left out unless the pattern names one. Links are
 * followed, and a cycle of links yields no file twice.
 */
export async function matchesOf(
  pattern: string,
  visitorOf: (tests: GlobTests) => GlobVisitor,
  ignore: Ignore,
): Promise<string[]> {
  if (!specialCharacters.test(pattern)) throw nothingMatches(pattern);
  const root = globRoot(pattern);
  const rest = pattern.slice(root.length).replace(/\/+$/, "");
  if (rest === "") throw nothingMatches(pattern);
  const namesHidden = /(^|[/{,(])_/.test(rest);
  const isShown = (name: string): boolean => namesHidden || !/(^|\/)_/.test(name);
  // Add a second pattern for the contents of matching folders, because a link to a folder does not match by
  // itself.
  const patterns = [rest, `${rest}/**`];
  try {
    const reaches = globReach(rest, false);
    const matches = picomatch(patterns);
    const { folder, link } = visitorOf({
      reaches: (path) => isShown(relative(root, path)) && reaches(relative(root, path)),
      matches: (path) => matches(relative(root, path)),
    });
    // The search does not enter folders such as `.git`, so names with a dot are noted as it passes them.
    const [wouldReach, wouldMatch] = [globReach(rest, true), picomatch(patterns, { dot: true, posix: true })];
    const noteDotted = (path: string, entry: Dirent): void => {
      const name = relative(root, join(path, entry.name));
      if (entry.isFile() ? wouldMatch(name) && !matches(name) : wouldReach(name) && !reaches(name))
        ignore(root, entry.isDirectory() ? name + sep : name);
    };
    const visitor: GlobVisitor = {
      link,
      folder: (path, entries, linkPath) => {
        for (const entry of entries) if (entry.name.startsWith(".")) noteDotted(linkPath ?? path, entry);
        return folder(path, entries, linkPath);
      },
    };
    const shown: string[] = [];
    for await (const match of paced(await globFiles(root, patterns, visitor))) {
      if (isShown(match)) shown.push(join(root, match));
      else ignore(root, match);
    }
    return shown;
  } catch (error) {
    throw inputError(pattern, error);
  }
}

/**
 * Returns the folder in which a glob's search starts: the part before the first name that has a special
 * character and is not an existing folder. Without such a name, it is the path's parent.
 */
export function globRoot(pattern: string): string {
  const roots = possibleRoots(pattern);
  return roots.find((_, index) => index === roots.length - 1 || !isFolder(roots[index + 1]!))!;
}

function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}
