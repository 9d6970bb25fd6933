/** Locates the program that runs user code, and the folder in which it starts. */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** The executor's entry point. The build bundles it into one file, which starts in half the time. */
export const executorMain: string = fileURLToPath(import.meta.resolve("@fanfold/worker/executor"));

/** Returns a message if this code does not run from an installed package, which has the executor. */
export function installationProblem(): string | undefined {
  if (existsSync(executorMain)) return undefined;
  return `Fanfold cannot find its own file ${executorMain}. If Fanfold has been bundled into your program, mark it as external, as with esbuild's --external:fanfold, and install it where the program runs.`;
}

/**
 * Returns `wanted`, or else this process's working directory, or else the root. A worker may outlive the folder in which
 * it was started, and no process can start in a removed folder.
 */
export function existingFolder(wanted: string | undefined): string {
  if (wanted !== undefined && existsSync(wanted)) return wanted;
  try {
    return existsSync(process.cwd()) ? process.cwd() : "/";
  } catch {
    return "/";
  }
}
