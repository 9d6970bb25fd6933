/**
 * Holds the inputs of attempts that are sent separately from their assignments: segment locations and range
 * boundaries.
 */
import type { SegmentSources } from "@fanfold/protocol";
import { formatAttemptId, type SendMapOutputs, type TaskAssignment } from "@fanfold/scheduler";
import type { RunOrder } from "../pool/executor-pool.js";
import type { LiveAttempt } from "./attempt-states.js";
import { JobBoundaries } from "./job-boundaries.js";
import { MapOutputs } from "./map-outputs.js";

export interface AttemptInputsOptions {
  readonly workerId: string;
  readonly hostId: string;
  /** Whether segments on this machine are read as files. If false, they are fetched over the network too. */
  readonly readsLocalSegments: boolean;
  /** Whether no other worker reads segments from here. */
  readonly isAlone: boolean;
}

type Assigned = Pick<LiveAttempt, "assignment" | "segmentsToken">;

/** New segment locations to send to a running attempt. */
export interface MoreSources {
  readonly assignment: TaskAssignment;
  /** The index of the shuffle in the assignment's `reads`. */
  readonly read: number;
  readonly sources: SegmentSources;
  /** Whether the attempt now knows the locations of all outputs that it reads. */
  readonly isLast: boolean;
}

export class AttemptInputs {
  readonly #options: AttemptInputsOptions;
  /** The ids of attempts that do not know all their input locations yet. */
  readonly #waiting = new Set<string>();
  readonly mapOutputs: MapOutputs = new MapOutputs();
  readonly boundaries: JobBoundaries = new JobBoundaries();

  constructor(options: AttemptInputsOptions) {
    this.#options = options;
  }

  /** Returns the inputs of an attempt. @throws `INTERNAL` if one that should be here is missing */
  of({ assignment, segmentsToken }: Assigned): Partial<RunOrder> {
    const { attempt, reads } = assignment;
    const boundaries = this.boundaries.of(assignment);
    return {
      ...(reads === undefined
        ? {}
        : {
            sources: reads.map(({ stage }) =>
              this.#sourcesOf({ jobId: attempt.jobId, stage }, segmentsToken),
            ),
          }),
      ...(boundaries === undefined ? {} : { boundaries }),
      ...(this.#options.isAlone ? { isLocal: true } : {}),
    };
  }

  /**
   * Registers an assigned attempt, which starts once its bundle has arrived. From now on it counts as waiting
   * for missing locations, also for a leader that takes over meanwhile.
   */
  expect({ assignment }: Assigned): void {
    if (this.#knowsAll(assignment)) return;
    this.#waiting.add(formatAttemptId(assignment.attempt));
  }

  #knowsAll({ attempt, reads = [] }: TaskAssignment): boolean {
    return reads.every(({ stage, tasks }) => this.mapOutputs.countOf(attempt.jobId, stage) === tasks);
  }

  /** Whether the attempt still lacks the location of an output that it reads. */
  isWaiting(attempt: string): boolean {
    return this.#waiting.has(attempt);
  }

  /**
   * Stores new locations of map outputs. Returns an update for each attempt in `live` that reads that stage,
   * since it may still be fetching.
   */
  learn(
    update: Omit<SendMapOutputs, "workerId" | "type">,
    live: ReadonlyMap<string, Assigned>,
  ): readonly MoreSources[] {
    this.mapOutputs.apply(update);
    const { jobId, stage, entries } = update;
    const told: MoreSources[] = [];
    const which = { jobId, stage, tasks: entries.map(({ task }) => task) };
    for (const name of this.#waiting) if (!live.has(name)) this.#waiting.delete(name);
    for (const [name, { assignment, segmentsToken }] of live) {
      const { attempt, reads = [] } = assignment;
      const isLast = this.#waiting.has(name) && this.#knowsAll(assignment);
      if (isLast) this.#waiting.delete(name);
      for (const [read, { stage: source }] of reads.entries()) {
        if (attempt.jobId !== jobId || source !== stage) continue;
        told.push({ assignment, read, sources: this.#sourcesOf(which, segmentsToken), isLast });
      }
    }
    return told;
  }

  forget(jobId: string, stage?: number): void {
    this.mapOutputs.forget(jobId, stage);
    if (stage !== undefined) return;
    this.boundaries.forget(jobId);
    for (const name of this.#waiting) if (name.startsWith(`${jobId}-`)) this.#waiting.delete(name);
  }

  #sourcesOf(which: Parameters<MapOutputs["sourcesOf"]>[0], token: string): SegmentSources {
    const { workerId, hostId, readsLocalSegments } = this.#options;
    return this.mapOutputs.sourcesOf(which, token, (holder) =>
      readsLocalSegments ? holder.hostId === hostId : holder.isEdge === true && holder.workerId === workerId,
    );
  }
}
