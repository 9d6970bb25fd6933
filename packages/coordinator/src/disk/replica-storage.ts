/**
 * Stores what a replica needs after a crash: the disk behind `PaxosStorage`.
 *
 * Intuition: the log is a sequence of checksummed frames, one write and one sync each, in files that can be removed
 * one by one. Snapshots are separate files that are durable before the log names them. Records that arrive during a
 * sync share the next one (group commit). Steps run one after the other, and each leaves the folder readable. So a
 * crash at any moment loses nothing that was acknowledged. An acceptor must acknowledge only what is on disk ("Paxos
 * Made Simple", §2.5).
 *
 * After a failed write or sync nothing is retried, because the content of the disk is unknown (Rebello et al., "Can
 * Applications Recover from fsync Failures?", ATC 2020).
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { FanfoldError, isErrorObject } from "@fanfold/job";
import type { DurableRecord, DurableState, PaxosStorage, ReplicaId } from "@fanfold/paxos";
import type { LogFiles } from "./log-files.js";
import { NodeLogFiles } from "./node-log-files.js";
import { snapshotName, writeSnapshot } from "./replica-snapshot-file.js";
import { type RecoveredReplica, recoverReplica } from "./replica-storage-recovery.js";
import { SegmentedLog } from "./segmented-log.js";
import { noFacts, noteRecord, type ReplicaFacts, type StoredRecord } from "./stored-record.js";

export interface ReplicaStorageOptions {
  /** The replica that the storage belongs to. */
  readonly replica: ReplicaId;
  /** When a segment of the log exceeds this size, a new one starts. Default 2 MiB. */
  readonly segmentBytesMax?: number;
  /** Throws if this build cannot continue with the stored state. Nothing is changed before. */
  checkStored?(directory: string, stored: DurableState): void;
}

export interface ReplicaStorageDependencies {
  /**
   * Called once when a write or sync has failed, or an acknowledgement threw. Nothing is stored or acknowledged after
   * that, so the process must end. The code is `DISK_FULL` or `LOG_UNWRITABLE`; `INTERNAL` if an acknowledgement
   * threw.
   */
  readonly onFatal: (error: FanfoldError) => void;
  /** Default: files on this machine's disk. */
  readonly files?: LogFiles;
  /** 32 random bits. Default: from the system. */
  readonly random?: () => number;
}

export type OpenedReplicaStorage =
  | {
      readonly storage: ReplicaStorage;
      /** The state to restart from; `undefined` if nothing was ever stored. */
      readonly stored: DurableState | undefined;
      readonly damage: undefined;
    }
  | {
      readonly storage: undefined;
      readonly stored: undefined;
      /** `LOG_CORRUPT` with `path`, `offset` (bytes) and `reason`. Nothing in the folder was changed. */
      readonly damage: FanfoldError;
    };

interface Append {
  readonly type: "append";
  readonly records: readonly DurableRecord[];
  readonly done: () => void;
}

interface Truncate {
  readonly type: "truncate";
  readonly upTo: number;
}

interface Naming {
  readonly type: "name";
  readonly cluster: string;
}

type Task = Append | Truncate | Naming;

interface OpenedDisk {
  readonly files: LogFiles;
  readonly log: SegmentedLog;
  readonly facts: ReplicaFacts;
}

/**
 * The default size of a log segment. A new segment costs five file operations, and each removal another sync.
 * With this size, that happens once in thousands of votes. Only whole segments are deleted, so larger ones waste disk.
 */
const segmentBytesMaxDefault: number = 2 * 1024 * 1024;

/**
 * How many appends may share a frame. It limits the memory of one write; with a thousand, the cost of a sync is
 * shared well enough.
 */
const appendsPerFrameMax = 1000;

export class ReplicaStorage implements PaxosStorage {
  readonly #files: LogFiles;
  readonly #log: SegmentedLog;
  readonly #facts: ReplicaFacts;
  readonly #onFatal: (error: FanfoldError) => void;
  #queue: Task[] = [];
  #working: Promise<void> | undefined;
  #isStopped = false;

  private constructor(disk: OpenedDisk, onFatal: (error: FanfoldError) => void) {
    this.#files = disk.files;
    this.#log = disk.log;
    this.#facts = disk.facts;
    this.#onFatal = onFatal;
  }

  /**
   * Opens the storage in `directory`, and creates the folder if it is missing. No other process may use it. A torn
   * tail is cut off. Rejects if the disk cannot be read or written at all.
   *
   * @throws `FOLDER_MISMATCH` if it belongs to another replica, `FORMAT_UNSUPPORTED` if this build cannot read it;
   * nothing is changed then
   *
   * @example
   * ```ts
   * const opened = await ReplicaStorage.open(directory, { replica: "a" }, { onFatal: () => process.exit(1) });
   * if (opened.damage) throw opened.damage;
   * const { storage, stored } = opened;
   * const node = new PaxosNode(options, { machine, transport, storage, ...(stored ? { stored } : {}) });
   * ```
   */
  static async open(
    directory: string,
    options: ReplicaStorageOptions,
    dependencies: ReplicaStorageDependencies,
  ): Promise<OpenedReplicaStorage> {
    const { onFatal, random = () => randomBytes(4).readUInt32LE() } = dependencies;
    const files = dependencies.files ?? (await NodeLogFiles.open(directory));
    let found: RecoveredReplica | undefined;
    try {
      found = await recoverReplica(files);
    } catch (error) {
      if (!(error instanceof FanfoldError)) throw error;
      if (error.code === "FORMAT_UNSUPPORTED") throw formatInDirectory(directory, error);
      if (error.code !== "LOG_CORRUPT") throw error;
      return { storage: undefined, stored: undefined, damage: inDirectory(directory, error) };
    }
    if (found !== undefined) {
      checkOwner(directory, found.facts.owner.replica, options.replica);
      options.checkStored?.(directory, found.stored);
    }
    const settings = { segmentBytesMax: options.segmentBytesMax ?? segmentBytesMaxDefault, random };
    const facts = found?.facts ?? noFacts(options.replica);
    const log = found
      ? await SegmentedLog.resume(files, settings, found.segments)
      : await SegmentedLog.create(files, settings, facts);
    for (const name of found?.leftovers ?? []) await files.remove(name);
    // The checkpoint of a new log is frame 1.
    const isBlank = found?.segments.at(-1)?.next === 2;
    const storage = new ReplicaStorage({ files, log, facts }, onFatal);
    return { storage, stored: isBlank ? undefined : found?.stored, damage: undefined };
  }

  /**
   * Stores all of the records or none, then calls `done`, in order. `done` is not called after a failure or after
   * `close`.
   */
  append(records: readonly DurableRecord[], done: () => void): void {
    this.#enqueue({ type: "append", records, done });
  }

  /** Removes the segments without slots above `upTo`, once everything appended so far is durable. */
  truncate(upTo: number): void {
    this.#enqueue({ type: "truncate", upTo });
  }

  /** The cluster that this storage belongs to, if known. */
  get cluster(): string | null {
    return this.#facts.owner.cluster;
  }

  /** Whether the log is still in the table format of the older build that wrote it. */
  get hasOlderFormat(): boolean {
    return this.#log.hasOlderFormat;
  }

  /** Notes once which cluster this storage belongs to. It is durable with the next record at the latest. */
  nameCluster(cluster: string): void {
    if (this.#facts.owner.cluster === null) this.#enqueue({ type: "name", cluster });
  }

  /** Completes all requests made so far, and closes the files. */
  async close(): Promise<void> {
    while (this.#working) await this.#working;
    this.#isStopped = true;
    await this.#log.close();
  }

  #enqueue(task: Task): void {
    if (this.#isStopped) return;
    this.#queue.push(task);
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    try {
      // Requests made in the same turn of the event loop share the first write.
      await Promise.resolve();
      while (this.#queue.length > 0) {
        await this.#next();
        if (this.#queue.length === 0) await this.#log.mark();
      }
    } catch (error) {
      this.#isStopped = true;
      this.#queue = [];
      this.#onFatal(storageFailure(error));
    } finally {
      this.#working = undefined;
    }
  }

  async #next(): Promise<void> {
    const task = this.#queue[0];
    if (task?.type === "truncate") {
      this.#queue.shift();
      await this.#drop(task.upTo);
      return;
    }
    if (task?.type === "name") {
      this.#queue.shift();
      await this.#note({ type: "clusterNamed", cluster: task.cluster });
      return;
    }
    const others = this.#queue.findIndex(({ type }) => type !== "append");
    const count = Math.min(others < 0 ? this.#queue.length : others, appendsPerFrameMax);
    const group = this.#queue.splice(0, count) as Append[];
    await this.#commit(group.flatMap(({ records }) => records));
    for (const { done } of group) done();
  }

  /** Writes the snapshot, then the log that names it, then removes the previous snapshot. */
  async #commit(records: readonly DurableRecord[]): Promise<void> {
    const before = this.#facts.snapshot;
    const stored = await this.#prepare(records);
    await this.#log.append(stored, this.#facts);
    for (const record of stored) noteRecord(this.#facts, record);
    const { snapshot } = this.#facts;
    if (before && snapshot && snapshotName(before) !== snapshotName(snapshot)) {
      await this.#files.remove(snapshotName(before));
    }
  }

  /**
   * Returns the records for the log. Snapshots are written to files, except those that a later one replaces at once.
   */
  async #prepare(records: readonly DurableRecord[]): Promise<StoredRecord[]> {
    const latest = records.findLastIndex(({ type }) => type === "snapshot");
    const stored: StoredRecord[] = [];
    for (const [i, record] of records.entries()) {
      if (record.type !== "snapshot") stored.push(record);
      else if (i < latest) stored.push({ type: "snapshotReplaced", index: record.snapshot.index });
      else stored.push({ type: "snapshotFile", snapshot: await writeSnapshot(this.#files, record.snapshot) });
    }
    return stored;
  }

  /**
   * Removes the segments that are not needed for slots above `upTo`. The log's new start is recorded before
   * the first file is removed, because a missing file would otherwise look like lost data.
   */
  async #drop(upTo: number): Promise<void> {
    const firstSequence = this.#log.firstNeeded(upTo);
    if (firstSequence <= this.#facts.firstSequence) return;
    await this.#note({ type: "startsAt", firstSequence });
    await this.#log.removeBefore(firstSequence);
  }

  async #note(record: StoredRecord): Promise<void> {
    await this.#log.append([record], this.#facts);
    noteRecord(this.#facts, record);
  }
}

function checkOwner(directory: string, owner: ReplicaId, replica: ReplicaId): void {
  if (owner === replica) return;
  const message = `${directory} is the log of replica ${owner}, not of ${replica}. Nothing was changed: check --id and --data-dir.`;
  throw new FanfoldError("FOLDER_MISMATCH", message, { details: { path: directory, owner, replica } });
}

function inDirectory(directory: string, damage: FanfoldError): FanfoldError {
  const { file, offset, reason } = damage.details;
  const path = join(directory, String(file));
  const message = `The replica's log is damaged at byte ${offset} of ${path}: ${reason}.`;
  return new FanfoldError("LOG_CORRUPT", message, { details: { path, offset, reason }, cause: damage });
}

function formatInDirectory(directory: string, error: FanfoldError): FanfoldError {
  const { path: file } = error.details;
  const path = join(directory, String(file));
  const message = error.message.replace(String(file), path);
  return new FanfoldError("FORMAT_UNSUPPORTED", message, {
    details: { ...error.details, path },
    cause: error,
  });
}

/**
 * Returns a disk error with its code. Other errors, thrown by an acknowledgement or the encoding, keep their message.
 */
function storageFailure(cause: unknown): FanfoldError {
  if (!isErrorObject(cause) || !("code" in cause) || typeof cause.code !== "string") {
    return FanfoldError.from(cause);
  }
  if (cause instanceof FanfoldError) return cause;
  const isFull = cause.code === "ENOSPC" || cause.code === "EDQUOT";
  const message = `The replica's log cannot be written: ${cause.message}.`;
  return new FanfoldError(isFull ? "DISK_FULL" : "LOG_UNWRITABLE", message, { cause });
}
