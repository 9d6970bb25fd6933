/**
 * Checks the formats of a stored log. It rejects unknown formats before the folder is changed.
 *
 * Two version numbers cover a replica's folder. The *log format* is the layout of segments, records and
 * snapshot files, and is stored in the eighth byte of every segment. The *table format* defines the commands
 * and the table's snapshot, and is stored in every segment's first record. Bundles are named by their SHA-256
 * and have no format.
 */
import { FanfoldError, isMapObject } from "@fanfold/job";
import { tableFormatsRead } from "@fanfold/scheduler";
import type { LogOwner, ReplicaFacts, StoredRecord } from "./stored-record.js";

export const logFormat = 3;

const magicStart = "FFPAXOS";

/** The first bytes of a segment. */
export const logMagic: Buffer = Buffer.from(`${magicStart}${logFormat}`, "latin1");

/** Returns the format in a segment's first bytes, or undefined if they are not a segment header. */
export function logFormatOf(bytes: Buffer): number | undefined {
  const magic = bytes.toString("latin1", 0, logMagic.length);
  const digit = magic.slice(magicStart.length);
  return magic.startsWith(magicStart) && /^\d$/.test(digit) ? Number(digit) : undefined;
}

/** Returns the error for stored data in an unknown format. */
export function formatUnsupported(
  file: string,
  what: string,
  { has, reads }: { readonly has: string | number; readonly reads: readonly number[] },
): FanfoldError {
  const known = reads.length === 1 ? `format ${reads[0]}` : `formats ${reads.join(" and ")}`;
  const format = typeof has === "number" ? `format ${has}` : has;
  const message = `${file} was written by another build of Fanfold: ${what} has ${format}, and this build reads ${known}. ${formatAdvice}`;
  return new FanfoldError("FORMAT_UNSUPPORTED", message, {
    details: { path: file, what, format: has, reads: reads.join(", ") },
  });
}

/** The advice for someone who starts a build on the data folder of an incompatible one. */
const formatAdvice =
  "Nothing was changed. Run the build that wrote it. To roll back, restore a backup that this build has taken: fanfold cluster restore. Without one, let the jobs finish, then start this build on all coordinators with an empty --data-dir, which loses all schedules and past jobs (after `fanfold cluster up`: fanfold cluster down --purge).";

type RecordType = StoredRecord["type"];

const recordTypes: { readonly [K in RecordType]: true } = {
  incarnation: true,
  remembered: true,
  promised: true,
  accepted: true,
  learned: true,
  decided: true,
  mark: true,
  snapshotFile: true,
  snapshotReplaced: true,
  checkpoint: true,
  startsAt: true,
  clusterNamed: true,
  sealed: true,
};

/**
 * Validates the records of one frame.
 *
 * @throws `FORMAT_UNSUPPORTED` for an unknown kind of record or invalid `ReplicaFacts`. Skipping one could
 *   lose a promise that the replica has made.
 */
export function knownRecords(file: string, group: unknown): StoredRecord[] {
  if (!Array.isArray(group)) throw unknownRecord(file, "a frame without records");
  return group.map((record: unknown): StoredRecord => {
    const type = typeof record === "object" && record !== null && "type" in record ? record.type : undefined;
    if (typeof type !== "string" || !Object.hasOwn(recordTypes, type))
      throw unknownRecord(file, `a record of type "${String(type).slice(0, 40)}"`);
    const known = record as StoredRecord;
    if (known.type === "checkpoint") checkFacts(file, known.facts);
    return known;
  });
}

function checkFacts(file: string, facts: ReplicaFacts): void {
  const missing = Object.entries(factChecks).find(
    ([name, isSound]) => !isSound(facts[name as keyof ReplicaFacts]),
  );
  if (missing !== undefined)
    throw unknownRecord(file, `a first record whose "${missing[0]}" is unknown to this build`);
  if (!tableFormatsRead.includes(facts.tableFormat))
    throw formatUnsupported(file, "the job table", { has: facts.tableFormat, reads: tableFormatsRead });
}

function unknownRecord(file: string, what: string): FanfoldError {
  return formatUnsupported(file, "the replica's log", { has: what, reads: [logFormat] });
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

const factChecks: { readonly [K in keyof ReplicaFacts]-?: (value: unknown) => boolean } = {
  tableFormat: isCount,
  owner: (value) => {
    const owner = value as Partial<LogOwner> | undefined;
    return (
      typeof owner?.replica === "string" && (owner.cluster === null || typeof owner.cluster === "string")
    );
  },
  incarnation: isCount,
  voting: (value) => typeof value === "boolean",
  remembered: (value) => isMapObject(value),
  promised: (value) => isCount((value as Partial<ReplicaFacts["promised"]> | undefined)?.round),
  decidedIndex: isCount,
  writes: isCount,
  snapshot: (value) =>
    value === undefined || isCount((value as Partial<{ readonly index: number }> | null)?.index),
  firstSequence: isCount,
};
