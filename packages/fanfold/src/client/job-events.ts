/**
 * Buffers a job's events for any number of readers, including late and slow ones. Only the latest log lines
 * are kept, and a reader that missed some gets their count.
 */
import type { JobLogEntry } from "@fanfold/protocol";
import { linesLeftOut } from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";

export type JobEvent =
  /** The job has entered a state. This is also emitted for the state in which it was first seen. */
  | { readonly type: "stateChanged"; readonly state: JobSummary["state"]; readonly job: JobSummary }
  /** The job's progress has changed. A late reader gets only the latest of these events. */
  | { readonly type: "progressed"; readonly job: JobSummary }
  /** User code logged or printed a line. */
  | { readonly type: "logged"; readonly entry: JobLogEntry }
  /** The connection to the coordinator was lost, and the client is reconnecting. The job keeps running. */
  | { readonly type: "linkLost"; readonly reason: string };

/** At least this many log lines are kept, and at most twice as many. */
export const linesKeptLeast = 10_000;

interface Kept {
  readonly event: JobEvent;
  /** The number of log lines before this event, including those that were dropped. */
  readonly linesBefore: number;
}

export class JobEvents {
  /** The events by sequence number, in order. */
  readonly #kept = new Map<number, Kept>();
  /** The total numbers of events and of log lines so far. */
  #count = 0;
  #lines = 0;
  #linesKept = 0;

  push(event: JobEvent): void {
    this.#kept.set(this.#count, { event, linesBefore: this.#lines });
    this.#count += 1;
    if (event.type !== "logged") return;
    this.#lines += event.entry.leftOut ?? 1;
    this.#linesKept += 1;
    if (this.#linesKept > 2 * linesKeptLeast) this.#dropLines();
  }

  /** Returns a function that gives the next event on each call, or `undefined` if there is none yet. */
  reader(): () => JobEvent | undefined {
    let next = 0;
    let lines = 0;
    return () => {
      for (; next < this.#count; next += 1) {
        const kept = this.#kept.get(next);
        if (kept === undefined) continue;
        const { event, linesBefore } = kept;
        if (event.type === "logged") {
          const missed = linesBefore - lines;
          lines = linesBefore;
          if (missed > 0) return { type: "logged", entry: linesLeftOut(event.entry, missed) };
          lines += event.entry.leftOut ?? 1;
        }
        next += 1;
        return event;
      }
      return undefined;
    };
  }

  /** Drops lines in bulk, because iterating a map is slow right after its first entries were deleted. */
  #dropLines(): void {
    for (const [number, { event }] of this.#kept) {
      if (this.#linesKept <= linesKeptLeast) return;
      if (event.type !== "logged") continue;
      this.#kept.delete(number);
      this.#linesKept -= 1;
    }
  }
}
