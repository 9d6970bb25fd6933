/** The program of a storage process; see `daemon/storage-pool.ts`. */
import { currentLockWaits } from "@fanfold/tables";
import { systemSurroundings } from "@fanfold/transport";
import { CallChannel, type CallMessage } from "../remote-calls.js";
import { startSideThread, watchStorageCalls } from "../watched-files.js";
import { type LockWaits, StorageCalls } from "./storage-calls.js";

const pulseMs = 500;

/** The first pulse says that the process is ready. */
export type StorageMessage = CallMessage | { readonly type: "pulse"; readonly lockWaits: LockWaits };

/** Answers the calls of the parent process, for as long as that lives. */
export function serveStorage(): void {
  // Node caches the answer, and would otherwise throw if the worker's folder is removed later.
  process.cwd();
  startSideThread({ calls: watchStorageCalls() });
  // An orderly exit would wait for the threads that hang on a share.
  const end = (): void => void process.kill(process.pid, "SIGKILL");
  const send = (message: StorageMessage): void =>
    void process.send!(message, (error: Error | null) => error && end());
  const channel = new CallChannel(send, new StorageCalls());
  process.on("message", (message) => channel.take(message as CallMessage)).on("disconnect", end);
  // A service manager may signal all processes of the worker, which still needs this one while it drains.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);
  const pulse = (): void => send({ type: "pulse", lockWaits: currentLockWaits() });
  systemSurroundings.clock.every(pulseMs, pulse);
  pulse();
}
