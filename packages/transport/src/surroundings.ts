/**
 * A node's environment: the clock, random numbers, the network and folder locks. Package `simulation` replaces them,
 * and so runs a whole cluster of unchanged coordinators, workers and clients in virtual time.
 */

import { randomBytes } from "node:crypto";
import type { TlsIdentity } from "./access/tls-identity.js";
import { type MemberMemory, processMemory } from "./address-book.js";
import { dial } from "./dial.js";
import { type FolderLock, lockFolder } from "./folder-lock.js";
import { listen } from "./listener.js";

/** Cancels a timer. It does nothing if the timer has fired. */
export type Cancel = () => void;

export interface Clock {
  /** Milliseconds since 1970, for display and for stored times. */
  nowMs(): number;
  /** Monotonic milliseconds, for measuring intervals. */
  elapsedMs(): number;
  /** Calls `call` once, after `delayMs`. With `inBackground`, the timer does not keep the process alive. */
  after(delayMs: number, call: () => void, inBackground?: boolean): Cancel;
  every(intervalMs: number, call: () => void, inBackground?: boolean): Cancel;
}

export interface Network {
  readonly dial: typeof dial;
  readonly listen: typeof listen;
}

export interface Surroundings {
  readonly clock: Clock;
  readonly network: Network;
  /** Remembers the coordinators of clusters between connections. Without it, each connection starts from the given addresses. */
  readonly members?: MemberMemory;
  randomBytes(count: number): Buffer;
  lockFolder(dir: string): Promise<FolderLock>;
}

const systemClock: Clock = {
  nowMs: () => Date.now(),
  elapsedMs: () => performance.now(),
  after: (delayMs, call, inBackground = false) => {
    const timer = setTimeout(call, delayMs);
    if (inBackground) timer.unref();
    return () => clearTimeout(timer);
  },
  every: (intervalMs, call, inBackground = false) => {
    const timer = setInterval(call, intervalMs);
    if (inBackground) timer.unref();
    return () => clearInterval(timer);
  },
};

/** The real clock, network and locks of this machine. */
export const systemSurroundings: Surroundings = {
  clock: systemClock,
  network: { dial, listen },
  members: processMemory(),
  randomBytes,
  lockFolder,
};

/** Enables TLS. Certificates and the key are PEM strings. Pass the result to `submitJob` as `surroundings`. */
export function securedBy(tls: TlsIdentity, surroundings: Surroundings = systemSurroundings): Surroundings {
  const { network } = surroundings;
  const secured: Network = {
    dial: (options, codec, handlers) => network.dial({ tls, ...options }, codec, handlers),
    listen: (options, routes) =>
      network.listen(tls.cert === undefined ? options : { tls, ...options }, routes),
  };
  return { ...surroundings, network: secured };
}

/** Resolves after `delayMs`. */
export function pause(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    clock.after(delayMs, resolve);
  });
}
