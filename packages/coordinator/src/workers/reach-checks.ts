/**
 * Finds the workers that other workers cannot dial, such as those behind NAT. A worker that joins is dialled by a few on other
 * hosts, and dials them in turn. Failed dials are repeated, because networks change.
 *
 * A failure may be the fault of either side. So it counts only if nobody has reached the worker, or if the one that failed is
 * itself reached by all that have tried.
 */
import { type Backoff, backoffMs } from "@fanfold/job";
import type { Probe, Probed } from "@fanfold/protocol";
import type { Reach, WorkerInfo } from "@fanfold/scheduler";
import type { Clock } from "@fanfold/transport";

const partnersMax = 3;
/** How long to wait for a worker's report of a dial. The dial itself fails after 5 s without an answer. */
const answerTimeoutMs = 10_000;
/** The pause before a failed dial is repeated. It doubles each time. */
const retry: Backoff = { firstMs: 2_000, maxMs: 60_000 };

export interface ReachChecksDependencies {
  readonly clock: Clock;
  workers(): readonly WorkerInfo[];
  send(workerId: string, probe: Probe): void;
  onChange(workerId: string, reach: Reach): void;
}

interface Dial {
  /** Whether the dial succeeded; `undefined` until the first answer. */
  isReached: boolean | undefined;
  /** When the dial is repeated, unless it has succeeded. */
  dueMs: number;
  answers: number;
}

interface Target {
  readonly info: WorkerInfo;
  /** The dials to this worker, by the id of the worker that dials. */
  readonly dials: Map<string, Dial>;
  reach: Reach;
}

export class ReachChecks {
  readonly #with: ReachChecksDependencies;
  readonly #targets = new Map<string, Target>();

  constructor(dependencies: ReachChecksDependencies) {
    this.#with = dependencies;
  }

  /** Starts the checks of a worker that has joined, and returns what is known of it. */
  joined(info: WorkerInfo): Reach {
    const target = this.#targets.getOrInsertComputed(info.workerId, () => ({
      info,
      dials: new Map(),
      reach: "open",
    }));
    for (const partner of target.dials.size === 0 ? this.#partnersOf(target) : []) {
      this.#dial(info.workerId, partner);
      this.#dial(partner.info.workerId, target);
    }
    target.reach = this.#verdictOn(target);
    return target.reach;
  }

  /** Call it at every heartbeat. */
  tick(): void {
    const present = new Set(this.#with.workers().map(({ workerId }) => workerId));
    for (const workerId of this.#targets.keys()) if (!present.has(workerId)) this.#targets.delete(workerId);
    const nowMs = this.#with.clock.elapsedMs();
    for (const target of this.#targets.values()) {
      const hadDials = target.dials.size > 0;
      for (const [from, { isReached, dueMs }] of target.dials) {
        if (!present.has(from)) target.dials.delete(from);
        else if (isReached !== true && nowMs >= dueMs) this.#dial(from, target);
      }
      if (hadDials && target.dials.size === 0)
        for (const { info } of this.#partnersOf(target)) this.#dial(info.workerId, target);
      this.#judge(target);
    }
  }

  answered(from: string, { probe, unreached = [] }: Probed): void {
    const target = this.#targets.get(probe);
    const dial = target?.dials.get(from);
    if (target === undefined || dial === undefined) return;
    // A worker with the target's own address does not count: two private networks may use the same address,
    // and the worker has then reached only itself.
    dial.isReached =
      unreached.length === 0 && this.#targets.get(from)?.info.shuffleUrl !== target.info.shuffleUrl;
    dial.dueMs = this.#with.clock.elapsedMs() + backoffMs(retry, dial.answers);
    dial.answers += 1;
    this.#judge(target);
  }

  isEdge(workerId: string): boolean {
    return this.#targets.get(workerId)?.reach === "edge";
  }

  /** Call it when a term ends. */
  clear(): void {
    this.#targets.clear();
  }

  /**
   * Chooses workers on other hosts to dial this one. It prefers the newest, which have had the fewest checks,
   * but includes at least one that is known to be reachable.
   */
  #partnersOf({ info }: Target): Target[] {
    const others = [...this.#targets.values()].filter((other) => other.info.hostId !== info.hostId);
    const open = others.findLast((other) => this.#isReachedByAll(other.info.workerId));
    const latest = others
      .filter((other) => other !== open)
      .slice(open === undefined ? -partnersMax : 1 - partnersMax);
    return open === undefined ? latest : [open, ...latest];
  }

  #dial(from: string, { info: { workerId, shuffleUrl }, dials }: Target): void {
    const dueMs = this.#with.clock.elapsedMs() + answerTimeoutMs;
    dials.set(from, { isReached: undefined, answers: 0, ...dials.get(from), dueMs });
    this.#with.send(from, {
      type: "probe",
      probe: workerId,
      step: "reach",
      path: "",
      peers: [{ workerId, url: shuffleUrl }],
    });
  }

  #judge(target: Target): void {
    const reach = this.#verdictOn(target);
    if (reach === target.reach) return;
    target.reach = reach;
    this.#with.onChange(target.info.workerId, reach);
  }

  #verdictOn({ dials, reach }: Target): Reach {
    // No worker on another host has to reach it yet. An earlier "edge" verdict is kept for the next one that
    // joins.
    if (dials.size === 0) return reach === "edge" ? reach : "open";
    const all = [...dials];
    if (all.some(([from, { isReached }]) => isReached === false && this.#isReachedByAll(from))) return "edge";
    if (all.some(([, { isReached }]) => isReached === true)) return "open";
    return reach === "edge" || all.every(([, { isReached }]) => isReached === false) ? "edge" : "unknown";
  }

  #isReachedByAll(workerId: string): boolean {
    const results = [...(this.#targets.get(workerId)?.dials.values() ?? [])].map(
      ({ isReached }) => isReached,
    );
    return results.includes(true) && !results.includes(false);
  }
}
