import { dirname, join } from "node:path";
import { Worker } from "node:worker_threads";
import type { Disk } from "../disk/disk-calls.js";
import { executorMain } from "../executor-program.js";
import { CallChannel, type CallMessage, remoteOf } from "../remote-calls.js";

/**
 * Starts the thread for the calls on a data folder. It runs until the process exits. A crash of the thread is a bug,
 * and ends the process.
 */
export function startDiskThread(dataDir: string): Disk {
  const thread = new Worker(join(dirname(executorMain), "disk.cjs"), { workerData: dataDir });
  const channel = new CallChannel((message) => thread.postMessage(message));
  thread.on("message", (message: CallMessage) => channel.take(message));
  return remoteOf((name, args) => channel.call(name, args));
}
