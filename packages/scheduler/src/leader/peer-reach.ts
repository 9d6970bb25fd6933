/**
 * Decides whose network is at fault when outputs cannot be fetched. A worker may reach the coordinator but
 * not its peers; then all fetches to and from it fail. Each failed fetch gives a pair of reader and holder. A
 * worker is blamed if it is paired with at least two others, with half of all workers, and with more than any
 * other worker is. It is then quarantined, its outputs are recomputed elsewhere, and its own reports are
 * ignored. With only two workers, the holder is blamed at the third report.
 *
 * A single link between two workers may also fail. So one reader counts once per output, as long as another worker
 * has not tried: the task moves to that one. This state belongs to one leader and is lost with it.
 */
import type { JobRun } from "../attempts/job-run.js";
import type { WorkerPool } from "../attempts/worker-pool.js";
import type { WorkerHealth } from "../health/worker-health.js";
import { fetchFailuresMax, unreachedWindowMs } from "../limits.js";
import { taskDone } from "../table/task-columns.js";
import type { MapOutputRef } from "../table/task-result.js";
import type { LostOutputs } from "./lost-outputs.js";

interface Unreached {
  readonly reader: string;
  readonly holder: string;
  reports: number;
  latestMs: number;
}

/** A map output and the workers that hold it. */
interface LocatedOutput {
  readonly ref: MapOutputRef;
  readonly holders: readonly string[];
}

export interface PeerReachDependencies {
  readonly pool: WorkerPool;
  readonly health: WorkerHealth;
  readonly lostOutputs: LostOutputs;
  readonly runs: ReadonlyMap<string, JobRun>;
}

export class PeerReach {
  readonly #dependencies: PeerReachDependencies;
  /** The failed fetches, by pair of reading and serving worker. */
  readonly #pairs: Map<string, Unreached> = new Map();
  readonly #cutOff: Set<string> = new Set();

  constructor(dependencies: PeerReachDependencies) {
    this.#dependencies = dependencies;
  }

  /** Processes a failed fetch. Returns the outputs for which the failure is blamed on the worker that holds them. */
  noteUnfetched(
    reader: string,
    run: JobRun,
    missing: readonly MapOutputRef[],
    nowMs: number,
  ): readonly MapOutputRef[] {
    const outputs = missing.flatMap((ref) => locate(run, ref));
    for (const holder of silentHolders(run, outputs)) this.#notePair(reader, holder, nowMs);
    this.#judge(nowMs);
    if (this.#isCutOff(reader)) return [];
    return outputs.filter((output) => this.#isNews(reader, run, output)).map(({ ref }) => ref);
  }

  /**
   * Forgets the failed fetches that involve a lost worker, which may have been the reason why others seemed
   * cut off.
   */
  workerLost(workerId: string, nowMs: number): void {
    for (const [name, { reader, holder }] of this.#pairs) {
      if (reader === workerId || holder === workerId) this.#pairs.delete(name);
    }
    this.#cutOff.delete(workerId);
    const partners = this.#partners(nowMs);
    for (const each of this.#cutOff) {
      if ((partners.get(each)?.size ?? 0) >= this.#partnersMin()) continue;
      this.#cutOff.delete(each);
      this.#dependencies.health.endQuarantine(each);
    }
  }

  #notePair(reader: string, holder: string, nowMs: number): void {
    const { pool } = this.#dependencies;
    if (reader === holder || pool.get(reader) === undefined || pool.get(holder) === undefined) return;
    if (pool.get(holder)?.reach !== "open") return;
    const name = `${reader}>${holder}`;
    const pair = this.#pairs.getOrInsert(name, { reader, holder, reports: 0, latestMs: nowMs });
    pair.reports += 1;
    pair.latestMs = nowMs;
  }

  #judge(nowMs: number): void {
    const suspect = this.#dependencies.pool.size === 2 ? this.#holderOfTwo() : this.#loneliest(nowMs);
    if (suspect === undefined || this.#isCutOff(suspect)) return;
    if (!this.#dependencies.health.quarantineCutOff(suspect, nowMs)) return;
    this.#cutOff.add(suspect);
    // All outputs of the cut-off worker count as lost, because its peers cannot fetch them. Its failed
    // fetches stay on record: if one of those peers is lost later, the worker may turn out not to be at
    // fault.
    for (const run of this.#dependencies.runs.values())
      this.#dependencies.lostOutputs.workerLost(run, suspect);
  }

  #holderOfTwo(): string | undefined {
    return [...this.#pairs.values()].find(({ reports }) => reports >= fetchFailuresMax)?.holder;
  }

  #loneliest(nowMs: number): string | undefined {
    const ranked = [...this.#partners(nowMs)].sort(([, a], [, b]) => b.size - a.size);
    const [first, second] = ranked;
    if (first === undefined || first[1].size < this.#partnersMin()) return undefined;
    return first[1].size > (second?.[1].size ?? 0) ? first[0] : undefined;
  }

  #partnersMin(): number {
    return Math.max(2, (this.#dependencies.pool.size - 1) / 2);
  }

  /**
   * Returns, for each worker, the peers with which a fetch has failed. Failures that involve a worker already
   * known to be cut off are left out.
   */
  #partners(nowMs: number): Map<string, Set<string>> {
    const partners = new Map<string, Set<string>>();
    for (const [name, { reader, holder, latestMs }] of this.#pairs) {
      if (nowMs - latestMs > unreachedWindowMs) this.#pairs.delete(name);
      else {
        if (!this.#isCutOff(holder)) addTo(partners, reader, holder);
        if (!this.#isCutOff(reader)) addTo(partners, holder, reader);
      }
    }
    return partners;
  }

  /** Returns whether the worker is cut off. When its quarantine has ended, it gets another chance. */
  #isCutOff(workerId: string): boolean {
    if (!this.#cutOff.has(workerId)) return false;
    if (this.#dependencies.health.isQuarantined(workerId)) return true;
    this.#cutOff.delete(workerId);
    for (const [name, { reader, holder }] of this.#pairs) {
      if (reader === workerId || holder === workerId) this.#pairs.delete(name);
    }
    return false;
  }

  #isNews(reader: string, run: JobRun, { ref, holders }: LocatedOutput): boolean {
    const name = `${ref.stage}/${ref.task}/${ref.attempt}/${ref.epoch}`;
    const readers = run.unfetched.getOrInsert(name, new Set());
    const isFirst = !readers.has(reader);
    readers.add(reader);
    return isFirst || !this.#dependencies.pool.hasOtherThan(new Set([...readers, ...holders]));
  }
}

function locate(run: JobRun, ref: MapOutputRef): LocatedOutput[] {
  const table = run.job.stages[ref.stage];
  const isMade = table?.columns.state[ref.task] === taskDone && table.columns.isWinner(ref);
  if (table === undefined || !isMade) return [];
  const holders = [run.job.workerOf(table, ref.task), run.job.replicaOf(table, ref.task)];
  return [{ ref, holders: holders.filter((holder) => holder !== undefined) }];
}

/**
 * Returns the workers from which no output at all could be fetched. If only one of a worker's many outputs is
 * missing, the file is at fault and not the worker.
 */
function silentHolders(run: JobRun, missing: readonly LocatedOutput[]): string[] {
  const counts = new Map<string, number>();
  for (const { ref, holders } of missing) {
    for (const holder of holders) {
      const name = `${ref.stage}/${holder}`;
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }
  return [...counts].flatMap(([name, count]) => {
    const slash = name.indexOf("/");
    const stage = run.stages[Number(name.slice(0, slash))];
    const holder = name.slice(slash + 1);
    const kept = (stage?.holders?.countOf(holder) ?? 0) + (stage?.replicas?.countOf(holder) ?? 0);
    return count >= kept ? [holder] : [];
  });
}

function addTo(partners: Map<string, Set<string>>, worker: string, partner: string): void {
  const known = partners.get(worker);
  if (known === undefined) partners.set(worker, new Set([partner]));
  else known.add(partner);
}
