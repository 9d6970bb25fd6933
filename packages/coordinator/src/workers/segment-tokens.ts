/** Creates the tokens with which workers and their tasks fetch map outputs from each other. */
import type { WorkerOrder } from "@fanfold/protocol";
import type { Authenticator, Clock } from "@fanfold/transport";

/** How many jobs keep their token for the next assignment. A forgotten job gets a new one. */
const jobTokensMax = 1_000;
/** How long a token is valid, and how often it is renewed in this time. */
const ttlMs: number = 24 * 3_600_000;
const renewals = 8;

export class SegmentTokens {
  readonly #authenticator: Authenticator | undefined;
  readonly #clock: Clock;
  readonly #ofJobs = new Map<string, { readonly token: string; readonly madeMs: number }>();

  /** Without a signer there are no tokens, and workers use their own. */
  constructor(authenticator: Authenticator | undefined, clock: Clock) {
    this.#authenticator = authenticator;
    this.#clock = clock;
  }

  get #signer(): Authenticator["signer"] {
    return this.#authenticator?.signer;
  }

  /** Discards the cached tokens. Call it when the cluster's secret has changed. */
  forget(): void {
    this.#ofJobs.clear();
  }

  /**
   * Whether a token is recent enough to reuse. It is not if the clock was set back, because others refuse a
   * token from the future.
   */
  isFresh(madeMs: number): boolean {
    const ageMs = this.#clock.nowMs() - madeMs;
    return ageMs >= 0 && ageMs < ttlMs / renewals;
  }

  credentialsOf(
    workerId: string,
    grant: string | undefined,
  ): Extract<WorkerOrder, { type: "credentials" }> | undefined {
    if (this.#signer === undefined) return undefined;
    const segmentsToken = this.#signer.create({
      role: "segments",
      ttlMs,
      name: workerId,
      grant,
      nowMs: this.#clock.nowMs(),
    });
    const revoked = this.#authenticator?.revoked ?? [];
    const tokenKey = this.#signer.publicKey;
    return {
      type: "credentials",
      tokenKey,
      segmentsToken,
      clockMs: this.#clock.nowMs(),
      ...(revoked.length === 0 ? {} : { revoked }),
    };
  }

  /** Returns a token for the map outputs of this job only. */
  ofJob(jobId: string): string | undefined {
    const known = this.#ofJobs.get(jobId);
    if (known !== undefined && this.isFresh(known.madeMs)) return known.token;
    if (this.#signer === undefined) return undefined;
    const nowMs = this.#clock.nowMs();
    const token = this.#signer.create({ role: "segments", job: jobId, ttlMs, nowMs });
    this.#ofJobs.set(jobId, { token, madeMs: nowMs });
    const [oldest] = this.#ofJobs.keys();
    if (this.#ofJobs.size > jobTokensMax && oldest !== undefined) this.#ofJobs.delete(oldest);
    return token;
  }
}
