/** `fanfold cluster up`, `down` and `status`: manages a real multi-process cluster on this machine. */
import { join, resolve } from "node:path";
import { shellWord } from "@fanfold/stores";
import { FanfoldError } from "fanfold";
import { untilSignalled } from "../daemon-process.js";
import { columns } from "../display/columns.js";
import { counted } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { ExitError, signalExitCodes } from "../exit-codes.js";
import { localClusterDir } from "../local-cluster/local-cluster-place.js";
import type { ClusterPlan } from "../local-cluster/local-cluster-plan.js";
import { LocalProcesses, type ProcessStatus } from "../local-cluster/local-processes.js";

export interface LocalClusterOptions {
  readonly dir?: string;
  readonly json: boolean;
}

export interface ClusterUpOptions extends LocalClusterOptions {
  readonly coordinators: number;
  readonly workers: number;
  readonly slots: number;
}

/**
 * The largest number of coordinators. More would be slower, because every command waits for a majority of
 * their disks.
 */
const coordinatorsMax = 9;
const workersMax = 64;

export async function clusterUp(options: ClusterUpOptions): Promise<void> {
  const { coordinators, workers, slots } = options;
  if (coordinators % 2 === 0 || coordinators > coordinatorsMax) {
    const message = `--coordinators must be odd and at most ${coordinatorsMax}, not ${coordinators}: an even number tolerates no more failures than one fewer.`;
    throw new FanfoldError("USAGE", message);
  }
  if (workers > workersMax)
    throw new FanfoldError(
      "USAGE",
      `A local cluster can have at most ${workersMax} workers, not ${workers}.`,
    );
  const processes = new LocalProcesses(dirOf(options));
  // Handle signals, so that none can end the command between starting a process and recording its id.
  const signalled = untilSignalled();
  const up = processes.up({ coordinators, workers, slots }, (line) => {
    process.stderr.write(`${terminalSafe(line)}\n`);
  });
  const { plan, started } = await Promise.race([
    up,
    signalled.then((signal) => {
      process.stderr.write(
        `\nInterrupted. Processes that have already started keep running. See: fanfold cluster status${dirFlag(options)}; stop it: fanfold cluster down${dirFlag(options)}\n`,
      );
      throw new ExitError(signalExitCodes[signal], "interrupted", { isTold: true });
    }),
  ]);
  if (options.json) printJson(describe(plan, processes));
  else {
    // In the default folder, commands find the cluster by themselves, so a user at a terminal does not need
    // the variables.
    if (options.dir !== undefined || !process.stdout.isTTY)
      process.stdout.write(`${reachText(plan, processes.dir)}\n`);
    process.stderr.write(`${upText(plan, processes.dir, started)}${dirFlag(options)}\n`);
  }
}

function upText(plan: ClusterPlan, dir: string, started: number): string {
  const page = plan.coordinators[0]?.url?.replace(/^ws/, "http") ?? "";
  const [coordinators, workers] = [plan.coordinators.length, plan.workers.length];
  return [
    `${started === 0 ? "Already up" : "Up"}: ${counted(coordinators, "coordinator")}, ${counted(workers, "worker")}.`,
    "  submit a job   fanfold submit JOB INPUT --out DIR",
    `  watch it       ${page}/ (the token: cat ${shellWord(join(dir, "token"))})`,
    "  stop it all    fanfold cluster down",
  ].join("\n");
}

export async function clusterDown(options: LocalClusterOptions & { readonly purge: boolean }): Promise<void> {
  const processes = new LocalProcesses(dirOf(options));
  const ended = await processes.down();
  if (options.purge) processes.purge();
  if (options.json) printJson({ dir: processes.dir, ended });
  else
    process.stdout.write(ended === 0 ? "Nothing was running.\n" : `Stopped ${counted(ended, "process")}.\n`);
}

export async function clusterStatus(options: LocalClusterOptions): Promise<void> {
  const processes = new LocalProcesses(dirOf(options));
  const plan = processes.plan();
  if (plan === undefined) {
    const message = `There is no cluster in ${processes.dir}. Start one: fanfold cluster up`;
    throw new FanfoldError("NO_COORDINATOR", message);
  }
  if (options.json) {
    printJson(describe(plan, processes));
    return;
  }
  const statuses = processes.statuses(plan);
  const rows = statuses.map(({ name, pid, isRunning, url, log }) => {
    return [name, String(pid ?? "-"), isRunning ? "running" : "ended", url ?? "-", log];
  });
  const table = columns(["PROCESS", "PID", "STATE", "URL", "LOG"], rows);
  const errors = statuses.flatMap(({ name, error }) => (error === null ? [] : [`${name}: ${error}`]));
  process.stdout.write(`${terminalSafe([table, ...errors].join("\n"))}\n`);
}

function dirOf({ dir }: LocalClusterOptions): string {
  return dir === undefined ? localClusterDir() : resolve(dir);
}

function dirFlag({ dir }: LocalClusterOptions): string {
  return dir === undefined ? "" : ` --dir ${shellWord(dir)}`;
}

/** Returns shell lines that set the cluster's address and token, for `eval "$(fanfold cluster up)"`. */
function reachText(plan: ClusterPlan, dir: string): string {
  const urls = plan.coordinators.map(({ url }) => url).join(",");
  return `export FANFOLD_COORDINATORS=${shellWord(urls)}\nexport FANFOLD_TOKEN_FILE=${shellWord(join(dir, "token"))}`;
}

function describe(plan: ClusterPlan, processes: LocalProcesses): object {
  const statuses: readonly ProcessStatus[] = processes.statuses(plan);
  const coordinators = plan.coordinators.map(({ url }) => url);
  return { dir: processes.dir, coordinators, tokenFile: join(processes.dir, "token"), processes: statuses };
}
