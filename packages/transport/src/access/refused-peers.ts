/** Decides which refused peers are logged: each one once, until it has been accepted. */

import { mismatchText } from "./protocol-header.js";

/** The header with the caller's name. It proves nothing, and is only for the log of the listener. */
export const diallerHeader = "x-fanfold-dialler";

/** A peer that was refused. */
export interface RefusedPeer {
  /** The name that the peer gives, if it is a valid name. */
  readonly name: string | undefined;
  readonly address: string;
  readonly path: string;
  /** The HTTP status of the refusal. */
  readonly status: number;
  /** The protocol version of a peer that speaks another one. */
  readonly speaks?: string;
  /** Why a caller that is no browser got status 403. */
  readonly cause?: "host" | "role";
}

/** How many refused peers are remembered. The oldest is forgotten first, and would be logged again. */
const strangersMax = 1_000;
/** Longer paths and names are cut, because the peer chooses them. */
const shownCharsMax = 100;

export class RefusedPeers {
  readonly #known = new Set<string>();

  /**
   * Records a refused peer, and returns whether to log it: true for its first refusal, and for the first one
   * after it was accepted.
   */
  refused(stranger: RefusedPeer): boolean {
    const key = keyOf(stranger);
    if (this.#known.has(key)) return false;
    this.#known.add(key);
    const [oldest] = this.#known;
    if (this.#known.size > strangersMax && oldest !== undefined) this.#known.delete(oldest);
    return true;
  }

  admitted(peer: Pick<RefusedPeer, "name" | "address" | "path">): void {
    this.#known.delete(keyOf(peer));
  }
}

/** Returns a log line. */
export function refusedPeerText({ name, address, path, status, speaks, cause }: RefusedPeer): string {
  const who = name === undefined ? address : `${name} at ${address}`;
  if (speaks !== undefined) return `refused ${who}, who asked for ${path}: ${mismatchText(speaks)}`;
  if (cause === "host")
    return `refused ${who}, who asked for ${path} with an unknown host name: add it with --host-name`;
  if (cause === "role") return `refused ${who}, whose role may not use ${path}`;
  return status === 403
    ? `refused a browser page at ${who} that asked for ${path}`
    : `refused ${who}, who asked for ${path} with a missing or invalid token`;
}

/** Returns what is known of a caller before it has shown a token. */
export function callerOf(
  name: unknown,
  address: string | undefined,
  path: string,
): Pick<RefusedPeer, "name" | "address" | "path"> {
  const isName = typeof name === "string" && /^[\w.-]{1,100}$/.test(name);
  return {
    name: isName ? name : undefined,
    address: address ?? "an unknown address",
    path: path.slice(0, shownCharsMax),
  };
}

function keyOf({ name, address, path }: Pick<RefusedPeer, "name" | "address" | "path">): string {
  return `${address} ${name ?? ""} ${path}`;
}
