/**
 * The addresses at which a worker or client looks for the leader: those that it was given, and the members that
 * coordinators have announced. So one address is enough, also after the cluster has grown or moved.
 *
 * A given address counts for whatever cluster answers there. A learned one counts only for the cluster that announced it
 * and for those that continue the same history, because the address may have been reused since.
 */
import type { ClusterMembers } from "@fanfold/protocol";
import { hostNameOf, isLoopback } from "./access/host-header.js";

/** Caches the coordinators that a cluster has announced, keyed by the addresses that the user has given. */
export interface MemberMemory {
  read(given: readonly string[]): ClusterMembers | undefined;
  write(given: readonly string[], cluster: ClusterMembers): void;
}

export class AddressBook {
  readonly #given: readonly string[];
  readonly #memory: MemberMemory | undefined;
  #known: ClusterMembers | undefined;
  /** Members according to a coordinator that does not lead, and may be out of date. */
  #hinted: ClusterMembers | undefined;

  constructor(given: readonly string[], memory: MemberMemory | undefined) {
    this.#given = given;
    this.#memory = memory;
    this.#known = memory?.read(given);
  }

  /** All addresses to try, the given ones first. */
  get urls(): readonly string[] {
    const members = [...(this.#known?.members ?? []), ...(this.#hinted?.members ?? [])];
    return [
      ...new Set([...this.#given, ...members.map(({ url }) => url).filter((url) => this.#isUsable(url))]),
    ];
  }

  /** Returns whether this cluster was replaced by the known one, in a restore or a recovery. */
  isFormer({ clusterId }: ClusterMembers): boolean {
    return clusterId !== null && this.#known?.formerClusters.includes(clusterId) === true;
  }

  /** Returns whether the cluster that answers at this address is the one that is looked for. */
  trusts(url: string, cluster: ClusterMembers): boolean {
    if (this.#given.includes(url)) return true;
    const wanted = this.#hinted ?? this.#known;
    return wanted === undefined || wanted.clusterId === null || areRelated(wanted, cluster);
  }

  /**
   * Returns whether this cluster shares its history with the known one: one was restored or recovered from
   * the other, or both from the same cluster.
   */
  isRelated(cluster: ClusterMembers): boolean {
    return this.#known !== undefined && areRelated(this.#known, cluster);
  }

  /** Notes the members that a trusted coordinator has announced. */
  learn(cluster: ClusterMembers, isLeader: boolean): void {
    if (!isLeader) {
      if (cluster.clusterId !== null || this.#known === undefined) this.#hinted = cluster;
      return;
    }
    const before = this.#known;
    this.#known = cluster;
    this.#hinted = undefined;
    const isOfUse =
      before !== undefined || this.urls.length > this.#given.length || cluster.formerClusters.length > 0;
    if (isOfUse && JSON.stringify(before) !== JSON.stringify(cluster))
      this.#memory?.write(this.#given, cluster);
  }

  /**
   * Whether a learned address is safe to send the token to. It must not be a wildcard, another machine's
   * loopback, or less encrypted than the given addresses.
   */
  #isUsable(url: string): boolean {
    if (
      isWildcardUrl(url) ||
      (url.startsWith("ws:") && this.#given.some((each) => webSocketUrl(each).startsWith("wss:")))
    )
      return false;
    return !isLoopback(hostOfUrl(url)) || this.#given.some((each) => isLoopback(hostOfUrl(each)));
  }
}

function areRelated(a: ClusterMembers, b: ClusterMembers): boolean {
  const names = [a.clusterId, ...a.formerClusters];
  return [b.clusterId, ...b.formerClusters].some((name) => name !== null && names.includes(name));
}

/**
 * Normalizes an address: `http://h:1/` becomes `ws://h:1`. Without a scheme, `h:1` becomes `wss://h:1` unless it is on loopback,
 * because the first request holds the token.
 */
export function webSocketUrl(url: string): string {
  const withScheme = /^[a-z]+:\/\//i.test(url)
    ? url
    : `${isLoopback(hostOfUrl(url)) ? "ws" : "wss"}://${url}`;
  return withScheme.replace(/^http/i, "ws").replace(/\/+$/, "");
}

/** Returns the host of a URL: `::1` for `ws://[::1]:7101`. */
export function hostOfUrl(url: string): string {
  return hostNameOf(url.replace(/^\w+:\/\//, "").replace(/\/.*$/, ""));
}

/** Returns true for an address that a process can listen on, but that no other machine can dial. */
export function isWildcardUrl(url: string): boolean {
  return ["0.0.0.0", "::", ""].includes(hostOfUrl(url));
}

/**
 * The most clusters that are remembered. A process talks to few; the one that was stored first is forgotten
 * first.
 */
const clustersMax = 100;

/** Returns a memory that lasts as long as the process. */
export function processMemory(): MemberMemory {
  const clusters = new Map<string, ClusterMembers>();
  return {
    read: (given) => clusters.get(given.join()),
    write: (given, cluster) => {
      clusters.set(given.join(), cluster);
      const [oldest] = clusters.keys();
      if (clusters.size > clustersMax && oldest !== undefined) clusters.delete(oldest);
    },
  };
}
