/** Counts the traffic at one end of each shuffle link, message by message, for cluster snapshots. */
import type { LinkCount, ShuffleReply, ShuffleRequest } from "@fanfold/protocol";

/** How many ended links are remembered. Those of a finished job are forgotten at once. */
const endedLinksMax = 10_000;

export class ShuffleCounts {
  /** The counts of each link, in the order in which the links were opened. */
  readonly #links = new Map<string, LinkCount>();

  /**
   * Starts counting a link. `channel` is the snapshot channel that carries it, if that has a different name.
   */
  open(link: string, channel?: string): void {
    const count = { link, segments: 0, records: 0, bytes: 0, state: "open" as const };
    this.#links.set(link, channel === undefined ? count : { ...count, channel });
  }

  count(link: string, message: ShuffleReply | ShuffleRequest): void {
    const known = this.#links.get(link);
    if (known === undefined) return;
    if (message.type === "segments") {
      const { segments, records } = known;
      this.#links.set(link, {
        ...known,
        segments: segments + message.sizes.length,
        records: records + message.records,
      });
    } else if (message.type === "chunk" || message.type === "part") {
      this.#links.set(link, { ...known, bytes: known.bytes + message.data.length });
    } else if (message.type === "done") this.end(link, "done");
  }

  /** Marks a link as ended. Later calls for the same link are ignored. */
  end(link: string, state: "done" | "broken"): void {
    const known = this.#links.get(link);
    if (known?.state !== "open") return;
    this.#links.set(link, { ...known, state });
    this.#forgetOldest();
  }

  /** Adds counts that were taken elsewhere, replacing those of the same links. */
  absorb(counts: readonly LinkCount[]): void {
    for (const count of counts) this.#links.set(count.link, count);
    this.#forgetOldest();
  }

  list(): readonly LinkCount[] {
    return [...this.#links.values()];
  }

  forgetJob(jobId: string): void {
    for (const [link, { state }] of this.#links)
      if (state !== "open" && link.startsWith(`${jobId}-`)) this.#links.delete(link);
  }

  #forgetOldest(): void {
    if (this.#links.size <= endedLinksMax) return;
    for (const [link, { state }] of this.#links) {
      if (state === "open") continue;
      this.#links.delete(link);
      return;
    }
  }
}
