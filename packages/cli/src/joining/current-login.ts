/** The cluster that this user is logged in to. The file `login` names the folder with its credentials. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AddressBook, webSocketUrl } from "@fanfold/transport";
import { memberMemoryIn } from "../connection/member-memory.js";
import type { ClusterOptions } from "../connection/target.js";
import { printWarning } from "../display/print-warning.js";
import { hasChosenToken } from "../files/token-file.js";
import { stateFolder, userFolder } from "../files/user-folders.js";
import { isLocalClusterUp } from "../local-cluster/local-cluster-place.js";
import { IdentityFolder } from "./identity-folder.js";
import { keepRenewed } from "./renewal.js";

export function loginFile(): string {
  return join(userFolder(), "login");
}

export function logInWith(folder: IdentityFolder): void {
  mkdirSync(userFolder(), { recursive: true, mode: 0o700 });
  writeFileSync(loginFile(), `${folder.dir}\n`);
}

/**
 * Logs the user in on a coordinator's machine. A failure is only a warning: a service account may have no
 * home folder, and the daemon does not need the login.
 */
export function logInOnCoordinator(folder: IdentityFolder): void {
  try {
    logInWith(folder);
  } catch (error) {
    printWarning({ code: "SETUP_PROBLEM", text: `this user was not logged in: ${(error as Error).message}` });
  }
}

export function currentLogin(): IdentityFolder | undefined {
  const folder = existsSync(loginFile())
    ? new IdentityFolder(readFileSync(loginFile(), "utf8").trim())
    : undefined;
  return folder?.has("identity.json") === true ? folder : undefined;
}

/** Returns the login, unless the options give other credentials or mean another cluster. */
export function loginFor(options: ClusterOptions): IdentityFolder | undefined {
  if (hasChosenToken(options.tokenFile) || (options.tlsCa ?? options.tlsCert) !== undefined) return undefined;
  const folder = currentLogin();
  if (folder === undefined) return undefined;
  if (options.coordinators === undefined) return isLocalClusterUp() ? undefined : folder;
  const known = knownCoordinators(folder).map(withoutScheme);
  return options.coordinators.some((url) => known.includes(withoutScheme(url))) ? folder : undefined;
}

/** Returns the connection options of the user's login, and keeps its certificate renewed. */
export async function loginOptions(options: ClusterOptions): Promise<ClusterOptions> {
  const folder = loginFor(options);
  if (folder === undefined) return {};
  // Ignore a failed renewal. The command itself reports it if the old certificate is refused.
  await keepRenewed(folder, { urls: () => knownCoordinators(folder), onFailure: () => undefined });
  return { ...folder.options, coordinators: options.coordinators ?? folder.identity?.coordinators ?? [] };
}

/** Returns the stored coordinators, and the other members that those have reported. */
export function knownCoordinators(
  folder: IdentityFolder,
  memoryDir: string = join(stateFolder(), "members"),
): readonly string[] {
  return new AddressBook(folder.identity?.coordinators ?? [], memberMemoryIn(memoryDir)).urls;
}

function withoutScheme(url: string): string {
  return webSocketUrl(url).replace(/^\w+:/, "");
}
