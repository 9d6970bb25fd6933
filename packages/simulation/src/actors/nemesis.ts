/** Injects the planned faults into a cluster, and repairs everything at the end. */

import type { FaultPlan } from "../faults.js";
import type { Cluster } from "../machines/cluster.js";
import { anyHost } from "../machines/simulated-network.js";
import type { Chance } from "../world/chance.js";

type Host = Cluster["workers"][number];

const restartMs = { least: 100, most: 2_500 } as const;
const freezeMs = { least: 300, most: 8_000 } as const;
const cutMs = { least: 200, most: 7_000 } as const;
const slowMs = { least: 300, most: 3_000 } as const;
/** The fraction of coordinator faults that hit all coordinators at once. */
const powerCutShare = 0.2;
/** The time that a silenced coordinator gets to reconnect, before the next one fails. */
const recoveryMs = 1_000;
/** A drain that may be too short for the running tasks or the hand-over, and one that is long enough for both. */
const shortDrainMs = { least: 5, most: 2_000 } as const;
const longDrainMs = 60_000;
/** The fraction of slow-downs in which the leader also stalls again and again, and the length of each stall. */
const starvedShare = 0.25;
const stallMs = { least: 50, most: 900 } as const;
const slownessMax = 25;
const slowLinkFactor = 40;
const progressCheckMs = 20;

export class Nemesis {
  readonly #cluster: Cluster;
  readonly #plan: FaultPlan;
  readonly #chance: Chance;
  #isOver = false;
  /** Until when a coordinator is silenced, in a plan that spares the workers. */
  #silentUntilMs = 0;
  /** The hosts that each fault so far has hit. */
  readonly blows: (readonly string[])[] = [];

  constructor(cluster: Cluster, plan: FaultPlan) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#chance = cluster.world.chance("nemesis");
  }

  begin(): void {
    const { killWorkerEveryMs, killLeaderEveryMs, cutEveryMs, slowEveryMs, lossRate, untilMs } = this.#plan;
    const { faults } = this.#cluster.network;
    faults.lossRate = lossRate;
    faults.duplicateRate = lossRate / 2;
    faults.breakRate = lossRate / 5;
    this.#cluster.publishCrashes = this.#plan.publishCrashes;
    this.#cluster.executorCrashes = this.#plan.executorCrashes;
    for (const { disk } of this.#cluster.coordinators) disk.slowness = this.#plan.diskSlowness;
    this.#again(killWorkerEveryMs, () => this.#strike(this.#chance.pick(this.#cluster.workers)));
    this.#again(killLeaderEveryMs, () => this.#whenCommitted(() => this.#strikeCoordinators()));
    this.#again(this.#plan.drainEveryMs, () => this.#drain());
    this.#again(cutEveryMs, () => this.#cut());
    this.#again(slowEveryMs, () => this.#slowDown());
    this.#cluster.world.after(untilMs, () => this.heal());
  }

  /**
   * Kills workers at random points of a job with about this many tasks. The other faults end after a few seconds, when
   * few readers of a long pipeline have finished, so they rarely cause a rollback.
   */
  killThroughout(tasks: number): void {
    if (this.#plan.killWorkerEveryMs === undefined) return;
    const { world, workers, runs } = this.#cluster;
    const chance = world.chance("kills throughout");
    for (let kills = 1 + chance.below(3); kills > 0; kills -= 1) {
      const [started, host] = [chance.below(tasks), chance.pick(workers)];
      const look = (): void => {
        if (runs.size <= started) return void world.after(progressCheckMs, look);
        this.blows.push([host.name]);
        this.#cluster.kill(host, false);
        world.after(chance.between(restartMs.least, restartMs.most), () => this.#cluster.restart(host));
      };
      look();
    }
  }

  /** Ends all faults, and restarts every process that is down. */
  heal(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#cluster.world.note("healed");
    this.#cluster.publishCrashes = 0;
    this.#cluster.executorCrashes = 0;
    this.#cluster.network.healAll();
    for (const host of this.#cluster.hosts) {
      host.slowness = 1;
      this.#cluster.restart(host);
    }
    for (const { disk } of this.#cluster.coordinators) disk.slowness = 1;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  #again(meanMs: number | undefined, strike: () => void): void {
    if (meanMs === undefined) return;
    this.#cluster.world.after(meanMs * this.#chance.between(0.2, 1.8), () => {
      if (this.#isOver) return;
      strike();
      this.#again(meanMs, strike);
    });
  }

  /**
   * Delays half of the faults until just after a coordinator has sent an order or a reply. Such a message
   * must stay true whatever happens next.
   */
  #whenCommitted(strike: () => void): void {
    const { network, world, coordinators } = this.#cluster;
    if (this.#chance.happens(0.5)) {
      strike();
      return;
    }
    const hosts = new Set(coordinators.map(({ name }) => name));
    network.onSent = (host, message) => {
      if (!hosts.has(host) || isSmallTalk(message)) return;
      network.onSent = undefined;
      world.after(0, () => {
        if (!this.#isOver) strike();
      });
    };
  }

  /**
   * Hits the leader, or cuts the power of all coordinators at once. Everything that they have acknowledged
   * must be on their disks.
   */
  #strikeCoordinators(): void {
    if (this.#plan.sparesWorkers) {
      this.#silenceLeader();
      return;
    }
    if (!this.#chance.happens(powerCutShare)) {
      this.#strike(this.#leader());
      return;
    }
    this.blows.push(this.#cluster.coordinators.map(({ name }) => name));
    for (const host of this.#cluster.coordinators) this.#killForAWhile(host, true);
  }

  /** Freezes the leader, cuts its power, or drops the packets from it, to it, or both. None of its connections is closed. */
  #silenceLeader(): void {
    const { world, network } = this.#cluster;
    const leader = this.#leader();
    const { process, name } = leader;
    if (process === undefined || world.nowMs < this.#silentUntilMs) return;
    const forMs = this.#chance.between(freezeMs.least, freezeMs.most);
    this.#silentUntilMs = world.nowMs + forMs + recoveryMs;
    const way = this.#chance.pick(["freeze", "power", "both", "from", "to"] as const);
    world.note(`silence ${name} (${way}) for ${forMs.toFixed(0)} ms`);
    if (way === "freeze") process.freeze(forMs);
    else if (way === "power") this.#cluster.kill(leader, true);
    if (way === "both" || way === "from") network.cut(name, anyHost);
    if (way === "both" || way === "to") network.cut(anyHost, name);
    world.after(forMs, () => {
      network.heal(name, anyHost);
      network.heal(anyHost, name);
      this.#cluster.restart(leader);
    });
  }

  /**
   * Drains a worker while another one stays. Unless the plan has `sparesWorkers`, the sender or the receiver
   * of its outputs may die during the transfer.
   */
  #drain(): void {
    const { world, workers, draining, network } = this.#cluster;
    const staying = workers.filter((host) => host.process?.isAlive === true && !draining.has(host));
    if (staying.length < 2) return;
    const host = this.#chance.pick(staying);
    const { sparesWorkers } = this.#plan;
    const timeoutMs = sparesWorkers
      ? longDrainMs
      : this.#chance.between(shortDrainMs.least, shortDrainMs.most);
    const downMs = this.#chance.between(restartMs.least, restartMs.most);
    this.#cluster.drain(host, timeoutMs, () =>
      world.after(this.#isOver ? 0 : downMs, () => this.#cluster.restart(host)),
    );
    if (sparesWorkers) return;
    this.blows.push([host.name]);
    if (!this.#chance.happens(0.5)) return;
    const moment = this.#chance.pick(["store", "part", "stored", "outputsCopied"]);
    network.onSent = (_host, message) => {
      if ((message as { readonly type?: string }).type !== moment) return;
      network.onSent = undefined;
      world.after(0, () => {
        if (!this.#isOver) this.#strike(this.#chance.pick([...staying, this.#leader()]));
      });
    };
  }

  #killForAWhile(host: Host, isPower: boolean): void {
    if (host.process === undefined) return;
    this.#cluster.kill(host, isPower);
    const forMs = this.#chance.between(restartMs.least, restartMs.most);
    this.#cluster.world.after(forMs, () => this.#cluster.restart(host));
  }

  #leader(): Host {
    return this.#cluster.believedLeader ?? this.#chance.pick(this.#cluster.coordinators);
  }

  #strike(host: Host): void {
    const { world } = this.#cluster;
    const { process } = host;
    if (process === undefined || !process.isAlive || process.isFrozen) return;
    this.blows.push([host.name]);
    if (this.#chance.happens(0.3)) {
      const forMs = this.#chance.between(freezeMs.least, freezeMs.most);
      world.note(`freeze ${process.name} for ${forMs.toFixed(0)} ms`);
      process.freeze(forMs);
      return;
    }
    this.#killForAWhile(host, this.#chance.happens(0.5));
  }

  #cut(): void {
    const { network, world, hosts } = this.#cluster;
    const from = this.#chance.pick(hosts).name;
    const to = this.#chance.pick(hosts).name;
    const isBothWays = this.#chance.happens(0.5);
    if (from === to) return;
    world.note(`cut ${from} ${isBothWays ? "and" : "to"} ${to}`);
    this.blows.push([from, to]);
    network.cut(from, to);
    if (isBothWays) network.cut(to, from);
    world.after(this.#chance.between(cutMs.least, cutMs.most), () => {
      network.heal(from, to);
      network.heal(to, from);
    });
  }

  /** Lets a process run only now and then, as on an overloaded machine. */
  #starve(host: Host, untilMs: number): void {
    const { world } = this.#cluster;
    if (this.#isOver || world.nowMs >= untilMs) return;
    const forMs = this.#chance.between(stallMs.least, stallMs.most);
    world.note(`starve ${host.name} for ${forMs.toFixed(0)} ms`);
    host.process?.freeze(forMs);
    world.after(forMs + this.#chance.between(1, stallMs.least), () => this.#starve(host, untilMs));
  }

  #slowDown(): void {
    const { network, world, hosts, coordinators } = this.#cluster;
    const host = this.#chance.pick(hosts);
    host.slowness = this.#chance.between(2, slownessMax);
    const disk = this.#chance.pick(coordinators).disk;
    disk.slowness = this.#chance.between(2, slownessMax);
    network.faults.delayFactor = this.#chance.between(1, slowLinkFactor);
    world.note(`slow ${host.name}`);
    if (this.#chance.happens(starvedShare))
      this.#starve(this.#leader(), world.nowMs + this.#chance.between(freezeMs.least, freezeMs.most));
    this.blows.push([]);
    world.after(this.#chance.between(slowMs.least, slowMs.most), () => {
      host.slowness = 1;
      disk.slowness = this.#plan.diskSlowness;
      network.faults.delayFactor = 1;
    });
  }
}

const smallTalk: ReadonlySet<string> = new Set([
  "paxos",
  "replicaStatus",
  "replicaHello",
  "heartbeat",
  "welcome",
]);

function isSmallTalk(message: unknown): boolean {
  return smallTalk.has((message as { readonly type?: string }).type ?? "");
}
