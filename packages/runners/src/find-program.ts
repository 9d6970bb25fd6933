/** Locates the installed commands of engines. */
import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";

/**
 * Looks for a program in `home/bin`, then in the `PATH`. Returns undefined if it is not found.
 */
export function findProgram(
  name: string,
  home: string | undefined,
  { PATH = "" }: NodeJS.ProcessEnv,
): string | undefined {
  const folders = home === undefined ? PATH.split(delimiter) : [join(home, "bin"), ...PATH.split(delimiter)];
  return folders.map((folder) => join(folder, name)).find(isProgram);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
