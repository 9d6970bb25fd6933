/**
 * Where the user's own files are, by the XDG Base Directory Specification. A variable that is empty or holds a relative
 * path does not count: a secret must never land in the folder that somebody happens to be in.
 */
import { homedir, userInfo } from "node:os";
import { isAbsolute, join } from "node:path";

/** Settings and the token. */
export function userFolder(env: NodeJS.ProcessEnv = process.env): string {
  return join(baseFolder(env["XDG_CONFIG_HOME"], ".config"), "fanfold");
}

/** What runs on this machine. */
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
