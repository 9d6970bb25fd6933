/**
 * Decides what a log of another build means: which formats are read, what an older one lacks, and that anything else
 * is refused before a byte of the folder is changed.
 *
 * Two numbers cover everything in a replica's folder. The *log format* is the layout of segments, of their records and
 * of snapshot files: the eighth byte of every segment says it. The *table format* is what the commands in the log mean
 * and how a table is put down in a snapshot: every segment's first record says it. Bundles beside the log are named by
 * their SHA-256 and have no format.
 */
import { FanfoldError } from "@fanfold/job";
import { tableFormat, tableFormatsRead } from "@fanfold/scheduler";
import type { LogOwner, ReplicaFacts, StoredRecord } from "./stored-record.js";

/** The format that is written. */
export const logFormat = 3;
/**
 * Those that are read. Format 2 did not say its table format, and had been written by builds that did not yet count
 * the writes of a disk.
 */
export const logFormatsRead: readonly number[] = [2, logFormat];

const magicStart = "FFPAXOS";

/** The first bytes of a segment. */
export const logMagic: Buffer = Buffer.from(`${magicStart}${logFormat}`, "latin1");

/** The format that a segment's first bytes name; undefined when they are not the start of one. */
export function logFormatOf(bytes: Buffer): number | undefined {
  const magic = bytes.toString("latin1", 0, logMagic.length);
  const digit = magic.slice(magicStart.length);
  return magic.startsWith(magicStart) && /^\d$/.test(digit) ? Number(digit) : undefined;
}

/** What is to be read is of a format that this build does not know. */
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

/** For whoever starts a build on the folder of another. */
const formatAdvice =
  "Nothing was changed. Run the build that wrote it. To switch builds, let its jobs finish, then start this build on all coordinators with an empty --data-dir (after `fanfold cluster up`: fanfold cluster down --purge).";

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
 * The records of one frame, as this build knows them.
 *
 * @throws `FORMAT_UNSUPPORTED` for a kind of record, or facts, that it does not know: to pass over one would be to
 * forget what a replica has promised.
 */
export function knownRecords(file: string, format: number, group: unknown): StoredRecord[] {
  if (!Array.isArray(group)) throw unknownRecord(file, "a frame without records");
  return group.map((record: unknown): StoredRecord => {
    const type = typeof record === "object" && record !== null && "type" in record ? record.type : undefined;
    if (typeof type !== "string" || !Object.hasOwn(recordTypes, type))
      throw unknownRecord(file, `a record of type "${String(type).slice(0, 40)}"`);
    const known = record as StoredRecord;
    return known.type === "checkpoint" ? { ...known, facts: factsOf(file, format, known.facts) } : known;
  });
}

/** The facts with what an older format did not say. */
function factsOf(file: string, format: number, stored: Partial<ReplicaFacts>): ReplicaFacts {
  const told: Partial<ReplicaFacts> = format < logFormat ? { tableFormat, writes: 0, ...stored } : stored;
  const missing = Object.entries(factChecks).find(([name, isSound]) => {
    return !isSound(told[name as keyof ReplicaFacts]);
  });
  if (missing !== undefined)
    throw unknownRecord(file, `a first record whose "${missing[0]}" is unknown to this build`);
  const facts = told as ReplicaFacts;
  if (!tableFormatsRead.includes(facts.tableFormat))
    throw formatUnsupported(file, "the job table", { has: facts.tableFormat, reads: tableFormatsRead });
  return facts;
}

function unknownRecord(file: string, what: string): FanfoldError {
  return formatUnsupported(file, "the replica's log", { has: what, reads: logFormatsRead });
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
  remembered: (value) => value instanceof Map,
  promised: (value) => isCount((value as Partial<ReplicaFacts["promised"]> | undefined)?.round),
  decidedIndex: isCount,
  writes: isCount,
  snapshot: (value) =>
    value === undefined || isCount((value as Partial<{ readonly index: number }> | null)?.index),
  firstSequence: isCount,
};
