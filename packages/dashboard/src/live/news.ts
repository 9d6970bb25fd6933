/**
 * Keeps the page up to date through one event stream. When the stream ends, as at a change of leader, it
 * reconnects and continues from the last event. The updates go into signals that views read.
 */
import type { AttemptsView, GoneWorker, HistoryEvent } from "@fanfold/history";
import { type Backoff, backoffMs } from "@fanfold/job";
import type { ClusterSummary, JobLogEntry, WorkerView } from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";
import { batch, type Signal, signal } from "@preact/signals";
import { AttemptStore } from "./attempt-store.js";
import { fetchData, report } from "./data.js";
import { readEvents, type ServerEvent } from "./event-source.js";
import { ask, learnOrigins, moveOn, moveToLeader, RequestError, token } from "./session.js";

export type Standing = "connecting" | "live" | "noLeader" | "lost" | "saved";

export const standing: Signal<Standing> = signal<Standing>(report === undefined ? "connecting" : "saved");
/** Id of the replica that answers. */
export const answeredBy: Signal<string> = signal("");
/** The jobs by id, newest first. */
export const jobs: Signal<ReadonlyMap<string, JobSummary>> = signal<ReadonlyMap<string, JobSummary>>(
  new Map(),
);
export const cluster: Signal<ClusterSummary | undefined> = signal<ClusterSummary | undefined>(undefined);
export const workers: Signal<readonly WorkerView[]> = signal<readonly WorkerView[]>([]);
/** The workers that have left or were lost, newest first. */
export const goneWorkers: Signal<readonly GoneWorker[]> = signal<readonly GoneWorker[]>([]);
/** The events, oldest first. */
export const events: Signal<readonly HistoryEvent[]> = signal<readonly HistoryEvent[]>([]);
/** The log lines of the watched job that have arrived since it was opened. */
export const newLines: Signal<readonly JobLogEntry[]> = signal<readonly JobLogEntry[]>([]);
export const attempts: AttemptStore = new AttemptStore();
/** Changes whenever `attempts` does, so that views redraw. */
export const attemptsChanged: Signal<number> = signal(0);

const eventsMax = 4_000;
const linesMax = 5_000;
const retry: Backoff = { firstMs: 150, maxMs: 3_000 };
/** After this many retries in a row, the page shows the connection as lost. */
const quietRetries = 3;
const fetchAttemptsMs = 400;
/** How often the other coordinators are asked for a leader while the current coordinator knows none. */
const seekLeaderMs = 2_000;

let watched: string | undefined;
let lastEventId = "";
let stream: AbortController | undefined;

/**
 * Subscribes to the cluster's events and to the details of this job, in place of the job that was watched
 * before.
 */
export function watch(jobId: string | undefined): void {
  if (report !== undefined) {
    void fetchSavedAttempts(report.jobId);
    return;
  }
  if (jobId === watched && stream !== undefined) return;
  watched = jobId;
  newLines.value = [];
  attempts.clear();
  attemptsChanged.value += 1;
  stream?.abort();
  stream = new AbortController();
  void follow(stream.signal, jobId);
}

/** Opens the stream again, for instance with another token. */
export function restart(): void {
  const jobId = watched;
  stream?.abort();
  stream = undefined;
  lastEventId = "";
  watch(jobId);
}

async function follow(signal: AbortSignal, jobId: string | undefined): Promise<void> {
  let retries = 0;
  while (!signal.aborted && token.peek() !== "") {
    const left = new AbortController();
    const seeking = setInterval(async () => {
      if (standing.peek() === "noLeader" && (await moveToLeader())) left.abort();
    }, seekLeaderMs);
    try {
      const query = jobId === undefined ? "" : `?job=${encodeURIComponent(jobId)}`;
      const headers: Record<string, string> = lastEventId === "" ? {} : { "last-event-id": lastEventId };
      const response = await ask(`/v1/stream${query}`, {
        headers,
        signal: AbortSignal.any([signal, left.signal]),
      });
      retries = 0;
      await readEvents(response, (event) => take(event, jobId));
    } catch (error) {
      if (error instanceof RequestError && error.status === 401) return;
      if (!signal.aborted && !left.signal.aborted) moveOn();
    } finally {
      clearInterval(seeking);
    }
    if (signal.aborted) return;
    standing.value = retries >= quietRetries ? "lost" : "connecting";
    await new Promise((resolve) => setTimeout(resolve, backoffMs(retry, retries)));
    retries += 1;
  }
}

function take({ event, id, data }: ServerEvent, jobId: string | undefined): void {
  if (id !== undefined) lastEventId = id;
  const value = JSON.parse(data) as Record<string, unknown>;
  batch(() => {
    switch (event) {
      case "hello":
        answeredBy.value = String(value["replica"]);
        standing.value = value["isLeader"] === true ? "live" : "noLeader";
        void catchUpEvents();
        return;
      case "cluster":
        takeCluster(value as unknown as ClusterNews);
        return;
      case "jobs":
        takeJobs(value as unknown as { jobs: readonly JobSummary[]; isAll: boolean });
        return;
      case "events":
        addEvents(value["events"] as readonly HistoryEvent[]);
        return;
      case "logs":
        newLines.value = [...newLines.peek(), ...(value["entries"] as JobLogEntry[])].slice(-linesMax);
        return;
      case "attempts":
        if (jobId !== undefined) void fetchAttempts(jobId);
        return;
    }
  });
}

interface ClusterNews {
  readonly cluster: ClusterSummary;
  readonly workers: readonly WorkerView[];
  /** The workers that have left or were lost; absent if the coordinator is an older build. */
  readonly gone?: readonly GoneWorker[];
}

function takeCluster(news: ClusterNews): void {
  cluster.value = news.cluster;
  workers.value = news.workers;
  goneWorkers.value = news.gone ?? [];
  learnOrigins(news.cluster.replicas.map(({ url }) => url));
}

function takeJobs({ jobs: told, isAll }: { jobs: readonly JobSummary[]; isAll: boolean }): void {
  const merged = new Map(isAll ? [] : jobs.peek());
  for (const job of told) merged.set(job.id, job);
  jobs.value = new Map([...merged].sort(([, a], [, b]) => b.times.submittedMs - a.times.submittedMs));
}

function addEvents(told: readonly HistoryEvent[]): void {
  const known = new Set(events.peek().map(({ id, text }) => id + text));
  const fresh = told.filter(({ id, text }) => !known.has(id + text));
  if (fresh.length > 0) events.value = [...events.peek(), ...fresh].slice(-eventsMax);
}

let isCaughtUp = false;

/** Fetches the events from before the page was opened. */
async function catchUpEvents(): Promise<void> {
  if (isCaughtUp) return;
  isCaughtUp = true;
  const told = await fetchData<{ events: readonly HistoryEvent[] }>("/v1/events").catch(() => undefined);
  const later = events.peek();
  events.value = [];
  addEvents([...(told?.events ?? []), ...later]);
}

let isFetching = false;
let isStale = false;

/** Fetches the new attempts, page by page. Only one such fetch runs at a time. */
async function fetchAttempts(jobId: string): Promise<void> {
  if (isFetching) {
    isStale = true;
    return;
  }
  isFetching = true;
  try {
    for (let hasMore = true; hasMore && watched === jobId;) {
      const path = `/v1/jobs/${jobId}/attempts?since=${attempts.version}`;
      const view = await fetchData<AttemptsView>(path);
      if (watched !== jobId) break;
      if (attempts.source !== "" && view.source !== attempts.source && attempts.version > 0) {
        // Another replica is answering, and its row numbers differ.
        attempts.source = view.source;
        attempts.clear();
        continue;
      }
      attempts.take(view);
      attemptsChanged.value += 1;
      hasMore = view.hasMore;
    }
    await new Promise((resolve) => setTimeout(resolve, fetchAttemptsMs));
  } catch {
    // The event stream notices the failure too, and reconnects.
  } finally {
    isFetching = false;
  }
  if (isStale && watched !== undefined) {
    isStale = false;
    void fetchAttempts(watched);
  }
}

async function fetchSavedAttempts(jobId: string): Promise<void> {
  if (attempts.length > 0) return;
  const pages = await fetchData<readonly AttemptsView[]>(`/v1/jobs/${jobId}/attempts`);
  for (const page of pages) attempts.take(page);
  attemptsChanged.value += 1;
}
