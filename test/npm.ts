import { spawnSync } from "node:child_process";
import { installEnvironment } from "./isolation/environment.js";

/** Runs a command as typed in `cwd`, without the variables that the tests' own package manager has set. Returns what it prints. */
export function type(command: string, cwd: string, variables: NodeJS.ProcessEnv = process.env): string {
  const own = Object.entries(variables).filter(
    ([name]) => !/^(npm_|pnpm_|NODE_OPTIONS|NODE_PATH)/i.test(name),
  );
  const env = {
    ...Object.fromEntries(own),
    npm_config_audit: "false",
    npm_config_fund: "false",
    npm_config_update_notifier: "false",
    npm_config_prefer_offline: "true",
  };
  const { status, stdout, stderr } = spawnSync(command, { cwd, shell: true, encoding: "utf8", env });
  if (status !== 0) throw new Error(`${command} ended with ${status}:\n${stdout}\n${stderr}`);
  return stdout;
}

/** Like `type`, for a command that may fetch packages. It runs outside the isolation of the tests. */
export function install(command: string, cwd: string): string {
  return type(command, cwd, installEnvironment);
}
