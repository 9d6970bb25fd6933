/** Loopback ports for servers that cannot choose their own, or that are restarted on the same port. */
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { type EventEmitter, once } from "node:events";
import { createServer } from "node:net";

/** Below the ephemeral ports, which the system may give to any other socket while the server is not listening. */
const range = { first: 20_000, end: 32_000 } as const;
const host = "127.0.0.1";

/** Returns an unused TCP port. No other call gets it, in any process, until this process ends. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(range.first, range.end);
    // The UDP port of the same number is the lock, because the system releases it even after a kill.
    const lock = createSocket("udp4").unref().bind(port, host);
    if ((await listens(lock)) && (await isUnused(port))) return port;
    lock.close();
  }
}

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort));
}

async function isUnused(port: number): Promise<boolean> {
  const server = createServer().listen(port, host);
  if (!(await listens(server))) return false;
  await once(server.close(), "close");
  return true;
}

async function listens(socket: EventEmitter): Promise<boolean> {
  try {
    await once(socket, "listening");
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return false;
    throw error;
  }
}
