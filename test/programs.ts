import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { notTested } from "./oracles.js";

/** Returns the path of a program in `PATH` or in one of the other folders. */
export function programPath(name: string, others: readonly string[] = []): string | undefined {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), ...others];
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

export function isInstalled(name: string): boolean {
  return programPath(name) !== undefined;
}

/** For `runIf`. Reports that `what` is not tested if the program is missing. */
export function hasProgram(name: string, what: string): boolean {
  if (isInstalled(name)) return true;
  notTested(`${what}: ${name} is not installed`);
  return false;
}
