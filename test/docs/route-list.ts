/** Makes `docs/http-api.md` from the table of routes. A route without a description does not compile. */
import { httpRoutes, type RouteName, workerRoutes } from "../../packages/monitor/src/http/routes.js";

const roles = { open: "none", read: "`read-only`", control: "`client`" } as const;

const descriptions: Readonly<Record<RouteName, string>> = {
  page: "A static file of the web page.",
  health: "Status 200 while the process responds.",
  ready:
    "Status 200 or 503. A coordinator is ready while it knows a leader that has a quorum. With `?rollout`, it is also ready while it waits for its peers to be upgraded. A worker is ready while it is registered with a leader, is not draining, has valid credentials and space in its data folder, can start tasks, and has no hanging storage call; otherwise it gives the reason.",
  metrics: "This process's [metrics](metrics.md), in the Prometheus text format.",
  me: "The role, name and expiry of the caller's token, and whether it may change jobs.",
  log: "The latest 500 lines of this daemon's own log.",
  replicaLog: "The latest 500 lines of a coordinator's own log.",
  workerLog: "The latest 500 lines of a worker's own log.",
  replica: "The ballots, decided indexes and disk latency of this coordinator.",
  cluster: "The cluster, as its leader sees it.",
  consensus: "The coordinators, as the leader sees them.",
  workers:
    "The workers, each with its `url`, and in `load` its memory, `disk` and `versions`. `gone` lists the last 50 former workers.",
  events:
    "Up to 2,000 events; takes `?after=&limit=`. `type` is the name that `fanfold events` prints. Ids come from the log, and are the same on every coordinator.",
  jobEvents: "The events of one job.",
  stream:
    "Server-sent events: `hello`, `cluster`, `jobs` and `events`, which resumes after `Last-Event-ID`. With `?job=ID`, also `logs`, and `attempts` with the current version. A coordinator serves 200 streams, and closes one whose client does not read.",
  jobs: "Up to 200 jobs, newest first; takes `?search=&state=&limit=&before=`. The state `warned` selects the [successes with a mark](page.md#runs-that-warned). For the next page, pass `next` as `before`.",
  job: "The job, its submission and its plan.",
  stage: "Quantiles, histograms, the cause of skew, and the slowest tasks.",
  attempts:
    "Up to 25,000 attempts, as columns; takes `?since=&limit=&stage=&task=`. Pass `version` as `since` to get only later changes. Row numbers are valid only while `source` stays the same.",
  shuffle: "Bytes by worker and partition, accurate to 10 %.",
  logs: "The latest matching log lines, up to 5,000; takes `?level=&text=&task=&limit=`.",
  params: "Up to 100 of the job's parameters as text, each cut at 500 characters.",
  profile:
    "Records a CPU profile; takes `?durationMs=&task=`. Returns functions in `frames`, the call tree in `nodes`, and the node of each sample in `samples`.",
  cancel: "Cancels the job.",
  pause: "Pauses the job.",
  resume:
    "Resumes the job. One that has ended and keeps no results is refused with `USAGE`. If it would [replace a newer result](schedules.md#old-runs-and-newer-results), this needs `?yes=true`.",
  retry:
    "Submits a failed or cancelled job again, and returns the new `jobId`. A repeated request returns the same id. Takes `?yes=true`, like `resume`.",
  schedules: "The schedules.",
  schedule:
    "One schedule, with its runs and due times. `results` names those of their jobs that were `cancelled` or have `warned`.",
  changeSchedule:
    "The same as this subcommand of `fanfold schedules`. `run` takes `from`, `to` and `yes=true`.",
  drain: "Lets a worker finish its tasks and leave.",
};

export function routeList(): string {
  const rows = httpRoutes.map(
    ({ name, method, path, access }) =>
      `| \`${method} ${path}\` | ${roles[access]} | ${descriptions[name]} |`,
  );
  return `# HTTP API

Every coordinator serves these routes. Workers serve only ${workerRoutes.map(({ path }) => `\`${path}\``).join(", ")}.
[The page](page.md#the-data) shows how to send a token, and explains errors and headers.

| Route | Role needed | Result |
|---|---|---|
${rows.join("\n")}`;
}
