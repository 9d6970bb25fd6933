/** Messages of the checks that all workers see the same storage: for a job, and for `fanfold cluster check`. */
import type { JobStorage, StorageView } from "@fanfold/scheduler";
import * as s from "./schemas.js";

export const storageView: s.SchemaOf<StorageView> = s.record<StorageView>({
  digest: s.text,
  files: s.whole,
  bytes: s.whole,
  newestMs: s.amount,
  error: s.optional(s.text),
  unshared: s.optional(s.path),
});

export const jobStorage: s.SchemaOf<JobStorage> = s.record<JobStorage>({
  mark: s.name,
  view: storageView,
  leftOut: s.list(s.name),
});

export interface ProbedPeer {
  readonly workerId: string;
  readonly url: string;
}

/**
 * An order to check a shared folder. In step `write`, every worker puts a marker file into the folder. In
 * `read` it looks for those of the others, and `remove` cleans up. `reach` only dials the other workers.
 */
export interface Probe {
  readonly type: "probe";
  readonly probe: string;
  readonly step: "write" | "read" | "remove" | "reach";
  readonly path: string;
  /** Workers to connect to, in the steps `read` and `reach`. */
  readonly peers: readonly ProbedPeer[];
}

export interface Probed {
  readonly type: "probed";
  readonly probe: string;
  readonly step: Probe["step"];
  /** The worker's clock, in milliseconds since 1970. */
  readonly clockMs: number;
  /** Why the worker cannot write its marker file. */
  readonly writeError?: string;
  /** The first of the marker files that the worker finds. Workers that share the folder find the same one. */
  readonly firstMark?: string;
  readonly view?: StorageView;
  /** Describes each peer that cannot be reached. */
  readonly unreached?: readonly string[];
}

/** The result of `fanfold cluster check`. */
export interface ClusterCheck {
  /** The problems that were found, each naming the nodes concerned; empty if all is well. */
  readonly problems: readonly string[];
  readonly workers: readonly CheckedWorker[];
}

export interface CheckedWorker {
  readonly workerId: string;
  /**
   * The number of files that the worker sees at the path; `null` if it did not answer, or cannot list the
   * path.
   */
  readonly files: number | null;
  readonly bytes: number | null;
  /** Whether the worker can write to the path; `null` if that was not tested, as in an object store. */
  readonly isWritable: boolean | null;
  /** How far the worker's clock is ahead of the leader's. */
  readonly clockSkewMs: number | null;
}

const step = s.oneOf(["write", "read", "remove", "reach"]);

export const probeFields: Parameters<typeof s.record<Probe>>[0] = {
  type: s.literal("probe"),
  probe: s.name,
  step,
  path: s.path,
  peers: s.list(s.record<ProbedPeer>({ workerId: s.name, url: s.path })),
};

export const probed: s.SchemaOf<Probed> = s.record<Probed>({
  type: s.literal("probed"),
  probe: s.name,
  step,
  clockMs: s.amount,
  writeError: s.optional(s.text),
  firstMark: s.optional(s.text),
  view: s.optional(storageView),
  unreached: s.optional(s.list(s.text)),
});

export const clusterCheck: s.SchemaOf<ClusterCheck> = s.record<ClusterCheck>({
  problems: s.list(s.text),
  workers: s.list(
    s.record<CheckedWorker>({
      workerId: s.name,
      files: s.orNull(s.whole),
      bytes: s.orNull(s.whole),
      isWritable: s.orNull(s.flag),
      clockSkewMs: s.orNull(s.amount),
    }),
  ),
});
