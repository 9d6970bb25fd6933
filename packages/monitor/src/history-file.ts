/**
 * Keeps the history of jobs in a file, so that it survives a restart of the whole cluster. The file is only for display:
 * one that is damaged or of another format is ignored, and jobs run the same without it.
 */
import { readFileSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { DefaultDeserializer, DefaultSerializer } from "node:v8";
import { crc32 } from "node:zlib";
import type { CoordinatorInside, NodeLog } from "@fanfold/coordinator";
import { type ClusterHistory, type StoredHistory, storedHistoryFormat } from "@fanfold/history";
import type { ClusterEvent } from "@fanfold/protocol";

/**
 * The pause after a write, as a multiple of the write's duration. It leaves the disk to the Paxos log most of
 * the time.
 */
const pausePerWrite = 100;
const checksumBytes = 4;
const checkedBytesPerTurn: number = 4 * 1024 * 1024;

interface Content extends StoredHistory {
  /** The events that `fanfold events` lists. Files from earlier builds lack this field. */
  readonly listed?: readonly ClusterEvent[];
  /** How many more jobs follow in the file, each as a value of its own. */
  readonly laterJobs?: number;
}

interface HistoryFileDependencies {
  readonly history: ClusterHistory;
  readonly events: CoordinatorInside["events"];
  readonly log: NodeLog | undefined;
}

export class HistoryFile {
  readonly #path: string;
  readonly #history: ClusterHistory;
  readonly #events: CoordinatorInside["events"];
  readonly #log: NodeLog | undefined;
  #writtenIndex = 0;
  #nextMs = 0;
  #writing: Promise<void> | undefined;
  #isClosed = false;

  constructor(path: string, { history, events, log }: HistoryFileDependencies) {
    this.#path = path;
    this.#history = history;
    this.#events = events;
    this.#log = log;
  }

  /** Restores the history from the file, if there is one. Call it only at start-up. */
  read(): void {
    try {
      const stored = decode(readFileSync(this.#path));
      if (stored === undefined) this.#tell("is damaged or was written by another build, and is ignored");
      else {
        this.#history.restore(stored);
        this.#events.restore(stored.listed ?? [], stored);
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") this.#tell(`cannot be read: ${error}`);
    }
    this.#writtenIndex = this.#history.index;
  }

  /** Writes the history if it has changed and the pause is over. `nowMs` must be monotonic. */
  beat(nowMs: number): void {
    if (this.#writing || this.#isClosed || nowMs < this.#nextMs || this.#history.index === this.#writtenIndex)
      return;
    this.#writing = this.#write().finally(() => {
      this.#writing = undefined;
      const tookMs = performance.now() - nowMs;
      this.#nextMs = performance.now() + pausePerWrite * tookMs;
    });
  }

  /** Saves the remaining changes before the process ends. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#writing;
    if (this.#history.index !== this.#writtenIndex) await this.#write();
  }

  async #write(): Promise<void> {
    const part = `${this.#path}.part`;
    this.#writtenIndex = this.#history.index;
    const content = { ...this.#history.stored(), listed: this.#events.list({ afterIndex: 0 }) };
    try {
      await writeFile(part, await encode(content), { mode: 0o600 });
      await rename(part, this.#path);
    } catch (error) {
      this.#tell(`cannot be written: ${error}`);
    }
  }

  #tell(problem: string): void {
    this.#log?.warn({ path: this.#path }, `the history of jobs in ${this.#path} ${problem}`);
  }
}

/** Running jobs change, so they are encoded at once. Finished jobs are most of the file, and each gets a turn of the event loop. */
export async function encode(stored: Content): Promise<Buffer[]> {
  const ended = new Set(stored.ended);
  const jobs = stored.jobs.filter(({ jobId }) => !ended.has(jobId));
  const later = stored.jobs.filter(({ jobId }) => ended.has(jobId));
  const serializer = new DefaultSerializer();
  serializer.writeHeader();
  serializer.writeValue({ ...stored, jobs, laterJobs: later.length });
  for (const job of later) {
    await nextTurn();
    serializer.writeValue(job);
  }
  const [checksum, data] = [Buffer.alloc(checksumBytes), serializer.releaseBuffer()];
  for (let start = 0; start < data.length; start += checkedBytesPerTurn) {
    await nextTurn();
    checksum.writeUInt32BE(crc32(data.subarray(start, start + checkedBytesPerTurn), checksum.readUInt32BE()));
  }
  return [checksum, data];
}

/** Undefined if the file is damaged or of another format. */
function decode(bytes: Buffer): Content | undefined {
  const data = bytes.subarray(checksumBytes);
  if (bytes.length <= checksumBytes || crc32(data) !== bytes.readUInt32BE()) return undefined;
  const deserializer = new DefaultDeserializer(data);
  deserializer.readHeader();
  const stored = deserializer.readValue() as Content;
  if (stored.format !== storedHistoryFormat) return undefined;
  const later: Content["jobs"] = Array.from({ length: stored.laterJobs ?? 0 }, () =>
    deserializer.readValue(),
  );
  return { ...stored, jobs: [...later, ...stored.jobs] };
}
