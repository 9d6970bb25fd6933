/**
 * Tells workers where a stage's outputs are: all known locations once, then only new ones.
 *
 * Thousands of workers need hundreds of thousands of locations, so workers that lack the same ones share a list.
 * Prefetching attempts start at different moments while outputs are still being made: they get the existing list if
 * it has most outputs, and the rest at the next tick.
 */

import type { MapOutputEntry, MapOutputHolder, SendMapOutputs } from "../messages/effect.js";
import type { JobRecord } from "../table/job-record.js";
import type { StageTable } from "../table/stage-table.js";
import { taskDone } from "../table/task-columns.js";
import type { KnownLocations, OutputLocations, StageRun } from "./job-run.js";
import type { PoolWorker, WorkerPool } from "./worker-pool.js";

/**
 * An attempt that prefetches may get a cached list of locations that lacks up to this fraction of the
 * outputs.
 */
const missingShare = 0.25;

/**
 * Returns the locations that a worker does not know yet; `undefined` if it knows all.
 *
 * @param isPrefetching the attempt prefetches, and gets further locations at each tick
 */
export function outputsFor(
  worker: PoolWorker,
  job: JobRecord,
  stage: StageRun,
  pool: WorkerPool,
  isPrefetching = false,
): SendMapOutputs | undefined {
  const { inputsVersion } = stage.table;
  const last = worker.outputsSent.get(stage);
  // If an output was recomputed with other rows, the worker must drop its list: the old output may still be readable.
  const before = last?.inputsVersion === inputsVersion ? last : undefined;
  // All locations are sent again if a missing holder may have joined since.
  const valid = (before?.lackedAddressAt ?? pool.version) === pool.version ? before : undefined;
  const sent = valid?.version;
  if (sent === stage.made.length || (sent !== undefined && isPrefetching)) return undefined;
  const { version, holders, entries } =
    sent === undefined
      ? allLocations(job, stage, pool, isPrefetching)
      : locationsSince(sent, job, stage, pool);
  const lacksAddress = holders.some(({ shuffleUrl }) => shuffleUrl === undefined);
  worker.outputsSent.set(stage, {
    version,
    inputsVersion,
    lackedAddressAt: lacksAddress ? pool.version : valid?.lackedAddressAt,
  });
  return {
    type: "sendMapOutputs",
    workerId: worker.workerId,
    jobId: job.id,
    stage: stage.table.stage.id,
    version,
    isComplete: before === undefined,
    holders,
    entries,
  };
}

type VersionedLocations = OutputLocations & { readonly version: number };

function allLocations(
  job: JobRecord,
  stage: StageRun,
  pool: WorkerPool,
  isPrefetching: boolean,
): VersionedLocations {
  const known = knownLocations(stage, pool);
  const version = stage.made.length;
  const isEnough = (before: number): boolean =>
    before === version || (isPrefetching && version - before <= missingShare * stage.table.done);
  if (known.all === undefined || !isEnough(known.all.version)) {
    known.all = { version, ...locate(job, stage.table, stage.table.columns.state.keys(), pool) };
  }
  return known.all;
}

function locationsSince(sent: number, job: JobRecord, stage: StageRun, pool: WorkerPool): VersionedLocations {
  const known = knownLocations(stage, pool);
  const version = stage.made.length;
  if (known.version !== version) known.since.clear();
  known.version = version;
  const locations = known.since.getOrInsertComputed(sent, () =>
    locate(job, stage.table, new Set(stage.made.slice(sent)), pool),
  );
  return { version, ...locations };
}

function knownLocations(stage: StageRun, pool: WorkerPool): KnownLocations {
  // A new output raises both `made.length` and `done`, so only a lost or moved one changes their difference.
  const state = `${stage.made.length - stage.table.done}/${stage.table.inputsVersion}/${pool.version}`;
  if (stage.locations?.state !== state)
    stage.locations = { state, all: undefined, version: 0, since: new Map() };
  return stage.locations;
}

/** Returns the locations of all available outputs of a stage. */
export function locationsOf(job: JobRecord, stage: StageTable, pool: WorkerPool): OutputLocations {
  return locate(job, stage, stage.columns.state.keys(), pool);
}

function locate(
  job: JobRecord,
  { columns }: StageTable,
  tasks: Iterable<number>,
  pool: WorkerPool,
): OutputLocations {
  const holders: MapOutputHolder[] = [];
  const entries: MapOutputEntry[] = [];
  const holderOf = new Map<number, number>();
  const holderIndex = (worker: number): number => {
    let holder = holderOf.get(worker);
    if (holder === undefined) {
      const workerId = job.workers[worker]!;
      const { info, reach } = pool.get(workerId) ?? {};
      const edge = reach === "edge" ? { isEdge: true } : {};
      holder = holders.push({ workerId, shuffleUrl: info?.shuffleUrl, hostId: info?.hostId, ...edge }) - 1;
      holderOf.set(worker, holder);
    }
    return holder;
  };
  for (const task of tasks) {
    if (columns.state[task] !== taskDone) continue;
    const holder = holderIndex(columns.worker[task]!);
    const [attempt, epoch] = [columns.attempt[task]!, columns.epoch[task]!];
    const [path, bytes] = [columns.segmentPath[task] ?? "", columns.segmentBytes[task]!];
    const entry = { task, attempt, epoch, holder, path, bytes };
    const replica = columns.replica[task]!;
    const replicaPath = columns.replicaPath[task] ?? "";
    entries.push(
      replica < 0 ? entry : { ...entry, replica: { holder: holderIndex(replica), path: replicaPath } },
    );
  }
  return { holders, entries };
}
