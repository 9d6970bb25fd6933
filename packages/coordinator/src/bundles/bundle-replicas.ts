/**
 * Stores bundles on a quorum of coordinators. The log names a bundle by its digest, so a leader must have it or get
 * it from another coordinator.
 */
import { FanfoldError } from "@fanfold/job";
import type { ReplicaMessage } from "@fanfold/protocol";
import { afterIdle, type Clock, isSealed } from "@fanfold/transport";
import type { BundleStore } from "./bundle-store.js";

/** How long to wait for answers of other coordinators while no data moves. */
const answerTimeoutMs = 10_000;
const resendMs = 500;
/** How long a bundle is kept for a submission that has not arrived. An upload of gigabytes may take long. */
const claimMs = 3_600_000;
/** The same for a bundle that a job has referred to since. Another client may be about to submit it too. */
const usedClaimMs = 10_000;

interface Peers {
  /** Returns the ids of the other members. */
  others(): readonly string[];
  send(to: string, message: ReplicaMessage): void;
  /** Sends a message to all peers whose link has room for it. */
  broadcast(message: ReplicaMessage): void;
  /** Returns a byte count that changes while a large message is being transferred from or to a peer. */
  transferredBytes(): number;
  /** Whether a link to a peer leaves this machine without TLS. */
  isExposed?(): boolean;
  readonly clock: Clock;
}

interface Wait {
  readonly digest: string;
  readonly stored: Set<string>;
  isEnough(stored: ReadonlySet<string>): boolean;
  settle(error?: Error): void;
}

export class BundleReplicas {
  readonly #store: BundleStore;
  readonly #peers: Peers;
  readonly #waits = new Set<Wait>();
  readonly #storing = new Map<string, Promise<void>>();
  /** Bundles that a quorum has stored since this process started. */
  readonly #stored = new Set<string>();
  /** The bundles that were recently stored or asked about, for a job that may not be in the log yet. */
  readonly #claims = new Map<string, { readonly atMs: number; isUsed: boolean }>();
  readonly #wanted = new Map<string, ((code: Uint8Array | undefined) => void)[]>();

  constructor(store: BundleStore, peers: Peers) {
    this.#store = store;
    this.#peers = peers;
  }

  /**
   * Returns whether a quorum has the bundle. If only this coordinator has it, it is first offered to the others. @throws
   * as `put`
   */
  async has(digest: string): Promise<boolean> {
    if (!this.isHere(digest)) return false;
    this.#claim(digest);
    if (!this.#stored.has(digest)) await this.#replicate({ type: "offerBundle", digest });
    return true;
  }

  isHere(digest: string): boolean {
    return this.#store.digests.has(digest);
  }

  #claim(digest: string): void {
    this.#claims.set(digest, { atMs: this.#peers.clock.elapsedMs(), isUsed: false });
  }

  /** Notes that the submission for which these bundles were stored has reached the log. */
  noteUsed(digests: Iterable<string>): void {
    for (const digest of digests) {
      const claim = this.#claims.get(digest);
      if (claim !== undefined) claim.isUsed = true;
    }
  }

  /** Deletes the other bundles, unless a submission may still need them. Returns whether none has to wait for that. */
  keepOnly(wanted: ReadonlySet<string>): boolean {
    const nowMs = this.#peers.clock.elapsedMs();
    for (const [digest, claim] of this.#claims) {
      claim.isUsed ||= wanted.has(digest);
      if (nowMs - claim.atMs > (claim.isUsed ? usedClaimMs : claimMs)) this.#claims.delete(digest);
    }
    for (const digest of this.#store.digests) {
      if (wanted.has(digest) || this.#claims.has(digest)) continue;
      this.#store.delete(digest);
      this.#stored.delete(digest);
    }
    return this.#claims.size === 0;
  }

  /** Returns a bundle without asking other coordinators. */
  local(digest: string): Uint8Array | undefined {
    return this.#store.get(digest);
  }

  /**
   * Resolves when a quorum has the bundle. @throws `NOT_LEADER` if a quorum does not answer in time; a retry can
   * help. `USAGE` for secrets that would cross a network unencrypted.
   */
  put(digest: string, code: Uint8Array): Promise<void> {
    if (isSealed(code) && this.#peers.isExposed?.())
      throw new FanfoldError(
        "USAGE",
        "Secrets need TLS, and the coordinators connect to each other without it.",
      );
    this.#store.put(digest, code);
    this.#claim(digest);
    return this.#stored.has(digest)
      ? Promise.resolve()
      : this.#replicate({ type: "storeBundle", digest, code });
  }

  /** Forgets which bundles a quorum has. */
  membersChanged(): void {
    this.#stored.clear();
  }

  /** Resolves when these peers have all of the bundles that any coordinator has. @throws the same errors as `put` */
  async spread(digests: Iterable<string>, peers: readonly string[]): Promise<void> {
    for (const digest of digests) {
      if ((await this.get(digest)) === undefined || peers.length === 0) continue;
      const offer = (stored: ReadonlySet<string>): void => {
        for (const to of peers) if (!stored.has(to)) this.#peers.send(to, { type: "offerBundle", digest });
      };
      await this.#until(digest, offer, (stored) => peers.every((id) => stored.has(id)));
    }
  }

  #replicate(message: Extract<ReplicaMessage, { type: "storeBundle" | "offerBundle" }>): Promise<void> {
    const { digest } = message;
    const isQuorum = (stored: ReadonlySet<string>): boolean => {
      const others = this.#peers.others();
      return others.filter((id) => stored.has(id)).length >= Math.floor((others.length + 1) / 2);
    };
    const send = (): void => this.#peers.broadcast(message);
    if (isQuorum(new Set())) {
      // Send it anyway, because a coordinator may be joining.
      send();
      return Promise.resolve();
    }
    const storing =
      this.#storing.get(digest) ??
      this.#until(digest, send, isQuorum)
        .then(() => void this.#stored.add(digest))
        .finally(() => this.#storing.delete(digest));
    this.#storing.set(digest, storing);
    return storing;
  }

  /** Repeats `send` until enough peers have confirmed that they have the bundle. */
  #until(
    digest: string,
    send: (stored: ReadonlySet<string>) => void,
    isEnough: Wait["isEnough"],
  ): Promise<void> {
    const { clock, transferredBytes } = this.#peers;
    return new Promise((resolve, reject) => {
      const settle = (error?: Error): void => {
        cancelTimeout();
        stopResending();
        this.#waits.delete(wait);
        if (error === undefined) resolve();
        else reject(error);
      };
      const wait: Wait = { digest, stored: new Set(), isEnough, settle };
      // A peer that was away may have connected again.
      const stopResending = clock.every(resendMs, () => send(wait.stored));
      const cancelTimeout = afterIdle(clock, answerTimeoutMs, transferredBytes, () => {
        settle(
          new FanfoldError("NOT_LEADER", "The job's code could not be stored on a quorum of coordinators."),
        );
      });
      this.#waits.add(wait);
      send(wait.stored);
    });
  }

  /** Returns the bundle from this coordinator or any peer that has it; `undefined` if none has. */
  get(digest: string): Promise<Uint8Array | undefined> {
    const stored = this.#store.get(digest);
    if (stored !== undefined || this.#peers.others().length === 0) return Promise.resolve(stored);
    return new Promise((resolve) => {
      const { clock, transferredBytes } = this.#peers;
      const giveUp = (): void => this.#arrived(digest, undefined);
      const cancelTimeout = afterIdle(clock, answerTimeoutMs, transferredBytes, giveUp);
      const waiting = this.#wanted.get(digest) ?? [];
      waiting.push((code) => {
        cancelTimeout();
        resolve(code);
      });
      this.#wanted.set(digest, waiting);
      this.#peers.broadcast({ type: "wantBundle", digest });
    });
  }

  receive(from: string, message: Extract<ReplicaMessage, { digest: string }>): void {
    const { digest } = message;
    switch (message.type) {
      case "storeBundle":
        this.#store.put(digest, message.code);
        this.#claim(digest);
        this.#arrived(digest, message.code);
        this.#peers.send(from, { type: "bundleStored", digest });
        return;
      case "bundleStored":
        for (const wait of this.#waits)
          if (wait.digest === digest && wait.isEnough(wait.stored.add(from))) wait.settle();
        return;
      case "offerBundle":
        if (this.isHere(digest)) this.#claim(digest);
        this.#peers.send(from, { type: this.isHere(digest) ? "bundleStored" : "wantBundle", digest });
        return;
      case "wantBundle": {
        const code = this.#store.get(digest);
        if (code !== undefined) this.#peers.send(from, { type: "storeBundle", digest, code });
        return;
      }
    }
  }

  #arrived(digest: string, code: Uint8Array | undefined): void {
    const waiting = this.#wanted.get(digest) ?? [];
    this.#wanted.delete(digest);
    for (const resolve of waiting) resolve(code);
  }
}
