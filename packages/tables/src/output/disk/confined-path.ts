/**
 * Checks that a path stays inside a folder when links are followed. Names in messages contain no separators,
 * so the text of a path cannot escape. But job code runs as the worker's user and can put a link in place of
 * a folder, which would make the daemon read, replace or remove unrelated files.
 *
 * The check sees only the current state. It does not stop code that replaces a folder between the check and
 * the use, and no check can stop code that runs as the same user (docs/security.md).
 */
import { lstatSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, sep } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf } from "@fanfold/stores";

/**
 * Returns `path` if it resolves to a place inside `root`. Parts that do not exist yet cannot lead elsewhere.
 *
 * @throws `PATH_ESCAPES`
 */
export function confined(root: string, path: string): string {
  if (isConfined(root, path)) return path;
  const message = `${path} points outside ${root}, so it is neither read nor written`;
  throw new FanfoldError("PATH_ESCAPES", message, { details: { path } });
}

export function isConfined(root: string, path: string): boolean {
  if (path.includes("\0")) return false;
  const from = real(root);
  const to = from === undefined ? undefined : real(path);
  if (from === undefined || to === undefined) return false;
  const way = relative(from, to);
  return way !== ".." && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}

/**
 * Resolves the links in the existing part of a path, and appends the rest. Returns undefined for a broken
 * link.
 */
function real(path: string): string | undefined {
  try {
    // The native variant makes one call to the system library, whereas plain `realpathSync` examines each
    // folder of the path.
    return realpathSync.native(path);
  } catch (error) {
    // A broken link has no safe resolution, because writing to it would create the file at the link's target.
    if (osCodeOf(error) !== "ENOENT" || isLink(path)) return undefined;
    const parent = real(dirname(path));
    return parent === undefined ? undefined : join(parent, basename(path));
  }
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
