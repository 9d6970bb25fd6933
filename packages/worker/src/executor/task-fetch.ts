/** Fetches the shuffled input of an attempt, for each of its parts. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { SegmentSlice } from "@fanfold/dataflow";
import type { SegmentSources } from "@fanfold/protocol";
import type { AssignedRead, TaskAssignment } from "@fanfold/scheduler";
import { together } from "@fanfold/stores";
import { KnownSegments } from "../shuffle/known-segments.js";
import { fetchPiece, type PieceSide } from "../shuffle/piece-fetch.js";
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
  /** The partition, counted within its exchange. */
  readonly partition: number;
  readonly known: KnownSegments;
  segments: readonly SegmentSlice[];
}

export class TaskFetch {
  /** The reads of each part. */
  readonly #parts: readonly (readonly Read[])[];
  readonly #assignment: TaskAssignment;

  constructor(assignment: TaskAssignment, sources: readonly SegmentSources[]) {
    const { reads = [], parts, partition = 0 } = assignment;
    this.#assignment = assignment;
    this.#parts = Array.from({ length: parts?.count ?? 1 }, (_, offset) =>
      reads.flatMap((read, index) =>
        Array.from({ length: read.count ?? 1 }, (_, more) => ({
          index,
          read: { ...read, partition: read.partition + offset + more },
          partition: partition + offset + more,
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
    const { piece, partition = 0, pipeline, options, reads: { length } = [] } = this.#assignment;
    // The cache of an incremental job identifies a task by its whole partition.
    const firstOfPiece = piece && !options.incremental ? (pipeline?.stage.values?.length ?? 0) : length;
    const fetchPart = async (reads: readonly Read[], offset: number): Promise<PartSegments> => {
      const sides: PieceSide[] = [];
      for (const [index, each] of reads.entries()) {
        const [given, number] = [requestOf(), offset * reads.length + index];
        const workDir = number === 0 ? given.workDir : join(given.workDir, `read-${number}`);
        if (number > 0) mkdirSync(workDir);
        const request = { ...given, read: each.read, known: each.known, workDir };
        const onSlices = (slices: readonly SegmentSlice[]): void => {
          each.segments = each.read.count === undefined ? slices : coalescedSlices(slices, each.partition);
        };
        if (each.index < firstOfPiece) onSlices(await fetchSegments(request));
        else sides.push({ request, onSlices });
      }
      if (sides.length > 0)
        await fetchPiece(sides, piece!, partition).catch((error: unknown) => {
          throw this.failureOf(error) ?? error;
        });
      return Array.from({ length }, (_, read) =>
        reads.flatMap(({ index, segments }) => (index === read ? segments : [])),
      );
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

/** A coalesced task has a slice for each map task and partition, and most are often empty. */
function coalescedSlices(slices: readonly SegmentSlice[], partition: number): readonly SegmentSlice[] {
  return slices.filter(({ start, end }) => end > start).map((slice) => ({ ...slice, partition }));
}
