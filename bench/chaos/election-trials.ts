/** Measures elections among three idle coordinators: after a kill, a freeze and a short pause, and on slow disks. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { quantile } from "../speed/statistics.js";
import { Fleet, type Member } from "./fleet.js";
import { isWhole, until } from "./silence-trial.js";

export const silenceGoalMs = 3_000;
const killGoalMs = 1_000;
const shortPauseMs = 700;
/** An election that a fault causes begins within this time. */
const calmMs = 2_000;

export interface ElectionOptions {
  readonly dir: string;
  readonly trials: number;
  /** The times of a sync on slow disks. */
  readonly syncsMs: readonly number[];
}

/** Prints a line for each kind of fault, and returns whether all goals are met. */
export async function measureElections({ dir, trials, syncsMs }: ElectionOptions): Promise<boolean> {
  setSyncMs(dir, 0);
  const fleet = await Fleet.start({ dir, coordinators: 3, workers: 0, slots: 0, preload: slowSyncs(dir) });
  const faults = new LeaderFaults(fleet, dir);
  const kinds = [
    { name: "killed", goalMs: killGoalMs, terms: 1, cause: (leader: Member) => faults.kill(leader, 0) },
    { name: "frozen", goalMs: silenceGoalMs, terms: 1, cause: (leader: Member) => faults.freeze(leader) },
    {
      name: `paused for ${shortPauseMs} ms`,
      goalMs: 0,
      terms: 0,
      cause: (leader: Member) => faults.pause(leader),
    },
    ...syncsMs.map((syncMs) => ({
      name: `killed, ${syncMs} ms per sync`,
      goalMs: slowGoalMs(syncMs),
      terms: 1,
      cause: (leader: Member) => faults.kill(leader, syncMs),
    })),
  ];
  let isMet = true;
  try {
    for (const { name, goalMs, terms, cause } of kinds) {
      const timesMs: number[] = [];
      let elections = 0;
      for (let trial = 0; trial < trials; trial += 1) {
        const leader = await faults.settledLeader();
        const before = faults.terms();
        timesMs.push(await cause(leader));
        elections += faults.terms() - before;
      }
      const [median, most] = [quantile(timesMs, 0.5), Math.max(...timesMs)];
      const times = `, a leader after ${median.toFixed(0)} ms (median), ${most.toFixed(0)} ms (at most; goal ${goalMs})`;
      console.log(`${name}: ${trials} trials, ${elections} elections${terms > 0 ? times : ""}`);
      isMet &&= most <= goalMs && elections === terms * trials;
    }
  } finally {
    await fleet.stop();
  }
  return isMet;
}

/** Each fault returns the time until a new leader has committed a command, or 0 if it expects no new leader. */
class LeaderFaults {
  readonly #fleet: Fleet;
  readonly #dir: string;

  constructor(fleet: Fleet, dir: string) {
    this.#fleet = fleet;
    this.#dir = dir;
  }

  /** Returns how many terms have begun. */
  terms(): number {
    const logs = this.#fleet.coordinators.map(({ name }) =>
      readFileSync(join(this.#dir, `${name}.log`), "utf8"),
    );
    return logs.join("").split('"leading"').length - 1;
  }

  async settledLeader(): Promise<Member> {
    await until("all coordinators are up", () => isWhole(this.#fleet).catch(() => false));
    await sleep(calmMs);
    const leader = await this.#fleet.leader(performance.now() + calmMs);
    if (leader === undefined) throw new Error("no coordinator leads");
    return leader;
  }

  async kill(leader: Member, syncMs: number): Promise<number> {
    setSyncMs(this.#dir, syncMs);
    const [tookMs] = await Promise.all([this.#nextTerm(syncMs), leader.kill()]);
    // The new leader must stay while the last writes of its rival end.
    await sleep(calmMs + 2 * syncMs);
    setSyncMs(this.#dir, 0);
    await sleep(syncMs);
    leader.start();
    return tookMs;
  }

  async freeze(leader: Member): Promise<number> {
    const heal = this.#fleet.silence(leader, "freeze");
    return await this.#nextTerm(0).finally(heal);
  }

  async pause(leader: Member): Promise<number> {
    const heal = this.#fleet.silence(leader, "freeze");
    await sleep(shortPauseMs).finally(heal);
    await sleep(calmMs);
    return 0;
  }

  async #nextTerm(syncMs: number): Promise<number> {
    const [before, beganMs] = [this.terms(), performance.now()];
    await until("a new term begins", () => this.terms() > before, 3 * slowGoalMs(syncMs));
    return performance.now() - beganMs;
  }
}

function slowGoalMs(syncMs: number): number {
  return 5_000 + 12 * syncMs;
}

function setSyncMs(dir: string, syncMs: number): void {
  writeFileSync(join(dir, "sync-ms"), String(syncMs));
}

/** Returns a script that delays each sync of its process as `setSyncMs` says. */
function slowSyncs(dir: string): string {
  return `const fs = require("node:fs");
const path = ${JSON.stringify(join(dir, "sync-ms"))};
fs.promises.open(path).then((handle) => {
  const prototype = Object.getPrototypeOf(handle);
  for (const name of ["sync", "datasync"]) {
    const sync = prototype[name];
    prototype[name] = async function () {
      const delayMs = Number(fs.readFileSync(path, "utf8"));
      if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs));
      return sync.call(this);
    };
  }
  return handle.close();
});
`;
}
