/**
 * Keeps the history of jobs in a file, so that it survives a restart of the whole cluster. The file is only for display:
 * one that is damaged or of another format is ignored, and jobs run the same without it.
 */
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { deserialize, serialize } from "node:v8";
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

interface Content extends StoredHistory {
  /** The events that `fanfold events` lists. Files from earlier builds lack this field. */
  readonly listed?: readonly ClusterEvent[];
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
  #isWriting = false;
  #isClosed = false;

  constructor(path: string, { history, events, log }: HistoryFileDependencies) {
    this.#path = path;
    this.#history = history;
    this.#events = events;
    this.#log = log;
  }

  /** Restores the history from the file, if there is one. */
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
    if (this.#isWriting || nowMs < this.#nextMs || this.#history.index === this.#writtenIndex) return;
    this.#isWriting = true;
    const bytes = this.#encode();
    void this.#write(bytes).finally(() => {
      this.#isWriting = false;
      const tookMs = performance.now() - nowMs;
      this.#nextMs = performance.now() + pausePerWrite * tookMs;
    });
  }

  /** Saves the remaining changes before the process ends. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // Skip the write only if the file is current and no background write is running. A background write is discarded at close.
    if (!this.#isWriting && this.#history.index === this.#writtenIndex) return;
    const part = `${this.#path}.last`;
    try {
      writeFileSync(part, this.#encode());
      renameSync(part, this.#path);
    } catch (error) {
      this.#tell(`cannot be written: ${error}`);
    }
  }

  async #write(bytes: Buffer): Promise<void> {
    const part = `${this.#path}.part`;
    try {
      await writeFile(part, bytes);
      // `close` has already written a newer history, which this one must not replace.
      if (this.#isClosed) rmSync(part, { force: true });
      else renameSync(part, this.#path);
    } catch (error) {
      this.#tell(`cannot be written: ${error}`);
    }
  }

  #encode(): Buffer {
    this.#writtenIndex = this.#history.index;
    return encode({ ...this.#history.stored(), listed: this.#events.list({ afterIndex: 0 }) });
  }

  #tell(problem: string): void {
    this.#log?.warn({ path: this.#path }, `the history of jobs in ${this.#path} ${problem}`);
  }
}

export function encode(stored: Content): Buffer {
  const data = serialize(stored);
  const checksum = Buffer.alloc(checksumBytes);
  checksum.writeUInt32BE(crc32(data));
  return Buffer.concat([checksum, data]);
}

/** Undefined if the file is damaged or of another format. */
function decode(bytes: Buffer): Content | undefined {
  const data = bytes.subarray(checksumBytes);
  if (bytes.length <= checksumBytes || crc32(data) !== bytes.readUInt32BE()) return undefined;
  const stored = deserialize(data) as Content;
  return stored.format === storedHistoryFormat ? stored : undefined;
}
