import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** Returns the path of a program in `PATH` or in one of the other folders. */
export function programPath(name: string, others: readonly string[] = []): string | undefined {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), ...others];
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

export function isInstalled(name: string): boolean {
  return programPath(name) !== undefined;
}
