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

/** In step `write` every worker puts a mark into the folder, in `read` it looks for those of the others, and `remove` cleans up. `reach` only dials. */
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
  /** Why the mark cannot be written. */
  readonly writeError?: string;
  /** The first of the marks that the worker finds. Workers that share the folder find the same one. */
  readonly firstMark?: string;
  readonly view?: StorageView;
  /** Describes each peer that cannot be reached. */
  readonly unreached?: readonly string[];
}

/** The result of `fanfold cluster check`. */
export interface ClusterCheck {
  /** Empty if all is well. Each names the nodes concerned. */
  readonly problems: readonly string[];
  readonly workers: readonly CheckedWorker[];
}

export interface CheckedWorker {
  readonly workerId: string;
  /** `null` if it did not answer, or cannot list the path. */
  readonly files: number | null;
  readonly bytes: number | null;
  /** `null` if that was not tested, as in an object store. */
  readonly isWritable: boolean | null;
  /** How far its clock is ahead of the leader's. */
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
