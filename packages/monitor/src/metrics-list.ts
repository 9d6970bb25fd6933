/**
 * The list of all metrics of coordinators and workers. The text of `/metrics`, the documentation and the Grafana
 * dashboard are generated from it. Metrics use base units, counters end in `_total`, and no label has a job's id,
 * because the number of jobs is unlimited.
 */

export type MetricType = "counter" | "gauge" | "histogram";

/** The daemons that export it. */
export type MetricSource = "coordinators" | "workers" | "both";

export interface Metric {
  readonly source: MetricSource;
  /** The name without the prefix `fanfold_`. */
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  readonly labels: readonly string[];
  /** The row of the dashboard that shows it. */
  readonly group: "Jobs" | "Attempts" | "Workers" | "Consensus" | "At a worker" | "Process";
  /** The unit in Grafana. */
  readonly unit: "short" | "bytes" | "s" | "Bps" | "cps" | "bool";
}

export const metricPrefix = "fanfold_";

function metric(
  group: Metric["group"],
  type: MetricType,
  name: string,
  unit: Metric["unit"],
  help: string,
  labels: readonly string[] = [],
): Metric {
  return { source: sourceOf(group, name), group, type, name, unit, help, labels };
}

/** Metrics of the own process that only coordinators have. */
const coordinatorsOwn: ReadonlySet<string> = new Set([
  "event_loop_lag_seconds",
  "event_streams",
  "clock_skew_seconds",
]);

function sourceOf(group: Metric["group"], name: string): MetricSource {
  if (group === "At a worker") return "workers";
  return group === "Process" && !coordinatorsOwn.has(name) ? "both" : "coordinators";
}

export const metrics: readonly Metric[] = [
  metric("Jobs", "gauge", "jobs", "short", "Jobs in the table, by state.", ["state"]),
  metric(
    "Jobs",
    "counter",
    "jobs_finished_total",
    "short",
    "Jobs that have ended since this replica began, by outcome.",
    ["outcome"],
  ),
  metric(
    "Jobs",
    "gauge",
    "tasks_pending",
    "short",
    "Tasks of unfinished jobs that wait for a slot or for a stage before them.",
  ),
  metric("Jobs", "gauge", "tasks_running", "short", "Attempts that run now, as the leader knows."),
  metric("Jobs", "gauge", "tasks_done", "short", "Tasks of unfinished jobs that have a winner."),
  metric("Attempts", "counter", "attempts_total", "short", "Attempts that have ended, by outcome.", [
    "outcome",
  ]),
  metric("Attempts", "histogram", "attempt_duration_seconds", "s", "How long winning attempts took."),
  metric("Attempts", "counter", "records_read_total", "cps", "Records that winning attempts read."),
  metric("Attempts", "counter", "input_bytes_total", "Bps", "Bytes that winning attempts read."),
  metric("Attempts", "counter", "output_bytes_total", "Bps", "Bytes that winning attempts wrote."),
  metric("Attempts", "counter", "spilled_bytes_total", "Bps", "Bytes that winning attempts spilled to disk."),
  metric("Workers", "gauge", "workers", "short", "Workers that are connected to the leader, by state.", [
    "state",
  ]),
  metric("Workers", "gauge", "slots", "short", "Slots of connected workers, by use.", ["use"]),
  metric(
    "Workers",
    "gauge",
    "worker_resident_memory_bytes",
    "bytes",
    "Memory of a worker's daemon and executors.",
    ["worker"],
  ),
  metric(
    "Workers",
    "gauge",
    "worker_phi",
    "short",
    "How surely a worker is dead; 8 is one wrong suspicion in a hundred million.",
    ["worker"],
  ),
  metric("Consensus", "gauge", "is_leader", "bool", "1 where this replica leads."),
  metric(
    "Consensus",
    "gauge",
    "replicas_reachable",
    "short",
    "Replicas that this one hears of, itself included.",
  ),
  metric(
    "Consensus",
    "gauge",
    "tolerated_failures",
    "short",
    "Replicas that may still fail; below 0 there is no quorum.",
  ),
  metric(
    "Consensus",
    "gauge",
    "log_decided_index",
    "short",
    "Log index up to which this replica knows what was decided.",
  ),
  metric(
    "Consensus",
    "counter",
    "reigns_total",
    "short",
    "Terms that have begun, as this replica's log says.",
  ),
  metric(
    "Consensus",
    "histogram",
    "log_sync_seconds",
    "s",
    "From a record handed to the disk to its being durable.",
  ),
  metric("At a worker", "gauge", "worker_connected", "bool", "1 while a leader has welcomed this worker."),
  metric(
    "At a worker",
    "gauge",
    "worker_draining",
    "bool",
    "1 once it takes nothing new and is about to leave.",
  ),
  metric("At a worker", "gauge", "worker_slots", "short", "Attempts that it may run at a time."),
  metric("At a worker", "gauge", "worker_attempts_running", "short", "Attempts that it runs, or is to run."),
  metric(
    "At a worker",
    "gauge",
    "worker_attempts_unsettled",
    "short",
    "Attempts that have ended here and whose report no leader has settled; many of them mean a slow log.",
  ),
  metric(
    "At a worker",
    "counter",
    "worker_attempts_total",
    "short",
    "Attempts that have ended here, by how: finished, failed, exited, fetchFailed or stopped.",
    ["outcome"],
  ),
  metric(
    "At a worker",
    "histogram",
    "worker_attempt_duration_seconds",
    "s",
    "How long its executors worked on attempts that have finished.",
  ),
  metric(
    "At a worker",
    "counter",
    "worker_attempt_cpu_seconds_total",
    "s",
    "Processor time of attempts that have finished here.",
  ),
  metric("At a worker", "counter", "worker_input_bytes_total", "Bps", "Bytes that finished attempts read."),
  metric(
    "At a worker",
    "counter",
    "worker_output_bytes_total",
    "Bps",
    "Bytes that finished attempts wrote: map outputs, and files of the job's output.",
  ),
  metric(
    "At a worker",
    "counter",
    "worker_spilled_bytes_total",
    "Bps",
    "Bytes that finished attempts spilled to disk.",
  ),
  metric(
    "At a worker",
    "counter",
    "worker_shuffle_served_bytes_total",
    "Bps",
    "Bytes of map outputs that it has sent to whoever fetched; what its own machine reads as a file is none of them.",
  ),
  metric(
    "At a worker",
    "counter",
    "worker_shuffle_stored_bytes_total",
    "Bps",
    "Bytes of other workers' map outputs that it has taken in to hold a second copy.",
  ),
  metric("At a worker", "gauge", "worker_held_jobs", "short", "Jobs of which it holds files."),
  metric("At a worker", "gauge", "worker_executors", "short", "Executor processes that are there."),
  metric(
    "At a worker",
    "gauge",
    "worker_executors_resident_memory_bytes",
    "bytes",
    "Memory of its executors together.",
  ),
  metric("At a worker", "gauge", "worker_disk_size_bytes", "bytes", "Size of the file system of --data-dir."),
  metric("At a worker", "gauge", "worker_disk_free_bytes", "bytes", "What is free of it."),
  metric(
    "Process",
    "gauge",
    "process_resident_memory_bytes",
    "bytes",
    "Memory of this process; a worker's executors are others.",
  ),
  metric("Process", "counter", "process_cpu_seconds_total", "s", "Processor time of this process."),
  metric(
    "Process",
    "gauge",
    "process_start_time_seconds",
    "s",
    "When this process began, in seconds since 1970.",
  ),
  metric("Process", "gauge", "event_loop_lag_seconds", "s", "How late the last heartbeat's timer was."),
  metric("Process", "counter", "http_requests_total", "short", "Requests answered, by route and status.", [
    "route",
    "status",
  ]),
  metric(
    "Process",
    "counter",
    "links_cut_total",
    "short",
    "Links that were closed on a peer: it said too much, what does not fit, or nothing.",
    ["why"],
  ),
  metric(
    "Process",
    "gauge",
    "credential_expiry_seconds",
    "s",
    "Time until its token, certificate or authority expires.",
    ["credential"],
  ),
  metric(
    "Process",
    "gauge",
    "credentials_expiring",
    "short",
    "Its credentials that expire within 14 days, or have expired.",
  ),
  metric(
    "Process",
    "gauge",
    "clock_skew_seconds",
    "s",
    "Largest difference to the clock of a worker or coordinator; 0 below 5 s.",
  ),
  metric("Process", "gauge", "event_streams", "short", "Pages that listen for news."),
];
