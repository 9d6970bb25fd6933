/** Decides whether a standalone worker can do its work. Its heartbeats show only that its event loop runs. */
import { access, readdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type OpenCalls, openCalls } from "@fanfold/stores";
import type { Cancel, Clock } from "@fanfold/transport";
import { executorMain } from "../executor-program.js";
import { hangCheckMs, hangChecksMax } from "../hang-reports.js";
import { hangingProcesses } from "../hanging-processes.js";
import type { NodeLog } from "../ports.js";
import { watchAsyncFileCalls } from "../watched-files.js";

/** For how many checks a hang still counts after its process has been ended. */
const lingeringChecks = 30;

export interface FitnessSources {
  /** The daemon's own calls. */
  readonly calls: OpenCalls;
  readonly processes: typeof hangingProcesses;
  /** Resolves to whether the installed files are those with which the daemon started. */
  readonly isInstalled: () => Promise<boolean>;
}

export class Fitness {
  readonly #sources: FitnessSources;
  readonly #log: NodeLog;
  readonly close: Cancel;
  #lingering = { call: "", checks: 0 };
  #checking: Promise<boolean> | undefined;
  #isInstalled = true;
  /** The storage call that does not return, in any process of the worker. */
  hangingCall: string | undefined;

  constructor(sources: FitnessSources, clock: Clock, log: NodeLog) {
    this.#sources = sources;
    this.#log = log;
    this.close = clock.every(hangCheckMs, () => this.#check(), true);
  }

  hangsIn(pid: number | undefined): boolean {
    return pid !== undefined && this.#sources.processes.has(pid);
  }

  /** Why the worker can start no process. */
  get defect(): string | undefined {
    return this.#isInstalled ? undefined : "its installation of Fanfold was replaced or removed; restart it";
  }

  /** Checks the installation now, because a failure may have been caused by a change since the last check. */
  async checkInstallation(): Promise<boolean> {
    const isInstalled = await this.#sources.isInstalled();
    const hasChanged = isInstalled !== this.#isInstalled;
    this.#isInstalled = isInstalled;
    if (hasChanged && !isInstalled) this.#log.error({}, `this worker cannot run tasks: ${this.defect}`);
    return isInstalled;
  }

  #check(): void {
    this.#checking ??= this.checkInstallation().finally(() => {
      this.#checking = undefined;
    });
    let call = this.#sources.calls.check(hangChecksMax);
    for (const [pid, hang] of this.#sources.processes) {
      call ??= hang.call;
      if (!hang.hasExited) continue;
      this.#sources.processes.delete(pid);
      this.#lingering = { call: hang.call, checks: lingeringChecks };
    }
    if (this.#lingering.checks-- > 0) call ??= this.#lingering.call;
    if (call !== undefined && this.hangingCall === undefined)
      this.#log.warn({ call }, "the storage does not answer");
    if (call === undefined && this.hangingCall !== undefined)
      this.#log.info({}, "no storage call hangs any more");
    this.hangingCall = call;
  }
}

/** Starts to watch this process. The executor's entry point stands for the installation, because it names the hash of its code. */
export async function systemFitness(): Promise<FitnessSources> {
  watchAsyncFileCalls();
  const folder = dirname(executorMain);
  const [entry, names] = await Promise.all([readFile(executorMain), readdir(folder)]);
  const programs = names.filter((name) => name.endsWith(".cjs"));
  const isInstalled = (): Promise<boolean> =>
    Promise.all([readFile(executorMain), ...programs.map((name) => access(join(folder, name)))]).then(
      ([now]) => now.equals(entry),
      ({ code }: NodeJS.ErrnoException) => code !== "ENOENT",
    );
  return { calls: openCalls, processes: hangingProcesses, isInstalled };
}
