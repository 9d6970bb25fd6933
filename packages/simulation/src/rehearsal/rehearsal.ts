/**
 * Rehearses the control of a large sort in virtual time, from the listing to the commit. No data moves. The planner, three
 * coordinators, their log, the codecs, the workers' links and the publication are the real ones.
 *
 * One worker in a hundred loses its power during the maps, and again during the reduces. The leader loses its power
 * during the maps, and again while it sends the order to publish. All are replaced after a while.
 */
import { join } from "node:path";
import { memoryUsage } from "node:process";
import { Coordinator, type CoordinatorInside, type NodeLog } from "@fanfold/coordinator";
import { isPage, type WorkerToCoordinator } from "@fanfold/protocol";
import { isFinalState, type JobSummary, type SchedulerInput } from "@fanfold/scheduler";
import { readManifest } from "@fanfold/stores";
import { pause } from "@fanfold/transport";
import { outputService } from "@fanfold/worker";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { SimulatedDisk } from "../machines/simulated-disk.js";
import { SimulatedNetwork } from "../machines/simulated-network.js";
import { SimulatedProcess } from "../machines/simulated-process.js";
import { Trace } from "../world/trace.js";
import { World } from "../world/world.js";
import { HollowSort } from "./hollow-sort.js";
import { HollowWorker, type StorageOrder } from "./hollow-worker.js";
import { MessageMeter } from "./message-meter.js";
import { MeteredProcess } from "./metered-process.js";

const token = "rehearsal";
const port = 7101;
const peers: ReadonlyMap<string, string> = new Map(
  ["c1", "c2", "c3"].map((id) => [id, `ws://${id}:${port}`]),
);
const coordinators: readonly string[] = [...peers.values()];
const failingShare = 0.01;
const replacementMs = 15_000;
const pollMs = 1_000;
/** The progress names steps from this length on. */
const toldStepMs = 200;
/** A job that finishes no task for this long counts as hung. */
const hangMs = 3_600_000;

export interface RehearsalOptions {
  readonly inputBytes: number;
  readonly workers: number;
  readonly slots: number;
  /** The average speed of a slot. */
  readonly bytesPerMs: number;
  readonly seed: number;
  /** An empty folder on a file system with sparse files. */
  readonly dir: string;
  onProgress?(text: string): void;
}

export interface RehearsalResult {
  readonly tasks: Readonly<Record<string, number>>;
  /** The files and bytes in the published manifest. */
  readonly published: { readonly files: number; readonly bytes: number };
  readonly virtualMs: number;
  readonly killed: { readonly workers: number; readonly leaders: number };
  readonly terms: number;
  /** The CPU time of whichever coordinator led, and its longest event. */
  readonly leaderCpuMs: number;
  readonly longestStepMs: number;
  /** The size of the largest message of each type. */
  readonly largestBytes: ReadonlyMap<string, number>;
  readonly servedBytes: number;
  /** The largest size of this process without the files of the simulated disks, sampled every virtual second. */
  readonly memoryBytes: number;
  /** The workers that a leader gave up, or whose lease ended, while they ran. */
  readonly takenForLost: readonly string[];
}

/** @throws if the job fails or hangs */
export function rehearse(options: RehearsalOptions): Promise<RehearsalResult> {
  return new Rehearsal(options).run();
}

/** Keeps nothing. Real CPU time decides the course of a rehearsal, so it cannot be replayed. */
class NoTrace extends Trace {
  override add(): void {
    // Hashing millions of lines would count as the coordinators' time.
  }
}

interface Replica {
  readonly id: string;
  readonly disk: SimulatedDisk;
  process?: SimulatedProcess;
  inside?: CoordinatorInside;
}

class Rehearsal {
  readonly #options: RehearsalOptions;
  readonly #world: World;
  readonly #network: SimulatedNetwork;
  readonly #meter = new MessageMeter();
  readonly #sort: HollowSort;
  readonly #workers = new Map<string, SimulatedProcess>();
  readonly #takenForLost = new Set<string>();
  readonly #killed = { workers: 0, leaders: 0 };
  /** The faults that are still to come, each when a stage of this kind has done this share of its tasks. */
  readonly #faults = [
    { kind: "map", share: 0.3, strike: () => this.#killWorkers() },
    { kind: "map", share: 0.6, strike: () => this.#killLeader() },
    { kind: "reduce", share: 0.3, strike: () => this.#killWorkers() },
  ];
  #leader: Replica | undefined;
  readonly #disks = new Set<SimulatedDisk>();
  #memoryBytes = 0;
  #terms = 0;
  #leaderCpuMs = 0;
  #longestStepMs = 0;
  #hasPublicationBegun = false;
  #checked: Promise<WorkerToCoordinator> | undefined;
  #ended: JobSummary | undefined;
  #progress = { text: "", atMs: 0 };

  constructor(options: RehearsalOptions) {
    this.#options = options;
    this.#world = new World(options.seed, new NoTrace(false));
    this.#network = new SimulatedNetwork(this.#world);
    this.#network.onSent = (host, message) => this.#sent(host, message);
    this.#sort = new HollowSort(options.dir, options.inputBytes, this.#world.chance("keys"));
  }

  async run(): Promise<RehearsalResult> {
    const world = this.#world;
    for (const id of peers.keys()) this.#startCoordinator({ id, disk: new SimulatedDisk(world.chance(id)) });
    for (let count = 0; count < this.#options.workers; count += 1)
      world.after(world.chance(`start ${count}`).between(0, pollMs), () => this.#startWorker());
    this.#follow().catch((error: Error) => world.fail(error));
    await world.run(() => this.#ended !== undefined || world.nowMs > this.#progress.atMs + hangMs, Infinity);
    const job = this.#ended;
    if (job === undefined) throw new Error(`the job hangs: ${this.#progress.text}`);
    if (job.state !== "succeeded") throw new Error(`the job has ${job.state}: ${job.error?.message}`);
    const { files } = (await readManifest(this.#sort.spec.out!))!;
    if (files.length !== job.outputs.length)
      throw new Error(`${files.length} files are published, but the job lists ${job.outputs.length}`);
    return {
      tasks: Object.fromEntries(job.stages.map(({ kind, tasks }) => [kind, tasks])),
      published: { files: files.length, bytes: files.reduce((sum, { bytes }) => sum + bytes, 0) },
      virtualMs: world.nowMs,
      killed: this.#killed,
      terms: this.#terms,
      leaderCpuMs: this.#leaderCpuMs,
      longestStepMs: this.#longestStepMs,
      largestBytes: this.#meter.largestBytes,
      servedBytes: this.#meter.servedBytes,
      memoryBytes: this.#memoryBytes,
      takenForLost: [...this.#takenForLost],
    };
  }

  #startCoordinator(replica: Replica): void {
    const [{ id, disk }, world] = [replica, this.#world];
    const onStep = (cpuMs: number): void => {
      if (cpuMs >= toldStepMs) this.#tell(`a step of ${id} took ${cpuMs.toFixed(0)} ms`);
      if (this.#leader !== replica) return;
      this.#leaderCpuMs += cpuMs;
      this.#longestStepMs = Math.max(this.#longestStepMs, cpuMs);
    };
    const place = { name: `${id}#${this.#killed.leaders}`, host: id };
    const process = new MeteredProcess(onStep, place, world, this.#network);
    const known = replica.process === undefined && { peers };
    replica.process = process;
    this.#disks.add(disk);
    const ignore = (): void => undefined;
    const info: NodeLog["info"] = (_fields, message) => {
      if (message !== "leading") return;
      [this.#leader, this.#terms] = [replica, this.#terms + 1];
      this.#tell(`${id} leads`);
    };
    const fail = (error: Error): void => world.fail(error);
    Coordinator.start(
      { host: id, port, token, replica: { id, dataDir: join(this.#options.dir, id), ...known } },
      {
        log: { debug: ignore, info, warn: ignore, error: (_fields, message) => fail(new Error(message)) },
        surroundings: this.#meter.around(process.surroundings),
        openFiles: () => Promise.resolve(disk.mount(process.surroundings.clock)),
        watcher: {
          start: (inside) => Object.assign(replica, { inside }),
          notice: (event) =>
            event.type === "told" && this.#leader === replica ? this.#told(event.input) : undefined,
          serve: ignore,
          close: ignore,
        },
        onFatal: fail,
      },
    ).catch(fail);
  }

  #told(input: SchedulerInput): void {
    const command = input.type === "decided" ? input.command : undefined;
    // A new leader gives up the workers that do not join it in time, which only the log shows.
    const lost =
      input.type === "workerLost" ? [input.workerId] : command?.type === "fleetChanged" ? command.left : [];
    for (const workerId of lost) if (this.#workers.get(workerId)?.isAlive) this.#takenForLost.add(workerId);
    if (command?.type !== "tasksFinished") return;
    const [fault] = this.#faults;
    const [job] = this.#leader?.inside?.table().jobs() ?? [];
    const stage = job?.stages.find(({ stage: { kind } }) => kind === fault?.kind);
    if (fault === undefined || stage === undefined || stage.done < fault.share * stage.tasks) return;
    this.#faults.shift();
    this.#world.after(0, fault.strike);
  }

  #sent(host: string, message: unknown): void {
    const { type, message: bytes } = message as { readonly type?: string; readonly message?: Uint8Array };
    // The simulated network does not encode these, because they are bytes already.
    if (type === "paxos") this.#meter.note(message, bytes!.length);
    const isOrder = type === "publishOutput" || (isPage(message) && message.list === "publishOutput.winners");
    if (!isOrder || this.#hasPublicationBegun || host !== this.#leader?.id) return;
    this.#hasPublicationBegun = true;
    this.#world.after(0, () => this.#killLeader());
  }

  #startWorker(): void {
    const workerId = `worker-${this.#workers.size + 1}`;
    const process = new SimulatedProcess({ name: workerId, host: workerId }, this.#world, this.#network);
    this.#workers.set(workerId, process);
    new HollowWorker({
      ...{ workerId, coordinators, token, slots: this.#options.slots, sort: this.#sort },
      surroundings: this.#meter.around(process.surroundings),
      bytesPerMs: this.#options.bytesPerMs,
      chance: this.#world.chance(`${workerId} attempts`),
      onStorageOrder: (order, answer) => {
        this.#world
          .work(() => this.#carryOut(order))
          .then(
            (done) => process.enter(() => answer(done)),
            (error: Error) => this.#world.fail(error),
          );
      },
      onLeaseLost: () => this.#takenForLost.add(workerId),
    });
  }

  async #carryOut(order: StorageOrder): Promise<WorkerToCoordinator> {
    if (order.type === "listInputs") return outputService.listInputs(order);
    if (order.type === "publishOutput") return outputService.publishOutput(order, "");
    // All workers see the same files, so one look serves them all.
    this.#checked ??= outputService.checkStorage(order);
    const checked = await this.#checked;
    return checked.type === "storageChecked" ? { ...checked, check: order.check } : checked;
  }

  #killWorkers(): void {
    const alive = [...this.#workers.values()].filter(({ isAlive }) => isAlive);
    for (const process of alive.slice(0, Math.ceil(failingShare * alive.length))) {
      this.#cutPower(process);
      this.#killed.workers += 1;
      this.#world.after(replacementMs, () => this.#startWorker());
    }
  }

  #killLeader(): void {
    const replica = this.#leader!;
    this.#cutPower(replica.process!);
    replica.disk.cutPower();
    this.#killed.leaders += 1;
    // The next fault must leave a majority.
    this.#world.after(Math.min(replacementMs, this.#world.nowMs / 10), () => {
      this.#network.silence(replica.id, false);
      this.#startCoordinator(replica);
    });
  }

  #cutPower(process: SimulatedProcess): void {
    this.#network.silence(process.host, true);
    process.end();
  }

  /** Submits the job once the workers have joined, and asks for it until it is over. */
  async #follow(): Promise<void> {
    const process = new SimulatedProcess({ name: "client", host: "client" }, this.#world, this.#network);
    const surroundings = this.#meter.around(process.surroundings);
    const { spec, code } = this.#sort;
    const rest = (): Promise<void> => pause(surroundings.clock, pollMs);
    do await rest();
    while ((this.#leader?.inside?.describeWorkers().length ?? 0) < this.#options.workers);
    while (this.#ended === undefined) {
      try {
        const client = await CoordinatorClient.connect({ coordinators, token, surroundings });
        await client.request({ type: "putBundle", digest: spec.bundle, code });
        const accepted = await client.request({ type: "submit", key: "rehearsal", spec });
        while (accepted.type === "accepted" && this.#ended === undefined) {
          const found = await client.request({ type: "getJob", jobId: accepted.jobId });
          if (found.type === "job") this.#see(found.job);
          await rest();
        }
      } catch (error) {
        if (!isPassing(error)) throw error;
        await rest();
      }
    }
  }

  #see(job: JobSummary): void {
    const fileBytes = [...this.#disks].reduce((sum, { bytes }) => sum + bytes, 0);
    this.#memoryBytes = Math.max(this.#memoryBytes, memoryUsage.rss() - fileBytes);
    if (isFinalState(job.state)) this.#ended = job;
    const text = [job.state, ...job.stages.map(({ kind, done, tasks }) => `${kind} ${done}/${tasks}`)].join(
      ", ",
    );
    if (text === this.#progress.text) return;
    this.#progress = { text, atMs: this.#world.nowMs };
    this.#tell(text);
  }

  #tell(text: string): void {
    this.#options.onProgress?.(`${(this.#world.nowMs / 1_000).toFixed(1)} s: ${text}`);
  }
}
