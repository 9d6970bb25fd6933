import { fork } from "node:child_process";
import { existingFolder } from "../executor-program.js";
import { guard } from "../pool/executor-process.js";
import { inOwnGroup, killGroup } from "../process-group.js";
import type { StorageMessage } from "../storage/serve-storage.js";
import type { StartStorage } from "./storage-pool.js";

/** Starts storage processes from a program that calls `serveStorage`. They have the daemon's environment, and so its credentials. */
export function storageStarter(program: string, args: readonly string[]): StartStorage {
  return ({ onMessage, onExit }) => {
    const child = fork(program, args, {
      ...inOwnGroup,
      cwd: existingFolder(undefined),
      execArgv: process.execArgv.filter((flag) => !flag.startsWith("--inspect")),
      serialization: "advanced",
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    const { pid } = child;
    if (pid !== undefined) guard.add(pid);
    child.on("message", (message) => onMessage(message as StorageMessage));
    child.on("error", (error) => onExit(`could not be started: ${error.message}`));
    child.once("exit", (code, signal) => {
      if (pid !== undefined) guard.remove(pid);
      onExit(signal === null ? `exited with code ${code}` : `was killed by ${signal}`);
    });
    // If a message cannot be sent, the process has ended, which `onExit` reports.
    return { send: (message) => void child.send(message, () => undefined), kill: () => killGroup(child) };
  };
}
