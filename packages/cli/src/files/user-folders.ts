/**
 * Locates the user's folders by the XDG Base Directory Specification. A variable that is empty or holds a
 * relative path is ignored, so that a secret never lands in the current directory.
 */
import { homedir, userInfo } from "node:os";
import { isAbsolute, join } from "node:path";

/** Returns the folder for settings and the token. */
export function userFolder(env: NodeJS.ProcessEnv = process.env): string {
  return join(baseFolder(env["XDG_CONFIG_HOME"], ".config"), "fanfold");
}

/** Returns the folder for the state of clusters and daemons on this machine. */
export function stateFolder(env: NodeJS.ProcessEnv = process.env): string {
  return join(baseFolder(env["XDG_STATE_HOME"], join(".local", "state")), "fanfold");
}

function baseFolder(given: string | undefined, fallback: string): string {
  return given !== undefined && isAbsolute(given) ? given : join(homeFolder(), fallback);
}

function homeFolder(): string {
  const home = homedir();
  return isAbsolute(home) ? home : userInfo().homedir;
}
