/**
 * Avoids resending a list of map outputs over an executor's link. The reduce tasks of a stage all read the
 * same list, and sending it costs as much as reading tiny outputs does. So it is sent only when it changes.
 * Each end of the link has one instance.
 */
import type { FirstSources, SegmentSources } from "@fanfold/protocol";

export class RepeatedSources {
  /** The list that was sent last for each shuffle that the task reads. */
  readonly #last: SegmentSources["entries"][] = [];

  /**
   * Leaves out the lists that the other end already has. The caller must send the result, or the two ends
   * disagree afterwards.
   */
  shorten(sources: readonly FirstSources[]): FirstSources[] {
    return sources.map(({ holders, entries }, read) => {
      if (entries === undefined || entries === this.#last[read]) return { holders };
      this.#last[read] = entries;
      return { holders, entries };
    });
  }

  /** Restores the omitted lists. It must receive every result of `shorten`, in order. */
  restore(sources: readonly FirstSources[]): SegmentSources[] {
    return sources.map(({ holders, entries }, read) => {
      if (entries !== undefined) this.#last[read] = entries;
      return { holders, entries: this.#last[read] ?? [] };
    });
  }
}
