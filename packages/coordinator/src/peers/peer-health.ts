/**
 * Tracks whether a peer is reachable, so that each change of state is logged once. A refusal is reported at
 * once. Silence is reported only after a delay, because the peer may just be starting.
 */

export type PeerState =
  | { readonly type: "up" }
  /** The peer does not answer, and this has not been reported yet. */
  | { readonly type: "trying"; readonly sinceMs: number; readonly reason: string }
  /** The peer does not answer, and this has been reported. */
  | { readonly type: "unreachable"; readonly reason: string }
  /** The peer answers, but refuses this replica. */
  | { readonly type: "refused"; readonly reason: string };

export type PeerNews = "unreachable" | "refused" | "up" | undefined;

/** How long a peer may be silent before a warning. A process starts in much less time. */
export const unreachableAfterMs = 5_000;

export class PeerHealth {
  #state: PeerState;

  constructor(nowMs: number) {
    this.#state = { type: "trying", sinceMs: nowMs, reason: "no connection has been attempted yet" };
  }

  get state(): PeerState {
    return this.#state;
  }

  /** Describes the problem with the peer; undefined if there is none to report. */
  get problem(): string | undefined {
    const state = this.#state;
    if (state.type === "unreachable") return `cannot be reached: ${state.reason}`;
    return state.type === "refused" ? `refuses: ${state.reason}` : undefined;
  }

  /** Records that the peer has accepted this replica. */
  welcomed(): PeerNews {
    const wasTold = this.#state.type === "unreachable" || this.#state.type === "refused";
    this.#state = { type: "up" };
    return wasTold ? "up" : undefined;
  }

  /** Records that an established link was lost. */
  lost(reason: string, nowMs: number): void {
    if (this.#state.type === "up") this.#state = { type: "trying", sinceMs: nowMs, reason };
  }

  /** Records a failed dial. */
  failed(reason: string, nowMs: number): PeerNews {
    const state = this.#state;
    if (state.type === "unreachable") {
      this.#state = { type: "unreachable", reason };
      return undefined;
    }
    const sinceMs = state.type === "trying" ? state.sinceMs : nowMs;
    if (nowMs - sinceMs < unreachableAfterMs) {
      this.#state = { type: "trying", sinceMs, reason };
      return undefined;
    }
    this.#state = { type: "unreachable", reason };
    return "unreachable";
  }

  /** Records that the peer has refused this replica. */
  refused(reason: string): PeerNews {
    if (this.#state.type === "refused" && this.#state.reason === reason) return undefined;
    this.#state = { type: "refused", reason };
    return "refused";
  }
}
