/**
 * Keeps the latest log lines of each job, and drops duplicates. Workers, coordinators and clients each have
 * one. So lines can be resent to a new leader, and nobody sees a line twice.
 */
import { type JobLogEntry, linesLeftOut } from "./schemas/job-log-schema.js";

/** The maximum number of lines per job. The latest are kept. */
export const logLinesMax = 10_000;
/** The maximum total length of a job's lines, in UTF-16 units. */
export const logCharsMax: number = 2 * 1024 * 1024;
/** The maximum number of jobs. Those that logged most recently are kept. */
export const loggedJobsMax = 100;

interface JobLines {
  /** The lines by worker and sequence number, in the order of arrival. */
  readonly lines: Map<string, JobLogEntry>;
  chars: number;
  /** A placeholder entry for the dropped lines. */
  gap: JobLogEntry | undefined;
}

export class JobLogRing {
  /** Ordered by the time of each job's latest line. */
  readonly #jobs = new Map<string, JobLines>();

  /** Stores the entries, and returns the new ones by job. */
  add(entries: readonly JobLogEntry[]): ReadonlyMap<string, readonly JobLogEntry[]> {
    const news = new Map<string, JobLogEntry[]>();
    for (const entry of entries) {
      const { jobId } = entry.attempt;
      if (!this.#keep(jobId, entry)) continue;
      const group = news.get(jobId);
      if (group === undefined) news.set(jobId, [entry]);
      else group.push(entry);
    }
    for (const jobId of news.keys()) this.#trim(jobId);
    return news;
  }

  /** Lines of a job by time. Where older ones were dropped, the first entry says how many. */
  of(jobId: string): readonly JobLogEntry[] {
    const job = this.#jobs.get(jobId);
    const lines = [...(job?.lines.values() ?? [])].sort((a, b) => a.atMs - b.atMs);
    return job?.gap === undefined ? lines : [job.gap, ...lines];
  }

  jobIds(): readonly string[] {
    return [...this.#jobs.keys()];
  }

  clear(): void {
    this.#jobs.clear();
  }

  #keep(jobId: string, entry: JobLogEntry): boolean {
    const job = this.#jobs.get(jobId) ?? { lines: new Map<string, JobLogEntry>(), chars: 0, gap: undefined };
    const name = `${entry.workerId}/${entry.sequence}`;
    if (job.lines.has(name)) return false;
    job.lines.set(name, entry);
    job.chars += lengthOf(entry);
    this.#jobs.delete(jobId);
    this.#jobs.set(jobId, job);
    return true;
  }

  #trim(jobId: string): void {
    const job = this.#jobs.get(jobId);
    let last: JobLogEntry | undefined;
    let dropped = job?.gap?.leftOut ?? 0;
    for (const [name, entry] of job?.lines ?? []) {
      if (job === undefined || (job.lines.size <= logLinesMax && job.chars <= logCharsMax)) break;
      job.lines.delete(name);
      job.chars -= lengthOf(entry);
      dropped += entry.leftOut ?? 1;
      last = entry;
    }
    if (job !== undefined && last !== undefined) job.gap = linesLeftOut(last, dropped);
    const [oldest] = this.#jobs.keys();
    if (this.#jobs.size > loggedJobsMax && oldest !== undefined) this.#jobs.delete(oldest);
  }
}

function lengthOf({ message, fields }: JobLogEntry): number {
  return message.length + (fields?.length ?? 0);
}
