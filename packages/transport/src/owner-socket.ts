/**
 * Decides which process owns a folder, among all that see it, whatever network and mount namespaces they are in.
 *
 * The owner listens on a Unix socket in the folder. Any process that sees the folder can connect to it, and
 * the kernel closes it when its process ends. A dead owner's file stays behind. Replacing it would be a race:
 * two processes could both find it dead, and the slower would remove the lock of the faster.
 *
 * So nothing is replaced. Each owner links its listening socket to the next higher number, and `link`
 * succeeds for only one process. The highest number is never removed, so a slow process notices that it has
 * been overtaken.
 *
 * Nothing here may call `stat` on a socket, as `rmSync` does: `require` stops following symbolic links after that
 * (nodejs/node#51142), in this whole process, which may be a user's.
 */
import { randomUUID } from "node:crypto";
import { chmodSync, existsSync, linkSync, readdirSync, renameSync, unlinkSync, writeFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";

/** Anyone who can enter the folder may test whether its owner is alive. */
const socketMode = 0o666;

export interface Ownership {
  /** Listens until it is closed or the process ends. */
  readonly server: Server;
  /** The name of its socket in the folder. */
  readonly name: string;
}

/**
 * Makes this process the owner of the folder. Returns undefined if another process is. `dir` must be short,
 * because a socket's path is limited to 107 bytes.
 *
 * @throws the system's error if the file system has no sockets or hard links.
 */
export async function ownFolder(dir: string): Promise<Ownership | undefined> {
  const own = join(dir, randomUUID());
  const server = createServer((socket) => socket.destroy());
  let name: string | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(own, resolve);
    });
    name = await takeNumber(dir, own);
  } finally {
    remove(own);
    if (name === undefined) server.close();
  }
  return name === undefined ? undefined : { server, name };
}

/**
 * Replaces the owner's socket with an empty file; call it before closing the server. The name must stay
 * because it is the highest number, but code that removes the folder must not meet a socket.
 */
export function leaveFolder(dir: string, name: string): void {
  const empty = join(dir, randomUUID());
  try {
    writeFileSync(empty, "");
    renameSync(empty, join(dir, name));
  } catch {
    // The folder is gone or read-only. A leftover socket also shows that the owner is dead.
  }
}

/**
 * Links this process's socket under the next free number, which makes it the owner, and returns that file
 * name; undefined if another process is the owner.
 */
async function takeNumber(dir: string, own: string): Promise<string | undefined> {
  for (;;) {
    const latest = numbersIn(dir).at(-1) ?? 0;
    if (latest > 0 && (await isAlive(join(dir, String(latest))))) return undefined;
    const name = String(latest + 1);
    try {
      chmodSync(own, socketMode);
      linkSync(own, join(dir, name));
    } catch (error) {
      // Another process took the number first. Check whether it is still alive.
      if (codeOf(error) === "EEXIST") continue;
      // A new owner has cleaned up the folder, and removed this process's socket.
      if (codeOf(error) === "ENOENT") return undefined;
      throw error;
    }
    const isOvertaken = numbersIn(dir).some((number) => number > latest + 1);
    if (isOvertaken || !existsSync(join(dir, name))) continue;
    sweep(dir, latest + 1);
    return name;
  }
}

/** Removes what owners before this one and unfinished starts have left. Lower numbers go first: see `takeNumber`. */
function sweep(dir: string, owner: number): void {
  for (const number of numbersIn(dir)) if (number < owner) remove(join(dir, String(number)));
  for (const name of readdirSync(dir)) if (!isNumber(name)) remove(join(dir, name));
}

function remove(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if (codeOf(error) !== "ENOENT") throw error;
  }
}

function numbersIn(dir: string): readonly number[] {
  return readdirSync(dir)
    .filter(isNumber)
    .map(Number)
    .sort((one, other) => one - other);
}

function isNumber(name: string): boolean {
  return /^\d{1,15}$/.test(name);
}

/** Whether a process listens on the socket. A frozen process still does. */
function isAlive(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", (error) => resolve(!deadCodes.has(codeOf(error))));
  });
}

/** The error codes for a socket without a process, and for one that was removed since it was listed. */
const deadCodes: ReadonlySet<string | undefined> = new Set(["ECONNREFUSED", "ENOENT"]);

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}
