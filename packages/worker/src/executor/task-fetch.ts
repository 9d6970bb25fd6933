/** Fetches the shuffled input of an attempt, for each of its parts. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { SegmentSlice } from "@fanfold/dataflow";
import type { SegmentSources } from "@fanfold/protocol";
import type { AssignedRead, TaskAssignment } from "@fanfold/scheduler";
import { together } from "@fanfold/stores";
import { KnownSegments } from "../shuffle/known-segments.js";
import {
  asFetchFailure,
  type FetchFailure,
  type FetchRequest,
  fetchSegments,
} from "../shuffle/shuffle-fetch.js";

/** One list of slices for each of the assignment's reads. */
export type PartSegments = readonly (readonly SegmentSlice[])[];

/** One partition of one shuffle. */
interface Read {
  /** The index in the assignment's reads. */
  readonly index: number;
  readonly read: AssignedRead;
  readonly known: KnownSegments;
  segments: readonly SegmentSlice[];
}

export class TaskFetch {
  /** The reads of each part. */
  readonly #parts: readonly (readonly Read[])[];

  constructor({ reads = [], parts }: TaskAssignment, sources: readonly SegmentSources[]) {
    this.#parts = Array.from({ length: parts?.count ?? 1 }, (_, offset) =>
      reads.flatMap((read, index) =>
        Array.from({ length: read.count ?? 1 }, (_, more) => ({
          index,
          read: { ...read, partition: read.partition + offset + more },
          known: new KnownSegments(read.tasks, sources[index]),
          segments: [],
        })),
      ),
    );
  }

  /** Whether the attempt had to wait for any location. */
  get hasWaited(): boolean {
    return this.#parts.flat().some(({ known }) => known.hasWaited);
  }

  /** Adds locations for the read with this index. */
  add(read: number, sources: SegmentSources): void {
    for (const { index, known } of this.#parts.flat()) if (index === read) known.add(sources);
  }

  /** The parts are small, so they wait for the network at the same time. Each fetches its reads in turn. @throws {FetchFailure} */
  all(requestOf: () => Omit<FetchRequest, "read" | "known">): Promise<readonly PartSegments[]> {
    const fetchPart = async (reads: readonly Read[], offset: number): Promise<PartSegments> => {
      const sides: (readonly SegmentSlice[])[] = [];
      for (const [index, each] of reads.entries()) {
        const [request, number] = [requestOf(), offset * reads.length + index];
        const workDir = number === 0 ? request.workDir : join(request.workDir, `read-${number}`);
        if (number > 0) mkdirSync(workDir);
        const { read, known } = each;
        const fetched = await fetchSegments({ ...request, read, known, workDir });
        // A coalesced task has a slice for each map task and partition, and most are often empty.
        each.segments =
          read.count === undefined
            ? fetched
            : fetched.flatMap((slice) =>
                slice.end > slice.start ? { ...slice, partition: read.partition } : [],
              );
        sides[each.index] = sides[each.index]?.concat(each.segments) ?? each.segments;
      }
      return sides;
    };
    return together(this.#parts.map(fetchPart));
  }

  /** Returns the error as a fetch failure if fetched data caused it. */
  failureOf(error: unknown): FetchFailure | undefined {
    for (const each of this.#parts.flat()) {
      const failure = asFetchFailure(error, each.segments, each);
      if (failure !== undefined) return failure;
    }
    return undefined;
  }
}
