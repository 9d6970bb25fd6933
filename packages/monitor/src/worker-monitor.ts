/** Observes one worker and serves its metrics and probes, with the same checks as a coordinator. */
import { statfs } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { RateLimit } from "@fanfold/transport";
import type { WorkerEvent, WorkerInside, WorkerStatus, WorkerWatcher } from "@fanfold/worker";
import { RequestRouter } from "./http/request-router.js";
import { workerRoutes } from "./http/routes.js";
import { credentialSamples, type Expiry } from "./metrics/credential-samples.js";
import { metricsText, type Sample } from "./metrics/metrics-text.js";
import { WorkerCounts } from "./metrics/worker-counts.js";
import type { RecentLines } from "./recent-lines.js";

export interface WorkerMonitorOptions {
  /** Returns the memory of a process; 0 if it is gone. */
  readonly rssOf: (pid: number) => number;
  /** Returns why the machine is unfit for tasks, if it is. */
  readonly problem?: () => string | undefined;
  readonly expiries?: () => readonly Expiry[];
  /** The worker's own log. */
  readonly lines?: RecentLines;
  /** The rate of HTTP requests per address. */
  readonly requestRate?: RateLimit;
}

export class WorkerMonitor implements WorkerWatcher {
  readonly #options: WorkerMonitorOptions;
  readonly #counts = new WorkerCounts();
  #inside!: WorkerInside;
  #router!: RequestRouter;
  #measuring: Promise<Sample[]> | undefined;

  constructor(options: WorkerMonitorOptions) {
    this.#options = options;
  }

  start(inside: WorkerInside): void {
    this.#inside = inside;
    const { authenticator, hostNames } = inside;
    const { requestRate } = this.#options;
    this.#router = new RequestRouter(
      { authenticator, hostNames, peers: () => [], routes: workerRoutes, exposedHeaders: [], requestRate },
      {
        // A worker has no routes besides those that the router answers itself.
        answer: () => undefined,
        answered: (route, status) => this.#counts.answered(route, status),
        readiness: () => this.#options.problem?.() ?? readiness(inside.status()),
        metricsText: async () =>
          metricsText(
            [
              ...this.#samples(),
              ...(await this.#diskSamples()),
              ...this.#counts.samples(),
              ...credentialSamples(this.#options.expiries?.() ?? []),
            ],
            "workers",
          ),
        log: () => this.#options.lines?.view() ?? { entries: [] },
      },
    );
  }

  notice(event: WorkerEvent): void {
    this.#counts.notice(event);
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    this.#router.serve(request, response);
  }

  /** Requests share one call, so that a hanging disk takes only one of Node's threads for files. */
  #diskSamples(): Promise<Sample[]> {
    this.#measuring ??= diskSamples(this.#inside.dataDir).finally(() => {
      this.#measuring = undefined;
    });
    return this.#measuring;
  }

  #samples(): Sample[] {
    const { slots } = this.#inside;
    const { isConnected, isDraining, running, unsettled, heldJobs, executorPids } = this.#inside.status();
    const executorBytes = executorPids.reduce((sum, pid) => sum + this.#options.rssOf(pid), 0);
    return [
      { name: "worker_connected", value: isConnected ? 1 : 0 },
      { name: "worker_draining", value: isDraining ? 1 : 0 },
      { name: "worker_slots", value: slots },
      { name: "worker_attempts_running", value: running },
      { name: "worker_attempts_unsettled", value: unsettled },
      { name: "worker_held_jobs", value: heldJobs },
      { name: "worker_executors", value: executorPids.length },
      { name: "worker_executors_resident_memory_bytes", value: executorBytes },
    ];
  }
}

/** Returns whether the worker can get tasks: not while it drains, and not without a leader. */
function readiness({ isConnected, isDraining, problem, unfitness }: WorkerStatus): string {
  if (unfitness !== undefined) return unfitness;
  if (isDraining) return "draining";
  if (isConnected) return "ok";
  // The readiness probe needs no token, so it does not reveal the reason. That is only in the log.
  return problem === undefined ? "no leader" : "refused by the coordinators";
}

/** Returns no samples if the file system does not report its size. */
async function diskSamples(dir: string): Promise<Sample[]> {
  try {
    const { bsize, blocks, bavail } = await statfs(dir);
    return [
      { name: "worker_disk_size_bytes", value: bsize * blocks },
      { name: "worker_disk_free_bytes", value: bsize * bavail },
    ];
  } catch {
    return [];
  }
}
