/**
 * Stores bundles on a quorum of coordinators. The log names a bundle by its digest, so a leader must have it or get
 * it from another coordinator.
 *
 * A bundle is sent once. After that only its digest is offered, and a peer that lacks the bundle asks for it.
 */
import { FanfoldError } from "@fanfold/job";
import type { ReplicaMessage } from "@fanfold/protocol";
import { afterIdle, type Cancel, type Clock, isSealed } from "@fanfold/transport";
import type { NodeLog } from "../ports.js";
import { type BundleStore, checkDigest } from "./bundle-store.js";

/** How long to wait for answers of other coordinators while no data moves and none of them is writing. */
const answerTimeoutMs = 10_000;
/** The first pause between offers. It doubles, but stays short enough for an answer within the timeout. */
const offerMs = 500;
const offerMsMax = 4_000;
/** How long offers of a bundle are ignored after a failed write, so that the sender times out instead of sending it for ever. */
const failureMs: number = 3 * answerTimeoutMs;
/** How many received bytes may wait for a slow disk. Further bundles are dropped, and asked for later. */
const backlogBytesMax: number = 128 * 1024 * 1024;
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
  readonly log: Pick<NodeLog, "error">;
}

/** How long a read from this coordinator's disk may take before the peers are asked. */
const ownReadMs = 5_000;

interface Wait {
  readonly digest: string;
  readonly stored: Set<string>;
  /** How often the disk of a peer, or this one, was still busy. */
  delays: number;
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
  /** The bundles from peers that are being checked or written, with the peers that wait for that. */
  readonly #receiving = new Map<string, Set<string>>();
  readonly #failed = new Set<string>();
  #backlogBytes = 0;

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
    for (const digest of new Set([...this.#store.digests, ...this.#stored])) {
      if (wanted.has(digest) || this.#claims.has(digest)) continue;
      if (this.isHere(digest)) this.#store.delete(digest);
      this.#stored.delete(digest);
    }
    return this.#claims.size === 0;
  }

  /** Returns a bundle without asking other coordinators. */
  local(digest: string): Promise<Uint8Array | undefined> {
    return this.#store.get(digest);
  }

  /**
   * Resolves when a quorum has the bundle. @throws `NOT_LEADER` if a quorum does not answer in time; a retry can
   * help. `USAGE` for secrets that would cross a network unencrypted. Also the errors of `checkDigest` and `BundleStore.put`.
   */
  async put(digest: string, code: Uint8Array): Promise<void> {
    if (isSealed(code) && this.#peers.isExposed?.())
      throw new FanfoldError(
        "USAGE",
        "Secrets need TLS, and the coordinators connect to each other without it.",
      );
    await checkDigest(digest, code);
    this.#claim(digest);
    const own = this.#store.put(digest, code).then(() => this.#noteStored(digest));
    // Any majority will do, so this coordinator's own disk may be full or hang.
    let ownError: unknown;
    own.catch((error: Error) => {
      ownError = error;
      this.#peers.log.error({ code: FanfoldError.from(error).code }, error.message);
    });
    const all = this.#stored.has(digest) || this.#replicate({ type: "storeBundle", digest, code });
    await Promise.all([all, this.#peers.others().length < 2 && own]).catch((error: unknown) =>
      Promise.reject(ownError ?? error),
    );
    // On a slow disk, the first claim may have run out.
    this.#claim(digest);
  }

  close(): Promise<void> {
    return this.#store.close();
  }

  /** Forgets which bundles a quorum has. */
  membersChanged(): void {
    this.#stored.clear();
  }

  /** Resolves when these peers have all of the bundles that any coordinator has. @throws the same errors as `put` */
  async spread(digests: Iterable<string>, peers: readonly string[]): Promise<void> {
    for (const digest of digests) {
      if ((await this.get(digest)) === undefined || peers.length === 0) continue;
      for (const to of peers) this.#peers.send(to, { type: "offerBundle", digest });
      await this.#until(
        digest,
        () => peers,
        (stored) => peers.every((id) => stored.has(id)),
      );
    }
  }

  #replicate(message: Extract<ReplicaMessage, { type: "storeBundle" | "offerBundle" }>): Promise<void> {
    const { digest } = message;
    const isQuorum = (stored: ReadonlySet<string>): boolean => {
      const others = this.#peers.others();
      return (
        2 * (others.filter((id) => stored.has(id)).length + Number(this.isHere(digest))) > others.length + 1
      );
    };
    // It is sent even if this coordinator is a quorum, because another one may be joining.
    if (!this.#storing.has(digest)) this.#peers.broadcast(message);
    if (this.#peers.others().length === 0) return Promise.resolve();
    const storing =
      this.#storing.get(digest) ??
      this.#until(digest, () => this.#peers.others(), isQuorum)
        .then(() => void this.#stored.add(digest))
        .finally(() => this.#storing.delete(digest));
    this.#storing.set(digest, storing);
    return storing;
  }

  /** Offers the bundle at growing intervals, until enough peers have confirmed that they have it. */
  #until(digest: string, peers: () => readonly string[], isEnough: Wait["isEnough"]): Promise<void> {
    const { clock, transferredBytes } = this.#peers;
    return new Promise((resolve, reject) => {
      const settle = (error?: Error): void => {
        cancelTimeout();
        stopOffering();
        this.#waits.delete(wait);
        if (error === undefined) resolve();
        else reject(error);
      };
      const wait: Wait = { digest, stored: new Set(), delays: 0, isEnough, settle };
      // A peer that was away may have connected again.
      const offerAfter = (delayMs: number): Cancel =>
        clock.after(delayMs, () => {
          stopOffering = offerAfter(Math.min(2 * delayMs, offerMsMax));
          if (!this.isHere(digest) && wait.stored.size > 0 && this.#store.isWriting(digest)) wait.delays += 1;
          for (const to of peers())
            if (!wait.stored.has(to)) this.#peers.send(to, { type: "offerBundle", digest });
        });
      let stopOffering = offerAfter(offerMs);
      const progress = (): number => transferredBytes() + wait.delays;
      const cancelTimeout = afterIdle(clock, answerTimeoutMs, progress, () => {
        settle(
          new FanfoldError("NOT_LEADER", "The job's code could not be stored on a quorum of coordinators."),
        );
      });
      this.#waits.add(wait);
    });
  }

  /** Gets a bundle that is missing here, and returns whether it is stored now. It takes as long as the disk does. */
  async fetch(digest: string): Promise<boolean> {
    const code = await this.get(digest);
    // This joins the write that the bundle's arrival has begun, which reports a failure.
    if (code !== undefined) await this.#store.put(digest, code).catch(() => undefined);
    return this.isHere(digest);
  }

  /** Returns the bundle from this coordinator or any peer that has it; `undefined` if none has. */
  async get(digest: string): Promise<Uint8Array | undefined> {
    const own = this.#store.get(digest);
    if (this.#peers.others().length === 0) return own;
    const { promise: overdue, resolve } = Promise.withResolvers<undefined>();
    const cancel = this.#peers.clock.after(ownReadMs, () => resolve(undefined));
    return (await Promise.race([own, overdue]).finally(cancel)) ?? (await this.#fromPeers(digest)) ?? own;
  }

  #fromPeers(digest: string): Promise<Uint8Array | undefined> {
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
        if (this.#receiving.has(digest)) this.#receiving.get(digest)?.add(from);
        else if (this.#backlogBytes < backlogBytesMax || this.#wanted.has(digest))
          void this.#keep(from, digest, message.code);
        return;
      case "bundleDelayed":
        for (const wait of this.#waits) if (wait.digest === digest) wait.delays += 1;
        return;
      case "bundleStored":
        this.#noteStored(digest, from);
        return;
      case "offerBundle":
        this.#answerOffer(from, digest);
        return;
      case "wantBundle":
        void this.#store.get(digest).then((code) => {
          if (code !== undefined) this.#peers.send(from, { type: "storeBundle", digest, code });
        });
        return;
    }
  }

  /** @param peer undefined for this coordinator */
  #noteStored(digest: string, peer?: string): void {
    for (const wait of this.#waits) {
      if (wait.digest !== digest) continue;
      if (peer !== undefined) wait.stored.add(peer);
      if (wait.isEnough(wait.stored)) wait.settle();
    }
  }

  #answerOffer(from: string, digest: string): void {
    if (this.isHere(digest)) {
      this.#claim(digest);
      this.#peers.send(from, { type: "bundleStored", digest });
    } else if (this.#receiving.has(digest) || this.#backlogBytes >= backlogBytesMax)
      this.#peers.send(from, { type: "bundleDelayed", digest });
    else if (!this.#failed.has(digest)) this.#peers.send(from, { type: "wantBundle", digest });
  }

  async #keep(from: string, digest: string, code: Uint8Array): Promise<void> {
    const senders = new Set([from]);
    this.#receiving.set(digest, senders);
    this.#backlogBytes += code.length;
    this.#claim(digest);
    try {
      await checkDigest(digest, code);
      this.#arrived(digest, code);
      // Someone may begin to wait during the write, and the answer to that request is dropped as a duplicate.
      await this.#store.put(digest, code).finally(() => this.#arrived(digest, code));
      for (const to of senders) this.#peers.send(to, { type: "bundleStored", digest });
    } catch (thrown) {
      const error = FanfoldError.from(thrown);
      this.#peers.log.error({ peer: from, code: error.code }, error.message);
      this.#failed.add(digest);
      this.#peers.clock.after(failureMs, () => this.#failed.delete(digest), true);
    } finally {
      this.#receiving.delete(digest);
      this.#backlogBytes -= code.length;
    }
  }

  #arrived(digest: string, code: Uint8Array | undefined): void {
    const waiting = this.#wanted.get(digest) ?? [];
    this.#wanted.delete(digest);
    for (const resolve of waiting) resolve(code);
  }
}
