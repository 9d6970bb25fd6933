/**
 * A simulated executor process. The production `Executor` really runs each attempt on the user's records, in
 * no virtual time. The attempt then appears to take as long as the seed decides.
 */
import { basename } from "node:path";
import { type AttemptProgress, runTask } from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, FanfoldError, isPipeline } from "@fanfold/job";
import {
  type DaemonToExecutor,
  type ExecutorToDaemon,
  executorCodec,
  frameBytesMax,
} from "@fanfold/protocol";
import { encodePartitionSizes } from "@fanfold/scheduler";
import { withEarlierForms } from "@fanfold/tables";
import { joiningPages, pause } from "@fanfold/transport";
import { Executor, type ExecutorMeans, type PoolDependencies } from "@fanfold/worker";
import type { Chance } from "../world/chance.js";
import type { World } from "../world/world.js";
import type { HeldCalls } from "./held-calls.js";
import type { SimulatedNetwork } from "./simulated-network.js";
import { SimulatedProcess } from "./simulated-process.js";
import type { Impurities, UserCode } from "./user-code.js";

const startMs = { least: 20, most: 90 } as const;
const attemptMs = { least: 10, most: 130 } as const;
/** The number of progress reports per attempt. */
const progressSteps = 3;

export interface ExecutorHost {
  readonly world: World;
  readonly network: SimulatedNetwork;
  readonly daemon: SimulatedProcess;
  readonly code: UserCode;
  readonly impurities: Impurities;
  readonly heldCalls: HeldCalls | undefined;
  /** Returns the factor by which this host is currently slowed down. */
  slowness(): number;
  /** Called as an attempt begins to run the job's code. `task` is the same for all attempts of a task. */
  onAttempt(executor: SimulatedProcess, task: string): void;
}

export function executorStarter(host: ExecutorHost): PoolDependencies["startExecutor"] {
  let started = 0;
  return ({ handshake }, handlers) => {
    const pid = ++started;
    const { world, network, daemon } = host;
    const name = `${daemon.name}/e${started}`;
    const process = new SimulatedProcess({ name, host: daemon.host }, world, network);
    daemon.onEnd(() => process.end());
    let how = "was killed by SIGKILL";
    process.onEnd(() => daemon.surroundings.clock.after(1, () => handlers.onExit(how)));
    const exit = (own: string): void => {
      how = own;
      process.end();
    };
    const chance = world.chance(`${name} attempts`);
    process.surroundings.clock.after(chance.between(startMs.least, startMs.most), () => {
      serve(host, { process, chance, exit, pid }, handshake);
    });
    return { pid, kill: () => process.end() };
  };
}

interface ExecutorLife {
  readonly process: SimulatedProcess;
  readonly pid: number;
  readonly chance: Chance;
  /** Ends the process from within. `how` is a description such as "exited with code 1". */
  exit(how: string): void;
}

function serve(
  host: ExecutorHost,
  life: ExecutorLife,
  { url, path, token, executorId }: Parameters<PoolDependencies["startExecutor"]>[0]["handshake"],
): void {
  const { process } = life;
  let executor: Executor | undefined;
  const { network } = process.surroundings;
  network
    .dial<DaemonToExecutor, ExecutorToDaemon>(
      { url, path, token, frameBytesMax },
      executorCodec,
      joiningPages(
        executorCodec,
        {
          onMessage: (message) => executor?.take(message),
          onClose: () => process.end(),
        },
        () => process.end(),
      ),
    )
    .then(
      (link) => {
        executor = new Executor(link, () => process.end(), meansOf(host, life));
        host.world.adopt(process, (thrown) => executor?.blame(thrown));
        link.send({ type: "ready", executorId });
      },
      () => process.end(),
    );
}

function meansOf(host: ExecutorHost, { process, chance, exit, pid }: ExecutorLife): ExecutorMeans {
  const { clock, network } = process.surroundings;
  let job: AnyJob | AnyPipeline | undefined;
  const load = (bundlePath: string): AnyJob | AnyPipeline => {
    if (basename(bundlePath) !== `${host.code.digest}.mjs`) {
      throw new FanfoldError("JOB_LOAD_FAILED", `${bundlePath} is not the bundle that was submitted.`);
    }
    job ??= host.code.load({
      chance: host.world.chance(`${process.name} user`),
      clock,
      impurities: host.impurities,
      onExit: exit,
    });
    return job;
  };
  const timed: typeof runTask = async (options, ports) => {
    host.onAttempt(process, basename(options.workDir).split("-").slice(0, -2).join("/"));
    let rows = 0;
    const held = host.heldCalls?.delayTask(host.daemon, { process, pid }, () =>
      options.onProgress({ recordsIn: ++rows, recordsOut: rows, bytesIn: 0, bytesTotal: 0 }),
    );
    if (held !== undefined) await held;
    const told: AttemptProgress[] = [];
    const onProgress = (progress: AttemptProgress): void => void told.push(progress);
    const own = { ...ports, calls: host.code.calls };
    const result = await host.world.work(() => runTask({ ...options, onProgress }, own), process);
    const durationMs = chance.between(attemptMs.least, attemptMs.most) * host.slowness();
    for (let step = 1; step <= progressSteps; step += 1) {
      await pause(clock, durationMs / progressSteps);
      options.signal.throwIfAborted();
      const last = told.at(-1);
      if (last !== undefined) options.onProgress(partOf(last, step / progressSteps));
    }
    return result;
  };
  return {
    network,
    clock,
    loadJob: async (bundlePath) => load(bundlePath),
    runTask: timed,
    withEarlierForms: (task, update) => host.world.work(() => withEarlierForms(task, update), process),
    endOfTurn: () => pause(clock, 0),
    partitionSizes: ({ partitions }) =>
      job !== undefined && isPipeline(job) ? skewedSizes(partitions) : undefined,
  };
}

/** Reports large, skewed partition sizes, so that the scheduler splits the partitions of pipelines. */
function skewedSizes(partitions: number): ReturnType<NonNullable<ExecutorMeans["partitionSizes"]>> {
  const bytesOf = (partition: number): number => (partition === 0 ? 64 : 1) * 2 ** 20;
  return { partitions, partitionSizes: encodePartitionSizes(partitions, bytesOf) };
}

function partOf(progress: AttemptProgress, part: number): AttemptProgress {
  const { recordsIn, bytesIn, bytesTotal, recordsOut } = progress;
  return {
    recordsIn: Math.floor(recordsIn * part),
    bytesIn: Math.floor(bytesIn * part),
    bytesTotal,
    recordsOut: Math.floor(recordsOut * part),
  };
}
