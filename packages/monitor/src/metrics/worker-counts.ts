/** The worker's counters, since the start of its process. */
import type { AttemptReport } from "@fanfold/scheduler";
import type { WorkerEvent } from "@fanfold/worker";
import { Histogram } from "./histogram.js";
import { add, attemptSeconds } from "./metrics-counts.js";
import { ownProcessSamples } from "./metrics-samples.js";
import type { Sample } from "./metrics-text.js";

const outcomes = ["finished", "failed", "exited", "fetchFailed", "stopped"] as const;

export class WorkerCounts {
  readonly #startedMs = Date.now();
  readonly #requests = new Map<string, number>();
  readonly #linkCuts = new Map<string, number>();
  readonly #attempts = new Map<string, number>();
  readonly #durations = new Histogram(attemptSeconds);
  #cpuMs = 0;
  #bytesIn = 0;
  #bytesOut = 0;
  #spilledBytes = 0;
  #servedBytes = 0;
  #storedBytes = 0;

  /** Counts a request. `route` is the name of a route, never a path. */
  answered(route: string, status: number): void {
    add(this.#requests, `${route} ${status}`);
  }

  notice(event: WorkerEvent): void {
    switch (event.type) {
      case "ended":
        this.#ended(event.report);
        return;
      case "served":
        this.#servedBytes += event.bytes;
        return;
      case "stored":
        this.#storedBytes += event.bytes;
        return;
      case "linkCut":
        add(this.#linkCuts, event.cut.why);
        return;
    }
  }

  samples(): Sample[] {
    return [
      ...outcomes.map((outcome): Sample => {
        const value = this.#attempts.get(outcome) ?? 0;
        return { name: "worker_attempts_total", labels: { outcome }, value };
      }),
      { name: "worker_attempt_duration_seconds", value: this.#durations },
      { name: "worker_attempt_cpu_seconds_total", value: this.#cpuMs / 1_000 },
      { name: "worker_input_bytes_total", value: this.#bytesIn },
      { name: "worker_output_bytes_total", value: this.#bytesOut },
      { name: "worker_spilled_bytes_total", value: this.#spilledBytes },
      { name: "worker_shuffle_served_bytes_total", value: this.#servedBytes },
      { name: "worker_shuffle_stored_bytes_total", value: this.#storedBytes },
      ...ownProcessSamples(this.#startedMs, { requests: this.#requests, linkCuts: this.#linkCuts }),
    ];
  }

  #ended(report: AttemptReport): void {
    add(this.#attempts, report.type);
    if (report.type !== "finished") return;
    const { metrics } = report.result;
    const of = (name: string): number => metrics[name] ?? 0;
    this.#durations.observe(of("wallMs") / 1_000);
    this.#cpuMs += of("cpuMs");
    this.#bytesIn += of("bytesIn");
    this.#bytesOut += of("bytesOut");
    this.#spilledBytes += of("spilledBytes");
  }
}
