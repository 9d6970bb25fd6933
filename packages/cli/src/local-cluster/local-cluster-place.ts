/**
 * Locates the files of the cluster that `fanfold cluster up` starts, so that other commands find it without
 * options.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { stateFolder } from "../files/user-folders.js";

export const planFileName = "cluster.json";

export function localClusterDir(env: NodeJS.ProcessEnv = process.env): string {
  return join(stateFolder(env), "cluster");
}

/**
 * Returns the coordinators' addresses of the cluster that `fanfold cluster up` started in `dir`; `undefined`
 * if there is none.
 */
export function localCoordinators(dir: string = localClusterDir()): readonly string[] | undefined {
  const urls = plannedCoordinators(dir).flatMap(({ url }) => (typeof url === "string" ? [url] : []));
  return urls.length > 0 ? urls : undefined;
}

/** Returns whether a cluster was started in the default folder, and not stopped since. */
export function isLocalClusterUp(): boolean {
  return plannedCoordinators(localClusterDir()).some(({ pid }) => pid !== undefined);
}

function plannedCoordinators(dir: string): readonly { readonly url?: unknown; readonly pid?: unknown }[] {
  const file = join(dir, planFileName);
  if (!existsSync(file)) return [];
  try {
    const { coordinators } = JSON.parse(readFileSync(file, "utf8")) as {
      coordinators: { url?: unknown; pid?: unknown }[];
    };
    return coordinators.map(({ url, pid }) => ({ url, pid }));
  } catch {
    // Ignore a damaged file. `cluster status` reports it, and other commands may be meant for another
    // cluster.
    return [];
  }
}
