/** The program of the thread that makes a daemon's calls on its own disk. */
import { parentPort, workerData } from "node:worker_threads";
import { isByteArray } from "@fanfold/job";
import { CallChannel, type CallMessage } from "../remote-calls.js";
import { DiskCalls } from "./disk-calls.js";

const channel = new CallChannel(
  (message) => parentPort!.postMessage(message, message.type === "returned" ? chunksIn(message.value) : []),
  new DiskCalls(workerData as string),
);
parentPort!.on("message", (message: CallMessage) => channel.take(message));

/** Returns the memory of the chunks in a result, to move it instead of copying it. Small chunks share Node's pool. */
function chunksIn(value: unknown): ArrayBuffer[] {
  const chunks: unknown[] = Array.isArray(value) ? value.map((reply) => reply?.data) : [value];
  const large = chunks.flatMap((chunk) =>
    isByteArray(chunk) && chunk.length > Buffer.poolSize ? [chunk.buffer as ArrayBuffer] : [],
  );
  return [...new Set(large)];
}
