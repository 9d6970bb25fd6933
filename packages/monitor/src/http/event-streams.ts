/**
 * Server-sent events (WHATWG HTML, 9.2): sends changes to every open page a few times a second. A stream sends small
 * data (jobs, events, log lines) itself; for large data (attempts) it only says that it has changed. Event ids are
 * the same at every replica, so `Last-Event-ID` works after a change of replica. All other data is sent again on each
 * connection. A reader that is too slow is disconnected, and reconnects.
 */
import type { ServerResponse } from "node:http";
import type { HistoryEvent } from "@fanfold/history";
import { shownJson } from "@fanfold/job";
import type { JobLogEntry } from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";
import { withType } from "./event-types.js";

/** The maximum number of open streams of this coordinator. */
export const streamsMax = 200;
/** How often changes are sent. */
const flushMs = 250;
/** How often the figures of running jobs and of the cluster are updated. */
const beatMs = 1_000;
/** How often a comment is sent in a silent stream, so that proxies keep it open. */
const quietMsMax = 10_000;
/** How many bytes may wait for a slow reader. */
const unsentBytesMax: number = 4 * 1024 * 1024;
/** The most unfinished jobs that are sent when a stream starts. Finished jobs are sent too, and the job table limits their number. */
const firstJobsMax = 200;
/** How many lines and events wait for the next flush. Older ones are dropped, and the page requests them. */
const queuedMax = 2_000;

export interface StreamSources {
  /** Returns a text that changes when the leader changes. The stream must then move to the new leader. */
  leadership(): string;
  hello(): object;
  cluster(): object;
  jobs(): readonly JobSummary[];
  job(jobId: string): JobSummary | undefined;
  attemptsVersion(jobId: string): number;
  eventsAfter(id: string): readonly HistoryEvent[];
}

interface Stream {
  readonly response: ServerResponse;
  /** The job whose attempts and log lines the reader wants. */
  readonly jobId: string | undefined;
  readonly leadership: string;
  lastMs: number;
  cluster: string;
}

export class EventStreams {
  readonly #sources: StreamSources;
  readonly #streams = new Set<Stream>();
  readonly #jobs = new Set<string>();
  readonly #attempts = new Set<string>();
  #events: HistoryEvent[] = [];
  readonly #logs = new Map<string, JobLogEntry[]>();
  #timer: NodeJS.Timeout | undefined;
  #beatMs = 0;

  constructor(sources: StreamSources) {
    this.#sources = sources;
  }

  get size(): number {
    return this.#streams.size;
  }

  /** Starts a stream after its headers were written. It ends when its reader disconnects. */
  open(response: ServerResponse, jobId: string | undefined, lastEventId: string | undefined): void {
    const leadership = this.#sources.leadership();
    const stream: Stream = { response, jobId, leadership, lastMs: performance.now(), cluster: "" };
    this.#streams.add(stream);
    response.once("close", () => this.#closed(stream));
    this.#send(stream, "hello", this.#sources.hello());
    this.#tellCluster(stream);
    const jobs = this.#sources
      .jobs()
      .filter(({ times }, index) => index < firstJobsMax || times.finishedMs !== null);
    this.#send(stream, "jobs", { jobs, isAll: true });
    if (jobId !== undefined)
      this.#send(stream, "attempts", { jobId, version: this.#sources.attemptsVersion(jobId) });
    if (lastEventId !== undefined) this.#sendEvents(stream, this.#sources.eventsAfter(lastEventId));
    this.#timer ??= setInterval(() => this.#flush(), flushMs);
  }

  jobChanged(jobId: string): void {
    if (this.#streams.size > 0) this.#jobs.add(jobId);
  }

  attemptsChanged(jobId: string): void {
    if (this.#streams.size > 0) this.#attempts.add(jobId);
  }

  eventAdded(event: HistoryEvent): void {
    if (this.#streams.size === 0) return;
    this.#events.push(event);
    if (this.#events.length > queuedMax) this.#events.shift();
  }

  jobLog(entries: readonly JobLogEntry[]): void {
    if (this.#streams.size === 0) return;
    for (const entry of entries) {
      const { jobId } = entry.attempt;
      const queued = this.#logs.get(jobId);
      if (queued === undefined) this.#logs.set(jobId, [entry]);
      else if (queued.length < queuedMax) queued.push(entry);
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const { response } of this.#streams) response.end();
    this.#streams.clear();
  }

  #closed(stream: Stream): void {
    this.#streams.delete(stream);
    if (this.#streams.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #flush(): void {
    const nowMs = performance.now();
    const isBeat = nowMs - this.#beatMs >= beatMs;
    if (isBeat) {
      this.#beatMs = nowMs;
      for (const job of this.#sources.jobs()) if (job.times.finishedMs === null) this.#jobs.add(job.id);
    }
    const jobs = [...this.#jobs].flatMap((jobId) => this.#sources.job(jobId) ?? []);
    const leadership = this.#sources.leadership();
    for (const stream of [...this.#streams]) {
      // Another replica leads now. The reader reconnects, and is forwarded to it.
      if (stream.leadership !== leadership) stream.response.end();
      else this.#tell(stream, jobs, isBeat, nowMs);
    }
    this.#jobs.clear();
    this.#attempts.clear();
    this.#events = [];
    this.#logs.clear();
  }

  #tell(stream: Stream, jobs: readonly JobSummary[], isBeat: boolean, nowMs: number): void {
    const { jobId } = stream;
    if (jobs.length > 0) this.#send(stream, "jobs", { jobs, isAll: false });
    if (isBeat) this.#tellCluster(stream);
    if (jobId !== undefined && this.#attempts.has(jobId))
      this.#send(stream, "attempts", { jobId, version: this.#sources.attemptsVersion(jobId) });
    const lines = jobId === undefined ? undefined : this.#logs.get(jobId);
    if (lines !== undefined) this.#send(stream, "logs", { jobId, entries: lines });
    this.#sendEvents(stream, this.#events);
    if (nowMs - stream.lastMs > quietMsMax) this.#write(stream, ":\n\n");
  }

  #tellCluster(stream: Stream): void {
    const cluster = JSON.stringify(this.#sources.cluster());
    if (cluster === stream.cluster) return;
    stream.cluster = cluster;
    this.#write(stream, `event: cluster\ndata: ${cluster}\n\n`);
  }

  #sendEvents(stream: Stream, events: readonly HistoryEvent[]): void {
    const last = events.at(-1);
    if (last !== undefined) this.#send(stream, "events", { events: events.map(withType) }, last.id);
  }

  #send(stream: Stream, event: string, data: object, id?: string): void {
    const idLine = id === undefined ? "" : `id: ${id}\n`;
    this.#write(stream, `event: ${event}\n${idLine}data: ${shownJson(data)}\n\n`);
  }

  #write(stream: Stream, text: string): void {
    const { response } = stream;
    stream.lastMs = performance.now();
    if (response.writableLength > unsentBytesMax) response.destroy();
    else response.write(text);
  }
}
