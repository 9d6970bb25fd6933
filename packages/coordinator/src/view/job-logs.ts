/** Holds the log lines of jobs in memory, and copies the last lines of failed jobs to the job table, where they last as long as the job. */
import { isIgnored } from "@fanfold/job";
import { decodePlain, encodePlain, type JobLogEntry, JobLogRing } from "@fanfold/protocol";
import type { CommandLog } from "../ports.js";

/** The limits of the stored lines, which count toward the size of the history. */
const keptBytesMax: number = 16 * 1024;
const lineCharsMax = 2_000;

export class JobLogs {
  readonly #log: Pick<CommandLog, "table" | "propose">;
  readonly #ring = new JobLogRing();
  /** The failed jobs whose latest lines are stored or proposed. */
  #kept = new Set<string>();

  constructor(log: Pick<CommandLog, "table" | "propose">) {
    this.#log = log;
  }

  /** Stores the entries, except ignored warnings, and returns the new ones by job. */
  add(entries: readonly JobLogEntry[]): ReadonlyMap<string, readonly JobLogEntry[]> {
    const isShown = ({ code, attempt }: JobLogEntry): boolean =>
      code === undefined || !isIgnored(code, this.#log.table.job(attempt.jobId)?.spec.options ?? {});
    const news = this.#ring.add(entries.filter(isShown));
    for (const jobId of news.keys()) this.#kept.delete(jobId);
    return news;
  }

  /** Returns a job's lines, sorted by time. */
  of(jobId: string): readonly JobLogEntry[] {
    const [recent, stored] = [this.#ring.of(jobId), this.#log.table.job(jobId)?.lastLines];
    if (stored === undefined) return recent;
    const known = new Set(recent.map(idOf));
    const missing = (decodePlain(stored) as JobLogEntry[]).filter((line) => !known.has(idOf(line)));
    return missing.length === 0 ? recent : [...missing, ...recent].sort((a, b) => a.atMs - b.atMs);
  }

  /** Call it regularly while this coordinator leads. Lines can arrive after their job has failed. */
  keepFailed(atMs: number): void {
    const { table } = this.#log;
    const failed = this.#ring.jobIds().filter((jobId) => table.job(jobId)?.state === "failed");
    for (const jobId of failed.filter((each) => !this.#kept.has(each))) {
      const [lines, stored] = [encodePlain(lastOf(this.of(jobId))), table.job(jobId)?.lastLines];
      if (stored === undefined || Buffer.compare(lines, stored) !== 0)
        this.#log.propose({ type: "jobLogKept", jobId, atMs, lines });
    }
    this.#kept = new Set(failed);
  }

  /** The proposals of the term may have been dropped. */
  termEnded(): void {
    this.#kept.clear();
  }
}

function idOf({ workerId, sequence }: JobLogEntry): string {
  return `${workerId}/${sequence}`;
}

function lastOf(entries: readonly JobLogEntry[]): JobLogEntry[] {
  const last: JobLogEntry[] = [];
  let bytes = 0;
  for (const { fields, message, ...rest } of entries.toReversed()) {
    // Fields are JSON, which cannot be shortened.
    const fits = fields !== undefined && fields.length <= lineCharsMax;
    const line = { ...rest, message: message.slice(0, lineCharsMax), ...(fits && { fields }) };
    bytes += encodePlain(line).length;
    if (bytes > keptBytesMax) break;
    last.unshift(line);
  }
  return last;
}
