/**
 * Manages the processes of a cluster on this machine. A file in its folder lists all of them. So a second `up`, even
 * after a restart of the machine, starts only the missing ones, with the same ports and disks.
 */

import { spawn } from "node:child_process";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { dialReason } from "@fanfold/transport";
import { type ClusterSummary, FanfoldError } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import { markerOf, openOwnFolder } from "../files/own-folder.js";
import { readToken } from "../files/token-file.js";
import { commandLineOf } from "./command-line-of.js";
import { planFileName } from "./local-cluster-place.js";
import { type ClusterPlan, decodePlan, encodePlan, type PlannedProcess } from "./local-cluster-plan.js";
import {
  type Answer,
  codeOf,
  endedError,
  lastWords,
  leadersView,
  missingWorkersText,
  noLeaderText,
  refusalByAll,
} from "./local-cluster-status.js";

export interface ProcessStatus {
  readonly name: string;
  readonly pid: number | null;
  readonly isRunning: boolean;
  readonly url: string | null;
  readonly log: string;
  /** The error with which the process ended; `null` while it runs, or if it ended normally. */
  readonly error: string | null;
}

export interface ClusterSize {
  readonly coordinators: number;
  readonly workers: number;
  readonly slots: number;
}

/** The default port of a coordinator. If the cluster uses it, other commands find the cluster without options. */
const firstPort = 7101;
/** How long processes may take to start. */
const upTimeoutMs = 30_000;
/** How long processes may take to stop by themselves. */
const downTimeoutMs = 15_000;
/**
 * How long to wait before reporting missing processes, and between later reports if the list changes. Elections and
 * joining take a second or two.
 */
const quietMs = 3_000;
/**
 * How long to wait for further processes to end after the first. Those that end for the same reason do so at
 * about the same time, and are reported together.
 */
const endedTogetherMs = 500;
const lookPauseMs = 50;

export class LocalProcesses {
  readonly dir: string;
  /** The position in each log at which the current run of a process starts. */
  readonly #logStarts = new Map<string, number>();

  constructor(dir: string) {
    this.dir = dir;
  }

  /**
   * Returns the list of processes; `undefined` if nothing was ever started. @throws `CONFIG_INVALID`,
   * `FORMAT_UNSUPPORTED`
   */
  plan(): ClusterPlan | undefined {
    if (!existsSync(this.#planFile)) return undefined;
    return decodePlan(this.#planFile, readFileSync(this.#planFile, "utf8"));
  }

  statuses(plan: ClusterPlan): readonly ProcessStatus[] {
    return [...plan.coordinators, ...plan.workers].map((each) => ({
      name: each.name,
      pid: each.pid ?? null,
      isRunning: this.#isRunning(each),
      url: each.url ?? null,
      log: this.#logOf(each.name),
      error: this.#errorOf(each),
    }));
  }

  /**
   * Starts the missing processes, and waits until a leader knows all workers. If one of them ends by itself, all that
   * this call has started are stopped.
   *
   * @throws `USAGE`; the error of a process that has ended; `PROTOCOL_MISMATCH` and `UNAUTHORIZED` if all
   * coordinators refuse this command; `NO_LEADER`; `TIMED_OUT` if workers do not join
   */
  async up(
    size: ClusterSize,
    tell: (line: string) => void,
  ): Promise<{ readonly plan: ClusterPlan; readonly started: number }> {
    openOwnFolder(this.dir, "cluster");
    this.#makeToken();
    const plan = await this.#planFor(size);
    const started: PlannedProcess[] = [];
    const start = (each: PlannedProcess): PlannedProcess => {
      if (this.#isRunning(each)) return each;
      tell(`starting ${each.name}`);
      const running = { ...each, pid: this.#start(each) };
      started.push(running);
      return running;
    };
    const running = { coordinators: plan.coordinators.map(start), workers: plan.workers.map(start) };
    this.#write(running);
    const ended = await this.#untilUp(running, tell);
    if (ended.length === 0) return { plan: running, started: started.length };
    await this.#end(started);
    throw endedError(ended.map((name) => ({ name, words: this.#wordsOf(name), log: this.#logOf(name) })));
  }

  /**
   * Stops the workers, which first finish their tasks, then the coordinators. Returns how many processes were
   * running.
   */
  async down(): Promise<number> {
    const plan = this.plan();
    if (plan === undefined) return 0;
    const ended = (await this.#end(plan.workers)) + (await this.#end(plan.coordinators));
    const stopped = ({ pid: _pid, ...rest }: PlannedProcess): PlannedProcess => rest;
    this.#write({ coordinators: plan.coordinators.map(stopped), workers: plan.workers.map(stopped) });
    return ended;
  }

  /** Removes the files of a stopped cluster. Only its list of processes proves which those are. */
  purge(): void {
    const plan = this.plan();
    if (plan === undefined) return;
    for (const { name } of [...plan.coordinators, ...plan.workers]) {
      rmSync(join(this.dir, "data", name), { recursive: true, force: true });
      rmSync(this.#logOf(name), { force: true });
    }
    for (const folder of ["data", "logs"].map((name) => join(this.dir, name)))
      if (existsSync(folder) && readdirSync(folder).length === 0) rmdirSync(folder);
    for (const file of [join(this.dir, "token"), markerOf(this.dir, "cluster"), this.#planFile])
      rmSync(file, { force: true });
  }

  get #planFile(): string {
    return join(this.dir, planFileName);
  }

  #logOf(name: string): string {
    return join(this.dir, "logs", `${name}.log`);
  }

  /** Copies the user's default token into the cluster's folder, so that every command can use a cluster on the default ports. */
  #makeToken(): void {
    const path = join(this.dir, "token");
    if (!existsSync(path)) writeFileSync(path, `${readToken(undefined)}\n`, { mode: 0o600 });
  }

  /**
   * Returns the existing list with additional workers as requested. The number of coordinators is fixed, because
   * their logs contain it.
   */
  async #planFor(size: ClusterSize): Promise<ClusterPlan> {
    const known = this.plan();
    if (known !== undefined && known.coordinators.length !== size.coordinators) {
      const message = `The cluster in ${this.dir} has ${known.coordinators.length} coordinators, not ${size.coordinators}. Stop and remove it first: fanfold cluster down --purge`;
      throw new FanfoldError("USAGE", message);
    }
    const coordinators = known?.coordinators ?? (await this.#newCoordinators(size.coordinators));
    const urls = coordinators.map(({ url }) => url ?? "").join(",");
    const workers = [...(known?.workers ?? [])];
    for (let index = workers.length + 1; index <= size.workers; index += 1) {
      const name = `w${index}`;
      const args = ["worker", "--name", name, "--slots", String(size.slots), "--coordinators", urls];
      workers.push({ name, args: [...args, ...this.#placeOf(name)] });
    }
    return { coordinators, workers };
  }

  async #newCoordinators(count: number): Promise<PlannedProcess[]> {
    const ports = await freePorts(count);
    const ids = ports.map((_, index) => String.fromCharCode("a".charCodeAt(0) + index));
    const peers = ids.map((id, index) => `${id}=127.0.0.1:${ports[index]}`).join(",");
    return ids.map((name, index): PlannedProcess => {
      const listen = `127.0.0.1:${ports[index]}`;
      const args = ["coordinator", "--id", name, "--listen", listen, "--peers", peers];
      return { name, args: [...args, ...this.#placeOf(name)], url: `ws://${listen}` };
    });
  }

  #placeOf(name: string): readonly string[] {
    return ["--data-dir", join(this.dir, "data", name), "--token-file", join(this.dir, "token")];
  }

  /** Starts a process with its own session and log, so that it does not end with the terminal. */
  #start({ name, args }: PlannedProcess): number {
    mkdirSync(join(this.dir, "logs"), { recursive: true });
    this.#logStarts.set(name, existsSync(this.#logOf(name)) ? statSync(this.#logOf(name)).size : 0);
    const log = openSync(this.#logOf(name), "a", 0o600);
    try {
      const main = process.argv[1] ?? "";
      const child = spawn(process.execPath, [main, ...args], {
        cwd: this.dir,
        detached: true,
        stdio: ["ignore", log, log],
      });
      child.unref();
      if (child.pid !== undefined) return child.pid;
    } finally {
      closeSync(log);
    }
    throw new FanfoldError("INTERNAL", `${name} could not be started.`);
  }

  /** Returns whether the process with this id is still ours, because ids are reused. */
  #isRunning({ pid, name }: PlannedProcess): boolean {
    if (pid === undefined || !isAlive(pid)) return false;
    const commandLine = commandLineOf(pid);
    return commandLine === undefined || commandLine.includes(join(this.dir, "data", name));
  }

  /** Waits until all processes are running. If some exit instead, it returns their names. */
  async #untilUp(plan: ClusterPlan, tell: (line: string) => void): Promise<readonly string[]> {
    const token = readFileSync(join(this.dir, "token"), "utf8").trim();
    const began = performance.now();
    let told = "";
    let nextTellMs = quietMs;
    for (;;) {
      const ended = await this.#endedOf([...plan.coordinators, ...plan.workers]);
      if (ended.length > 0) return ended;
      const answers = await Promise.all(plan.coordinators.map((each) => ask(each, token)));
      const view = leadersView(answers);
      if (view !== undefined && view.workers.length >= plan.workers.length) return [];
      const refused = refusalByAll(answers);
      if (refused !== undefined) throw refused;
      const waitedMs = performance.now() - began;
      if (waitedMs > quietMs) {
        const text = view === undefined ? noLeaderText(answers) : this.#workersText(view, plan);
        if (waitedMs > upTimeoutMs)
          throw this.#timedOut(view === undefined ? "NO_LEADER" : "TIMED_OUT", text);
        if (text !== told && waitedMs > nextTellMs) {
          tell(text);
          told = text;
          nextTellMs = waitedMs + quietMs;
        }
      }
      await pause();
    }
  }

  async #endedOf(processes: readonly PlannedProcess[]): Promise<readonly string[]> {
    const look = (): readonly string[] =>
      processes.filter((each) => !this.#isRunning(each)).map(({ name }) => name);
    if (look().length === 0) return [];
    await pause(endedTogetherMs);
    return look();
  }

  #workersText(view: ClusterSummary, plan: ClusterPlan): string {
    return missingWorkersText(
      view,
      plan.workers.map(({ name }) => ({ name, words: this.#wordsOf(name) })),
    );
  }

  #timedOut(code: "NO_LEADER" | "TIMED_OUT", why: string): FanfoldError {
    const seconds = upTimeoutMs / 1000;
    const message = `The cluster is not up after ${seconds} s: ${why}. Its processes keep trying: fanfold cluster status shows them and their logs, fanfold cluster down stops them.`;
    return new FanfoldError(code, message);
  }

  #wordsOf(name: string): string {
    const log = this.#logOf(name);
    if (!existsSync(log)) return "";
    return lastWords(readFileSync(log).toString("utf8", this.#logStarts.get(name) ?? 0));
  }

  /**
   * Returns the error with which a process ended, if any. Only the last line of its log counts, because
   * earlier errors do not matter after a normal end.
   */
  #errorOf(each: PlannedProcess): string | null {
    const log = this.#logOf(each.name);
    if (this.#isRunning(each) || !existsSync(log)) return null;
    const last = readFileSync(log, "utf8").trimEnd().split("\n").at(-1) ?? "";
    return codeOf(last) === undefined ? null : last;
  }

  async #end(processes: readonly PlannedProcess[]): Promise<number> {
    const running = processes.filter((each) => this.#isRunning(each));
    for (const { pid } of running) signal(pid, "SIGTERM");
    const deadline = performance.now() + downTimeoutMs;
    while (running.some((each) => this.#isRunning(each)) && performance.now() < deadline) await pause();
    for (const each of running) if (this.#isRunning(each)) signal(each.pid, "SIGKILL");
    return running.length;
  }

  #write(plan: ClusterPlan): void {
    writeFileSync(`${this.#planFile}.new`, encodePlan(plan), { mode: 0o600 });
    renameSync(`${this.#planFile}.new`, this.#planFile);
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch {
    return false;
  }
  // A child process that has exited remains as a zombie until its parent waits for it.
  return readProc(pid, "stat")?.includes(") Z ") !== true;
}

function signal(pid: number | undefined, name: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(pid, name);
  } catch {
    // The process has ended meanwhile.
  }
}

/** Reads a file of `/proc/PID`; `undefined` if it cannot be read, as on systems without `/proc`. */
function readProc(pid: number, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8").replaceAll("\0", " ");
  } catch {
    return undefined;
  }
}

function pause(ms: number = lookPauseMs): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

async function ask({ name, url = "" }: PlannedProcess, token: string): Promise<Answer> {
  try {
    const client = await CoordinatorClient.dial(url, token, {});
    const answer = await client.request({ type: "describeCluster" });
    client.close();
    return { name, view: answer.type === "cluster" ? answer.cluster : undefined, error: answer.type };
  } catch (error) {
    const known = FanfoldError.from(error);
    return { name, view: undefined, error: dialReason(known) ?? known.message, code: known.code };
  }
}

/**
 * Returns the default ports if they are free, and otherwise any free ones. It holds all of them open at once, so
 * that they are distinct.
 */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports: number[] = [];
  for (const [index, server] of servers.entries()) {
    ports.push(await bind(server, firstPort + index).catch(() => bind(server, 0)));
  }
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

function bind(server: ReturnType<typeof createServer>, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, "127.0.0.1", () => {
      server.off("error", reject);
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : 0);
    });
  });
}
