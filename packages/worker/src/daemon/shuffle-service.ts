/** The daemon's part of the shuffle: it serves this worker's segments, stores copies of other workers' segments, and sends copies. */
import type { WorkerOrder, WorkerToCoordinator } from "@fanfold/protocol";
import {
  type AttemptReport,
  formatAttemptId,
  type TaskAssignment,
  type TaskResult,
} from "@fanfold/scheduler";
import type { Route, Surroundings } from "@fanfold/transport";
import type { JobFolders } from "../job-folders.js";
import type { NodeLog } from "../ports.js";
import { ReplicaStore } from "../shuffle/replica-store.js";
import { SegmentReplicator } from "../shuffle/segment-replicator.js";
import { createShuffleRoute } from "../shuffle/shuffle-holder.js";
import type { WorkerSnapshot } from "../shuffle/worker-snapshot.js";
import type { WorkerOptions } from "../worker-options.js";
import type { DiskState } from "./disk-watch.js";
import type { WorkerListener } from "./worker-listener.js";

interface ShuffleServiceDependencies {
  readonly folders: JobFolders;
  readonly listener: WorkerListener;
  readonly snapshot: WorkerSnapshot;
  readonly surroundings: Surroundings;
  readonly log: NodeLog;
  readonly disk: DiskState | undefined;
  /** The time to add to timeouts because of overload. */
  slackMs(): number;
  /** Whether the attempt runs on this worker, or the leader has not acknowledged its report yet. */
  isUnsettled(attempt: string): boolean;
}

type CopyOrder = Extract<WorkerOrder, { type: "copyOutputs" }> & { readonly epoch: number };

export class ShuffleService {
  readonly route: Route;
  readonly #replicas: ReplicaStore;
  readonly #replicator: SegmentReplicator;

  constructor({ token }: WorkerOptions, dependencies: ShuffleServiceDependencies) {
    const { folders, listener, snapshot, surroundings, log, disk, slackMs, isUnsettled } = dependencies;
    this.#replicas = new ReplicaStore(
      {
        freeBytes: () => disk?.space.disk?.freeBytes,
        isUnsettled: (attempt) => isUnsettled(formatAttemptId(attempt)),
      },
      folders,
    );
    this.#replicator = new SegmentReplicator({ token: listener.token, slackMs }, surroundings, {
      folders,
      log,
      snapshot,
    });
    const nextTurn = (): Promise<void> => new Promise((resolve) => surroundings.clock.after(0, resolve));
    this.route = createShuffleRoute(token, { folders, nextTurn }, this.#replicas, snapshot, listener.notice);
  }

  /**
   * Resolves with the attempt's report once its segment is copied; `undefined` if it needs no copy. See
   * `SegmentReplicator`.
   */
  reportAfterCopy(assignment: TaskAssignment, result: TaskResult): Promise<AttemptReport> | undefined {
    return this.#replicator.reportAfterCopy(assignment, result);
  }

  /** Resolves with the answer for the leader. Never rejects. */
  async copy({ jobId, outputs, target, order, epoch }: CopyOrder): Promise<WorkerToCoordinator> {
    const attempts = outputs.map((output) => ({ jobId, ...output }));
    const stored = await this.#replicator.copy(attempts, target);
    const copies = stored.map(({ attempt: { jobId: _jobId, ...output }, path }) => ({ ...output, path }));
    return { type: "outputsCopied", epoch, order, copies };
  }

  forget(jobId: string, stage?: number): void {
    this.#replicas.forget(jobId, stage);
  }
}
