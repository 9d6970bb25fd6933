import { dirname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { openCalls } from "@fanfold/stores";
import { systemSurroundings } from "@fanfold/transport";
import type { Disk } from "../disk/disk-calls.js";
import { executorMain } from "../executor-program.js";
import { hangCheckMs } from "../hang-reports.js";
import { CallChannel, type CallMessage, remoteOf } from "../remote-calls.js";

/**
 * Starts the thread for the calls on a data folder. It runs until the process exits. A crash of the thread is a bug,
 * and ends the process.
 */
export function startDiskThread(dataDir: string): Disk {
  // The modules that the daemon preloads, such as a tracer, must not start a second time.
  const { NODE_OPTIONS: _, ...env } = process.env;
  const thread = new Worker(join(dirname(executorMain), "disk.cjs"), {
    workerData: dataDir,
    env,
    execArgv: [],
  });
  const channel = new CallChannel((message) => thread.postMessage(message));
  // A call may wait long behind others, so only the time without any answer counts. The thread goes on during a long removal.
  let endSilence: (() => void) | undefined;
  thread.on("message", (message: CallMessage) => {
    endSilence?.();
    endSilence = undefined;
    channel.take(message);
  });
  const disk: Disk = remoteOf((name, args) => channel.call(name, args));
  const ping = (): void => {
    if (endSilence !== undefined) return;
    endSilence = openCalls.begin(`a call in ${dataDir}`);
    disk.isFile(dataDir).catch(() => undefined);
  };
  systemSurroundings.clock.every(hangCheckMs, ping, true);
  return disk;
}
