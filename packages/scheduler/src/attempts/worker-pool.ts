/** The connected workers, with their slots, their ranges of the hash ring, and their load. */

import { HashRing } from "@fanfold/placement";
import { formatAttemptId } from "../attempt-id.js";
import { hangingWorkersMax } from "../limits.js";
import type { LockWait, Reach, WorkerInfo } from "../messages/scheduler-input.js";
import type { JobRecord } from "../table/job-record.js";
import type { JobSpec } from "../table/job-spec.js";
import type { AttemptRun, StageRun } from "./job-run.js";
import type { HashRange, Taker } from "./pending-tasks.js";
import { WorkerHangs } from "./worker-hangs.js";

/**
 * The number of points on the hash ring per slot. Few are enough, because workers with free slots also take
 * the tasks of their neighbours, which evens out the load.
 */
const pointsPerSlot = 32;
/** Building a ring costs about as much as this many changes of one. */
const ringCopiesMax = 32;

/** How many workers on the ring are checked to find one on another machine. */
const replicaCandidatesMax = 8;

/** Workers with free slots are sorted into this many load levels, so the least loaded one is found without a search. */
const loadSteps = 32;

export interface SentLocations {
  readonly version: number;
  /** The stage's `inputsVersion` at that time. */
  readonly inputsVersion: number;
  /** Set if a holder had no address, as before it reaches a new leader: the pool's version at that time. */
  readonly lackedAddressAt: number | undefined;
}

export class PoolWorker implements Taker {
  info: WorkerInfo;
  isDraining = false;
  reach: Reach = "open";
  /** The worker gets no tasks for a while; see `WorkerHealth`. */
  isQuarantined = false;
  /** The health that the worker reported in its last heartbeat. */
  problem: string | undefined = undefined;
  isDefective = false;
  /** The room in its data folder, if it has reported that. */
  freeBytes: number | undefined = undefined;
  readonly hangs: WorkerHangs = new WorkerHangs();
  /** The worker has been told that it may leave. */
  isReleased = false;
  /** The publications that waited for a lock at the worker's last heartbeat. */
  lockWaits: readonly LockWait[] = [];
  /**
   * Attempts that may still fetch outputs from this draining worker, although other workers now hold them.
   * The value is the time until which the worker stays for that attempt.
   */
  readonly formerReaders: Map<AttemptRun, number> = new Map();
  /**
   * The worker's running attempts, by formatted id. There can be more than slots, but only until a new leader
   * has received the reports of the attempts that have ended.
   */
  readonly running: Map<string, AttemptRun> = new Map();
  /** For each stage, the output locations that were last sent to this worker. */
  readonly outputsSent: Map<StageRun, SentLocations> = new Map();
  /** The map stages whose range boundaries were sent to this worker. */
  readonly boundariesSent: Set<StageRun> = new Set();
  readonly #pool: WorkerPool;
  #ring: HashRing | undefined = undefined;
  #ranges: readonly HashRange[] = [];

  constructor(info: WorkerInfo, pool: WorkerPool) {
    this.info = info;
    this.#pool = pool;
  }

  get workerId(): string {
    return this.info.workerId;
  }

  get release(): number {
    return this.info.release ?? 0;
  }

  get isHanging(): boolean {
    return this.#pool.hanging.has(this);
  }

  /** Whether the reported problem is the worker's own, and not that of a job. */
  get isUnfit(): boolean {
    return this.problem !== undefined && (!this.isHanging || this.hangs.blamesWorker);
  }

  /** Whether work of a job that is stuck elsewhere may come here. */
  mayRelieve(jobId: string): boolean {
    return !this.isDraining && !this.isQuarantined && !this.isUnfit && !this.hangs.affects(jobId);
  }

  /** A job starts no tasks where it hangs, unless it does so on most workers. */
  isAvoidedBy(jobId: string): boolean {
    if (!this.hangs.affects(jobId)) return false;
    return 2 * [...this.#pool.hanging].filter(({ hangs }) => hangs.affects(jobId)).length <= this.#pool.size;
  }

  get isSound(): boolean {
    return !this.isDraining && !this.isQuarantined && this.problem === undefined;
  }

  /** Whether the worker is new enough for a job's plan. */
  knows({ release = 0 }: JobSpec): boolean {
    return this.release >= release;
  }

  /** Whether the worker has the release that runs a planned job. */
  serves({ workerRelease, spec }: JobRecord): boolean {
    return this.release === workerRelease && this.knows(spec);
  }

  get hasRoom(): boolean {
    return !this.isDraining && !this.isQuarantined && this.running.size < this.info.slots;
  }

  /** Whether map outputs on this worker can be fetched, now and later. */
  get keepsOutputs(): boolean {
    return !this.isDraining && this.reach !== "edge";
  }

  get ranges(): readonly HashRange[] {
    if (this.#ring !== this.#pool.ring) {
      this.#ring = this.#pool.ring;
      this.#ranges = rangesOf(this.#ring, this.workerId);
    }
    return this.#ranges;
  }

  hasOtherThan(avoided: ReadonlySet<string>): boolean {
    return this.#pool.hasOtherThan(avoided);
  }
}

/** Returns the hash ranges that a worker owns on the ring. A range that wraps around is split in two. */
function rangesOf(ring: HashRing, workerId: string): HashRange[] {
  return ring.arcsOf(workerId).flatMap(({ after, upTo }) => {
    if (after < upTo) return [{ from: after + 1, to: upTo }];
    return [
      { from: after + 1, to: 0xffff_ffff },
      { from: 0, to: upTo },
    ];
  });
}

export class WorkerPool {
  readonly #workers: Map<string, PoolWorker> = new Map();
  /** The workers with free slots, grouped by load level. Each worker is in at most one level. */
  readonly #byLoad: Set<PoolWorker>[] = Array.from({ length: loadSteps }, () => new Set());
  readonly #stepOf: Map<PoolWorker, number> = new Map();
  #ring: HashRing = HashRing.of([], { pointsPerWeight: pointsPerSlot });
  /** The new weights of workers on the ring, which are applied when it is read; 0 removes a worker. */
  readonly #ringChanges: Map<string, number> = new Map();
  /** A counter that increases when a worker joins or leaves. */
  version = 0;
  /** Workers that were told to leave. */
  readonly draining: Set<PoolWorker> = new Set();

  /** Workers with a storage call that does not return. */
  readonly hanging: Set<PoolWorker> = new Set();
  #releases: { readonly version: number; readonly list: readonly number[] } | undefined = undefined;

  /**
   * The ring of the workers that take new tasks, which excludes draining and quarantined ones. Each change copies
   * the whole ring, so it is built once when many workers have joined, as after a failover.
   */
  get ring(): HashRing {
    if (this.#ringChanges.size === 0) return this.#ring;
    if (this.#ringChanges.size > ringCopiesMax) {
      const kept = this.#ring.members.filter(({ id }) => !this.#ringChanges.has(id));
      const added = [...this.#ringChanges].flatMap(([id, weight]) => (weight > 0 ? { id, weight } : []));
      this.#ring = HashRing.of([...kept, ...added], { pointsPerWeight: pointsPerSlot });
    } else {
      for (const [id, weight] of this.#ringChanges)
        this.#ring = weight > 0 ? this.#ring.withMember(id, weight) : this.#ring.withoutMember(id);
    }
    this.#ringChanges.clear();
    return this.#ring;
  }

  /** Edge workers, which cannot accept connections from other workers. */
  readonly edges: Set<PoolWorker> = new Set();
  #reachable: { readonly ring: HashRing; readonly workers: readonly PoolWorker[] } | undefined = undefined;

  /** The releases of the workers, the newest first. There are two during an upgrade. */
  get releases(): readonly number[] {
    const { version } = this;
    if (this.#releases?.version !== version)
      this.#releases = {
        version,
        list: [...new Set(Array.from(this.all(), ({ release }) => release))].sort((a, b) => b - a),
      };
    return this.#releases.list;
  }

  setReach(worker: PoolWorker, reach: Reach): void {
    worker.reach = reach;
    if (reach === "edge") this.edges.add(worker);
    else this.edges.delete(worker);
    this.#reachable = undefined;
  }

  /**
   * The workers that take new tasks and accept connections from others. A new array is returned after any change,
   * so callers can compare it by identity.
   */
  get reachable(): readonly PoolWorker[] {
    const { ring } = this;
    if (this.#reachable?.ring !== ring) {
      const workers = ring.members
        .map(({ id }) => this.#workers.get(id)!)
        .filter(({ reach }) => reach !== "edge");
      this.#reachable = { ring, workers };
    }
    return this.#reachable.workers;
  }

  /**
   * Chooses the worker that stores a map output for an unreachable `worker`. Returns `undefined` if it stores
   * the output itself.
   */
  keeperFor(hash: number, worker: PoolWorker): WorkerInfo | undefined {
    if (worker.reach === "open") return undefined;
    const peers = this.reachable.filter(({ release }) => release === worker.release);
    const open = peers.filter(({ reach }) => reach === "open");
    const keepers = open.length === 0 && worker.reach === "edge" ? peers : open;
    return keepers[hash % keepers.length]?.info;
  }

  get(workerId: string): PoolWorker | undefined {
    return this.#workers.get(workerId);
  }

  all(): IterableIterator<PoolWorker> {
    return this.#workers.values();
  }

  get size(): number {
    return this.#workers.size;
  }

  ids(): string[] {
    return [...this.#workers.keys()];
  }

  /** The slots of all workers that take new tasks. */
  get slots(): number {
    return this.ring.members.reduce((sum, member) => sum + member.weight, 0);
  }

  /** The slots that jobs are planned for. They include those that workers lack the memory for, so that a limit changes no files. */
  get plannedSlots(): number {
    let slots = 0;
    for (const { id, weight } of this.ring.members) slots += this.#workers.get(id)?.info.cores ?? weight;
    return slots;
  }

  get isFull(): boolean {
    return this.#stepOf.size === 0;
  }

  /**
   * Chooses the worker for another copy of a map output: the next one on the ring that `fits`, on another machine than `holder` if
   * possible. Returns `undefined` if there is none.
   */
  replicaFor(
    hash: number,
    holder: WorkerInfo,
    fits: (worker: PoolWorker) => boolean = () => true,
  ): WorkerInfo | undefined {
    const isOther = (worker: PoolWorker): boolean =>
      worker.workerId !== holder.workerId &&
      worker.info.release === holder.release &&
      worker.reach !== "edge" &&
      fits(worker);
    const near = this.ring
      .successors(hash, replicaCandidatesMax)
      .map((id) => this.#workers.get(id)!)
      .filter(isOther);
    return (near.find(({ info }) => info.hostId !== holder.hostId) ?? near[0] ?? this.reachable.find(isOther))
      ?.info;
  }

  /** Adds a worker or updates its description. */
  join(info: WorkerInfo): PoolWorker {
    const worker = this.#workers.get(info.workerId) ?? new PoolWorker(info, this);
    worker.info = info;
    worker.isDraining = false;
    worker.isReleased = false;
    this.draining.delete(worker);
    this.version += 1;
    this.#workers.set(info.workerId, worker);
    if (info.slots > 0 && !worker.isQuarantined) this.#ringChanges.set(info.workerId, info.slots);
    this.#place(worker);
    return worker;
  }

  drain(worker: PoolWorker): void {
    worker.isDraining = true;
    this.draining.add(worker);
    this.#ringChanges.set(worker.workerId, 0);
    this.#place(worker);
  }

  quarantine(worker: PoolWorker, isQuarantined: boolean): void {
    worker.isQuarantined = isQuarantined;
    const { workerId, slots } = worker.info;
    if (isQuarantined) this.#ringChanges.set(workerId, 0);
    else if (!worker.isDraining && slots > 0) this.#ringChanges.set(workerId, slots);
    this.#place(worker);
  }

  remove(worker: PoolWorker): void {
    this.#workers.delete(worker.workerId);
    this.hanging.delete(worker);
    this.edges.delete(worker);
    this.draining.delete(worker);
    this.version += 1;
    this.#ringChanges.set(worker.workerId, 0);
    worker.isDraining = true;
    this.#place(worker);
  }

  occupy(attempt: AttemptRun): void {
    const worker = this.#workers.get(attempt.workerId)!;
    worker.running.set(formatAttemptId(attempt.id), attempt);
    this.#place(worker);
  }

  release(attempt: AttemptRun): void {
    const worker = this.#workers.get(attempt.workerId);
    if (worker === undefined) return;
    worker.running.delete(formatAttemptId(attempt.id));
    this.#place(worker);
  }

  /**
   * Iterates over workers with free slots, least loaded first. Attempts may be assigned meanwhile: a worker that
   * still has free slots comes again.
   */
  *withRoom(): IterableIterator<PoolWorker> {
    for (const step of this.#byLoad) {
      if (step.size > 0) yield* step;
    }
  }

  /**
   * Chooses a worker to list an input or publish an output. Among the workers that `fits` accepts, it takes
   * the least loaded one with a free slot, or any if none has a free slot.
   */
  forBackgroundWork(fits: (worker: PoolWorker) => boolean = () => true): PoolWorker | undefined {
    for (const worker of this.withRoom()) if (!worker.isHanging && fits(worker)) return worker;
    let best: PoolWorker | undefined;
    for (const worker of this.#workers.values()) {
      const isBetter = best !== undefined && !isGoing(worker) && isGoing(best);
      if ((best === undefined || isBetter) && !worker.isDefective && fits(worker)) best = worker;
    }
    return best;
  }

  /**
   * Returns which workers may get a listing or a publication step that the workers `asked` have not answered; undefined for none.
   * One that hangs keeps the work, because its storage may only be slow. The first answer counts.
   */
  successorsOf(
    jobId: string,
    asked: ReadonlySet<string> | ReadonlyMap<string, unknown>,
  ): ((worker: PoolWorker) => boolean) | undefined {
    if (asked.size === 0) return () => true;
    if (asked.size >= hangingWorkersMax || !this.allHang(jobId, asked.keys())) return undefined;
    return (worker) => worker.mayRelieve(jobId);
  }

  allHang(jobId: string, workerIds: Iterable<string>): boolean {
    return [...workerIds].every((workerId) => this.get(workerId)?.hangs.holdsStepsOf(jobId) === true);
  }

  /** Blames the workers that hang in work which another one has finished. Do not call it if that one hung too: the work is then merely slow. */
  blame(jobId: string, workerIds: Iterable<string>): void {
    for (const workerId of workerIds) this.get(workerId)?.hangs.noteDoneElsewhere(jobId);
  }

  hasOtherThan(avoided: ReadonlySet<string>): boolean {
    if (this.ring.size > avoided.size) return true;
    return this.ring.members.some((member) => !avoided.has(member.id));
  }

  #place(worker: PoolWorker): void {
    const before = this.#stepOf.get(worker);
    if (before !== undefined) this.#byLoad[before]!.delete(worker);
    this.#stepOf.delete(worker);
    if (!worker.hasRoom) return;
    const step = Math.floor((worker.running.size * loadSteps) / worker.info.slots);
    this.#byLoad[step]!.add(worker);
    this.#stepOf.set(worker, step);
  }
}

function isGoing({ isDraining, isQuarantined, isHanging }: PoolWorker): boolean {
  return isDraining || isQuarantined || isHanging;
}
