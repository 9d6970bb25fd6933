/**
 * Locks a data folder for one process. Two coordinators that append to one log would destroy each other's
 * acknowledged records.
 *
 * The lock is a pair of sockets, which the kernel closes with the process, however that ends. One has a path in the
 * folder (`owner-socket.ts`), and also keeps out processes of other containers that share the volume. The other is named
 * after the folder's device and inode in Linux's abstract namespace: it needs nothing of the file system, but only this
 * network namespace sees it. Systems other than Linux have no lock.
 */
import { closeSync, mkdirSync, openSync, statSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { leaveFolder, type Ownership, ownFolder } from "./owner-socket.js";

/** Held until it is released or the process ends. */
export interface FolderLock {
  /** Describes which processes the lock cannot exclude, for the log; undefined if it excludes all. */
  readonly gap?: string;
  release(): Promise<void>;
}

/** The subfolder of the data folder that holds the owner's socket. */
const lockDir = "lock";

/** Creates the folder if it is missing, and locks it. @throws `USAGE` if another process holds the lock. */
export async function lockFolder(dir: string): Promise<FolderLock> {
  const abstractName = abstractNameOf(dir);
  if (process.platform !== "linux") return { release: () => Promise.resolve() };
  const inNamespace = await listenAt(abstractName, dir);
  let inFolder: Ownership | undefined;
  try {
    inFolder = await ownThroughHandle(join(dir, lockDir));
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const gap = `${dir} cannot hold a socket (${code ?? message}): it cannot be locked against processes in other containers`;
    return { gap, release: () => closeServer(inNamespace) };
  }
  if (inFolder === undefined) {
    await closeServer(inNamespace);
    throw inUse(dir);
  }
  const { server, name } = inFolder;
  server.unref();
  const release = async (): Promise<void> => {
    leaveFolder(join(dir, lockDir), name);
    await Promise.all([server, inNamespace].map(closeServer));
  };
  return { release };
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

function abstractNameOf(dir: string): string {
  try {
    mkdirSync(dir, { recursive: true });
    const { dev, ino } = statSync(dir);
    return `\0fanfold-${dev}-${ino}`;
  } catch (cause) {
    const message = `${dir} cannot be used as a data folder: ${(cause as Error).message}.`;
    throw new FanfoldError("USAGE", message, { cause });
  }
}

async function listenAt(name: string, dir: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once("error", (cause) => reject(inUse(dir, cause)));
    server.listen(name, resolve);
  });
  return server.unref();
}

/**
 * Locks the folder through an open handle, which keeps the socket's path short however deep the folder is.
 */
async function ownThroughHandle(dir: string): Promise<Ownership | undefined> {
  mkdirSync(dir, { recursive: true });
  const handle = openSync(dir, "r");
  try {
    return await ownFolder(`/proc/self/fd/${handle}`);
  } finally {
    closeSync(handle);
  }
}

function inUse(dir: string, cause?: Error): FanfoldError {
  const message = `${dir} is in use by another process, on this machine or in another container with the same volume.`;
  return new FanfoldError("USAGE", message, cause === undefined ? {} : { cause });
}
