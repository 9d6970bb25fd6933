/**
 * Appends frames to a series of segment files, and removes the old ones.
 *
 * Only the last segment is written to. When it is full, a new one starts with a checkpoint of everything in
 * the log except the slots. So a segment can be removed as soon as its slots are not needed. Segments are
 * removed oldest first; otherwise an old vote could reappear after a newer one was removed.
 *
 * A log of an older table format keeps that format until it stores a command or a snapshot. The other records
 * mean the same in all table formats, so until then the older build can still open the log.
 */
import { tableFormat } from "@fanfold/scheduler";
import { createWhole, type LogFile, type LogFiles } from "./log-files.js";
import { encodeMark, encodeNewSegment, encodeRecords, type Segment, segmentName } from "./log-segment.js";
import { highestSlotOf, type ReplicaFacts, type StoredRecord } from "./stored-record.js";

export interface SegmentedLogOptions {
  /** When a segment exceeds this size, a new one starts. */
  readonly segmentBytesMax: number;
  /** 32 random bits. */
  readonly random: () => number;
}

/** The metadata that is kept of a closed segment. */
interface SegmentExtent {
  readonly first: number;
  readonly highestSlot: number;
}

interface ActiveSegment {
  readonly file: LogFile;
  readonly first: number;
  readonly salt: number;
  readonly tableFormat: number;
  /** Where the next frame goes. */
  position: number;
  highestSlot: number;
}

export class SegmentedLog {
  readonly #files: LogFiles;
  readonly #options: SegmentedLogOptions;
  readonly #closed: SegmentExtent[];
  #active: ActiveSegment;
  /** The sequence number of the next frame. */
  #sequence: number;

  private constructor(
    files: LogFiles,
    options: SegmentedLogOptions,
    state: { closed: SegmentExtent[]; active: ActiveSegment; sequence: number },
  ) {
    this.#files = files;
    this.#options = options;
    this.#closed = state.closed;
    this.#active = state.active;
    this.#sequence = state.sequence;
  }

  /** Starts a log in a directory that has none. */
  static async create(
    files: LogFiles,
    options: SegmentedLogOptions,
    facts: ReplicaFacts,
  ): Promise<SegmentedLog> {
    const active = await createSegment(files, options, facts.firstSequence, facts);
    return new SegmentedLog(files, options, { closed: [], active, sequence: facts.firstSequence + 1 });
  }

  /**
   * Continues the log after the last frame of `segments`, which are oldest first. It syncs what was read,
   * because that may have been only in the page cache, and the replica is about to rely on it.
   */
  static async resume(
    files: LogFiles,
    options: SegmentedLogOptions,
    segments: readonly Segment[],
  ): Promise<SegmentedLog> {
    const last = segments.at(-1)!;
    const file = await files.open(last.name);
    await file.truncate(last.end);
    await file.sync();
    await files.syncDirectory();
    const { first, salt, end: position } = last;
    const active = {
      file,
      first,
      salt,
      tableFormat: last.tableFormat,
      position,
      highestSlot: highestSlotIn(last.records),
    };
    const closed = segments
      .slice(0, -1)
      .map((segment) => ({ first: segment.first, highestSlot: highestSlotIn(segment.records) }));
    const log = new SegmentedLog(files, options, { closed, active, sequence: last.next });
    await log.mark();
    return log;
  }

  get hasOlderFormat(): boolean {
    return this.#active.tableFormat !== tableFormat;
  }

  /** Writes the records as one frame: all of them survive a crash, or none. Durable on return. */
  async append(records: readonly StoredRecord[], facts: ReplicaFacts): Promise<void> {
    if (this.hasOlderFormat && records.some(hasTableData)) await this.#beginSegment(facts);
    else if (this.#active.position >= this.#options.segmentBytesMax)
      await this.#beginSegment({ ...facts, tableFormat: this.#active.tableFormat });
    const active = this.#active;
    const frame = encodeRecords(active.salt, this.#sequence, records);
    await active.file.write(active.position, frame);
    await active.file.sync();
    active.position += frame.length;
    active.highestSlot = Math.max(active.highestSlot, highestSlotIn(records));
    this.#sequence += 1;
  }

  /**
   * Writes a mark that shows that the last frame was synced. Without it, later corruption of that frame would
   * look like a torn write. The mark itself is not synced, because losing it loses no record.
   */
  async mark(): Promise<void> {
    const { file, position, salt } = this.#active;
    await file.write(position, encodeMark(salt, this.#sequence));
  }

  /** Returns the first segment that is still needed if the slots up to `upTo` are not. */
  firstNeeded(upTo: number): number {
    const needed = this.#closed.find(({ highestSlot }) => highestSlot > upTo);
    return (needed ?? this.#active).first;
  }

  /** Removes the segments before `first`. Call it only after the `startsAt` record is durable. */
  async removeBefore(first: number): Promise<void> {
    while (this.#closed[0] !== undefined && this.#closed[0].first < first) {
      await this.#files.remove(segmentName(this.#closed[0].first));
      this.#closed.shift();
    }
  }

  async close(): Promise<void> {
    await this.#active.file.close();
  }

  async #beginSegment(facts: ReplicaFacts): Promise<void> {
    const before = this.#active;
    this.#active = await createSegment(this.#files, this.#options, this.#sequence, facts);
    // Seal the old segment last, because a seal promises that the next segment is durable.
    await before.file.write(
      before.position,
      encodeRecords(before.salt, this.#sequence, [{ type: "sealed" }]),
    );
    await before.file.sync();
    await before.file.close();
    this.#closed.push({ first: before.first, highestSlot: before.highestSlot });
    this.#sequence += 1;
  }
}

async function createSegment(
  files: LogFiles,
  options: SegmentedLogOptions,
  first: number,
  facts: ReplicaFacts,
): Promise<ActiveSegment> {
  const salt = options.random();
  const bytes = encodeNewSegment(salt, first, facts);
  const file = await createWhole(files, segmentName(first), bytes);
  return { file, first, salt, tableFormat: facts.tableFormat, position: bytes.length, highestSlot: 0 };
}

function hasTableData(record: StoredRecord): boolean {
  return record.type === "snapshotFile" || highestSlotOf(record) > 0;
}

function highestSlotIn(records: readonly StoredRecord[]): number {
  return records.reduce((highest, record) => Math.max(highest, highestSlotOf(record)), 0);
}
