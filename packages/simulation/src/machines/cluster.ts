/** A simulated cluster. Each coordinator and worker is the production class, on its own simulated host. */
import { join } from "node:path";
import { Coordinator, type NodeLog } from "@fanfold/coordinator";
import type { ClusterMembers, WorkerToCoordinator } from "@fanfold/protocol";
import type { Member } from "@fanfold/scheduler";
import { pause } from "@fanfold/transport";
import {
  DiskCalls,
  inThisThread,
  listInputs,
  type OutputService,
  outputService,
  publishOutput,
  storageInThisThread,
  WorkerDaemon,
  type WorkerDependencies,
} from "@fanfold/worker";
import { CoordinatorClient } from "fanfold/internal";
import type { Chance } from "../world/chance.js";
import type { World } from "../world/world.js";
import { awaitLock, type HangKind, HeldCalls } from "./held-calls.js";
import { SimulatedDisk } from "./simulated-disk.js";
import { executorStarter } from "./simulated-executor.js";
import { SimulatedNetwork } from "./simulated-network.js";
import { SimulatedPaths } from "./simulated-paths.js";
import { SimulatedProcess } from "./simulated-process.js";
import type { Impurities, UserCode } from "./user-code.js";

const coordinatorPort = 7101;
const joinPauseMs = 200;
export const clusterToken = "simulated";
/** How long listing an input and publishing an output take. */
const storageMs = { least: 1, most: 60 } as const;

export interface ClusterOptions {
  readonly coordinators: number;
  readonly workers: number;
  readonly slots: number;
  readonly taskLength: number;
  readonly leaseMs: number;
  /** A real folder for the workers' segments. */
  readonly dir: string;
  /** The job's input paths. */
  readonly inputs: readonly string[];
  readonly hangs?: HangKind | undefined;
  /** The `--election-timeout` of each coordinator that has one, by name. */
  readonly electionTimeoutsMs?: Readonly<Record<string, number>>;
}

interface Host {
  readonly name: string;
  lives: number;
  process: SimulatedProcess | undefined;
  slowness: number;
}

interface CoordinatorHost extends Host {
  readonly disk: SimulatedDisk;
  /**
   * Whether the coordinator has started before. Its data folder then knows the members, so it needs no list
   * of them.
   */
  hasStarted: boolean;
  isRemoved: boolean;
}

export class Cluster {
  readonly world: World;
  readonly network: SimulatedNetwork;
  /** All coordinators, the original ones first, including removed ones. */
  readonly coordinators: CoordinatorHost[];
  /** How often each task has begun to run, by stage and number. */
  readonly runs: Map<string, number> = new Map();
  /** The tasks that have begun on each worker. */
  readonly tasksOf: Map<string, Set<string>> = new Map();
  readonly workers: readonly Host[];
  /** The number of publications that are still to be interrupted, each at a random step. */
  publishCrashes = 0;
  /** The number of executors that are still to crash during a task. */
  executorCrashes = 0;
  readonly impurities: Impurities = new Map();
  readonly heldCalls: HeldCalls | undefined;
  readonly #paths: SimulatedPaths;
  readonly #options: ClusterOptions;
  readonly #code: UserCode;
  readonly #chance: Chance;
  readonly #crashChance: Chance;
  /** The duration of an attempt that starts now, as a multiple of the usual one. */
  taskLength: number;
  /** The workers that are leaving. */
  readonly draining: Set<Host> = new Set();
  readonly #daemons = new Map<Host, WorkerDaemon>();
  #leader: CoordinatorHost | undefined;

  constructor(world: World, options: ClusterOptions, code: UserCode) {
    this.world = world;
    this.#options = options;
    this.#paths = new SimulatedPaths({ ...options, jobFile: code.jobFile });
    this.#code = code;
    this.heldCalls = options.hangs && new HeldCalls(world, options.hangs);
    this.#chance = world.chance("cluster");
    this.#crashChance = world.chance("executor crashes");
    this.coordinators = names("c", options.coordinators).map((name) => this.#coordinatorHost(name));
    this.taskLength = options.taskLength;
    this.workers = names("w", options.workers).map(hostOf);
    // Coordinators see no files of others, and so never need a real path.
    const isCoordinator = (host: string): boolean => /^c\d+$/.test(host);
    this.network = new SimulatedNetwork(world, {
      leaving: (host, message) => (isCoordinator(host) ? message : this.#paths.leaving(message)),
      entering: (host, message) => (isCoordinator(host) ? message : this.#paths.entering(message)),
    });
  }

  /** The addresses of the original coordinators. Workers and clients are given no others. */
  get urls(): readonly string[] {
    return names("c", this.#options.coordinators).map(urlOf);
  }

  /** Starts a coordinator that asks to join, and returns its id and address. */
  startNewcomer(): Member {
    const host = this.#coordinatorHost(`c${this.coordinators.length + 1}`);
    this.coordinators.push(host);
    this.startCoordinator(host);
    return { id: host.name, url: urlOf(host.name) };
  }

  get hosts(): readonly Host[] {
    return [...this.coordinators, ...this.workers];
  }

  /** The slots of all workers. */
  get slots(): number {
    return this.#options.workers * this.#options.slots;
  }

  /** The coordinator that last reported being the leader. */
  get believedLeader(): CoordinatorHost | undefined {
    return this.#leader;
  }

  dataDirOf(worker: Host): string {
    return join(this.#options.dir, worker.name);
  }

  start(): void {
    for (const host of this.coordinators) this.startCoordinator(host);
    for (const host of this.workers) this.startWorker(host);
  }

  process(name: string): SimulatedProcess {
    return new SimulatedProcess({ name, host: name }, this.world, this.network);
  }

  startCoordinator(host: CoordinatorHost): void {
    const process = this.#begin(host);
    const { surroundings } = process;
    const founders = new Map(names("c", this.#options.coordinators).map((name) => [name, urlOf(name)]));
    const entry = founders.has(host.name) ? { peers: founders } : { join: () => this.#membersFor(process) };
    const replica = { id: host.name, dataDir: this.dataDirOf(host), ...(host.hasStarted ? {} : entry) };
    const fail = (error: Error): void => {
      if (process.isAlive) this.world.fail(new Error(`coordinator ${host.name} ended: ${error.message}`));
    };
    const electionTimeoutMs = this.#options.electionTimeoutsMs?.[host.name];
    Coordinator.start(
      {
        host: host.name,
        port: coordinatorPort,
        token: clusterToken,
        replica,
        electionTimeoutMs,
        ...this.#timing(),
      },
      {
        log: this.#logOf(process, () => {
          this.#leader = host;
        }),
        surroundings,
        openFiles: () => Promise.resolve(host.disk.mount(surroundings.clock)),
        onFatal: fail,
        onRemoved: () => {
          host.isRemoved = true;
          this.world.after(0, () => this.kill(host, false));
        },
      },
    ).then(() => {
      host.hasStarted = true;
    }, fail);
  }

  async #membersFor({ surroundings }: SimulatedProcess): Promise<ClusterMembers> {
    for (;;) {
      const view = await CoordinatorClient.describe({
        coordinators: this.urls,
        token: clusterToken,
        surroundings,
      }).catch(() => undefined);
      if (view?.isLeader === true)
        return {
          clusterId: view.clusterId,
          formerClusters: [],
          members: view.replicas.map(({ id, url }) => ({ id, url })),
        };
      await pause(surroundings.clock, joinPauseMs);
    }
  }

  #coordinatorHost(name: string): CoordinatorHost {
    const disk = new SimulatedDisk(this.world.chance(`${name} disk`));
    return { ...hostOf(name), disk, hasStarted: false, isRemoved: false };
  }

  startWorker(host: Host): void {
    const process = this.#begin(host);
    const { surroundings } = process;
    const { world, network, impurities } = this;
    const daemon = new WorkerDaemon(
      {
        name: host.name,
        slots: this.#options.slots,
        coordinators: this.urls,
        token: clusterToken,
        dataDir: this.dataDirOf(host),
        host: host.name,
        hostId: host.name,
        cwd: this.#options.dir,
        env: {},
      },
      {
        log: this.#logOf(process, () => undefined),
        surroundings,
        startExecutor: executorStarter({
          world,
          network,
          daemon: process,
          code: this.#code,
          impurities,
          heldCalls: this.heldCalls,
          slowness: () => host.slowness * this.taskLength,
          onAttempt: (executor, task) => {
            this.runs.set(task, (this.runs.get(task) ?? 0) + 1);
            this.tasksOf.getOrInsert(host.name, new Set()).add(task);
            this.#mayCrash(executor);
          },
        }),
        ...this.#filesOf(host, process),
      },
    );
    daemon.start().catch((error: unknown) => this.world.fail(error as Error));
    this.#daemons.set(host, daemon);
  }

  /** Stops a worker as SIGTERM does, and calls `onGone` when it has left by itself. */
  drain(host: Host, timeoutMs: number, onGone: () => void): void {
    const { process } = host;
    const daemon = this.#daemons.get(host);
    if (process === undefined || daemon === undefined) return;
    this.world.note(`drain ${process.name} within ${timeoutMs.toFixed(0)} ms`);
    this.draining.add(host);
    process.onEnd(() => this.draining.delete(host));
    const leave = async (): Promise<void> => {
      await daemon.drain(timeoutMs);
      if (!process.isAlive) return;
      await this.world.work(() => daemon.close());
      this.world.note(`${process.name} has left`);
      process.end();
      onGone();
    };
    process.enter(() => void leave().catch((error: unknown) => this.world.fail(error as Error)));
  }

  /** Kills a host's process. With `isPower`, the host goes silent too, so its connections are not closed. */
  kill(host: Host, isPower: boolean): void {
    this.world.note(`kill ${host.process?.name ?? host.name}${isPower ? " by power cut" : ""}`);
    if (isPower) this.network.silence(host.name, true);
    host.process?.end();
    host.process = undefined;
    if (isPower && "disk" in host) (host as CoordinatorHost).disk.cutPower();
  }

  restart(host: Host): void {
    if (host.process?.isAlive === true || (host as Partial<CoordinatorHost>).isRemoved === true) return;
    this.network.silence(host.name, false);
    this.world.note(`start ${host.name}`);
    if ("disk" in host) this.startCoordinator(host as CoordinatorHost);
    else this.startWorker(host);
  }

  /** Returns timings that are proportional to the lease, as the defaults are. */
  #timing(): {
    readonly heartbeatIntervalMs: number;
    readonly leaseMs: number;
    readonly reconnectGraceMs: number;
  } {
    const { leaseMs } = this.#options;
    return { leaseMs, heartbeatIntervalMs: leaseMs / 10, reconnectGraceMs: leaseMs / 5 };
  }

  #begin(host: Host): SimulatedProcess {
    host.lives += 1;
    const name = `${host.name}#${host.lives}`;
    const process = new SimulatedProcess({ name, host: host.name }, this.world, this.network);
    host.process = process;
    return process;
  }

  #filesOf(host: Host, process: SimulatedProcess): Pick<WorkerDependencies, "storage" | "files" | "fitness"> {
    const [storage, held] = [storageInThisThread(this.#outputsOf(process)), this.heldCalls];
    if (held === undefined) return { storage };
    const threads = new Map<string, ReturnType<typeof storage.of>>();
    const of: typeof storage.of = (owner) =>
      threads.getOrInsertComputed(owner, () => held.inThread(process, storage.of(owner), owner));
    const files = held.inThread(process, inThisThread(new DiskCalls(this.dataDirOf(host))));
    return { storage: { ...storage, of }, files, fitness: held.fitnessOf(process) };
  }

  #outputsOf(process: SimulatedProcess): OutputService {
    const { clock } = process.surroundings;
    const { world } = this;
    const takesTime = (): Promise<void> =>
      pause(clock, this.#chance.between(storageMs.least, storageMs.most));
    return {
      listInputs: async (order) => {
        await takesTime();
        return withoutRealTimes(
          await world.work(() =>
            listInputs(order, async () => ({ splits: this.#code.ownSplits, sinks: {} })),
          ),
        );
      },
      checkStorage: async (order) => {
        await takesTime();
        return withoutRealTimes(await world.work(() => outputService.checkStorage(order)));
      },
      publishOutput: async (order, recordsDir) => {
        await takesTime();
        if (order.step === "commit" && this.heldCalls !== undefined) await awaitLock(order, clock);
        const publish = (afterStep: ((step: string) => unknown) | undefined): Promise<WorkerToCoordinator> =>
          publishOutput(order, recordsDir, { warn: () => undefined, afterStep });
        const answer = await (this.heldCalls?.inSteps(process, order.jobId, publish) ??
          world.work(() => publish(this.#crashOf(process))));
        await takesTime();
        return answer;
      },
      discardOutput: (out, jobId) => outputService.discardOutput(out, jobId),
    };
  }

  /** May crash an executor during its attempt, if crashes are still due. */
  #mayCrash(executor: SimulatedProcess): void {
    if (this.executorCrashes === 0 || !this.#crashChance.happens(crashShare)) return;
    this.executorCrashes -= 1;
    this.world.note(`${executor.name} dies of its task`);
    this.world.after(this.#crashChance.between(1, 10), () => executor.end());
  }

  /** Returns a hook that kills the process at a random step of its publication, if a crash is still due. */
  #crashOf(process: SimulatedProcess): ((step: string) => void) | undefined {
    if (this.publishCrashes === 0) return undefined;
    this.publishCrashes -= 1;
    let left = this.#chance.below(publishStepsMax);
    return (step) => {
      left -= 1;
      if (left !== 0) return;
      this.world.note(`${process.name} dies after: ${step}`);
      this.world.after(0, () => process.end());
      throw new Error(`the worker died after: ${step}`);
    };
  }

  #logOf(process: SimulatedProcess, onLeading: () => void): NodeLog {
    const write = (_fields: object, message: string): void => {
      if (process.isAlive)
        this.world.note(`${process.name} says ${this.#paths.leaving(message.split("\n", 1)[0] ?? "")}`);
    };
    return {
      debug: () => undefined,
      info: (fields, message) => {
        if (message === "leading") onLeading();
        write(fields, message);
      },
      warn: write,
      error: write,
    };
  }
}

/** The fraction of attempts that crash while executor crashes are due. */
const crashShare = 0.2;

/**
 * The range from which the step of a crash during publication is drawn. It exceeds the steps of a small
 * publication, so some planned crashes never happen.
 */
const publishStepsMax = 14;

/**
 * Removes the input's real paths and times from a worker's answer. They must not reach the log, where they
 * would change the course of a seed.
 */
function withoutRealTimes(answer: WorkerToCoordinator): WorkerToCoordinator {
  if (!("view" in answer) || answer.view === undefined) return answer;
  return { ...answer, view: { ...answer.view, digest: `${answer.view.files}`, newestMs: 0 } };
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

function urlOf(name: string): string {
  return `ws://${name}:${coordinatorPort}`;
}

function hostOf(name: string): Host {
  return { name, lives: 0, process: undefined, slowness: 1 };
}
