/**
 * Deletes the files and log entries that only expired versions need ("Metadata Cleanup").
 *
 * A version is retained if it was the latest at any time within the retention, or since a running job was submitted.
 */
import type { Warn } from "@fanfold/job";
import { type Files, filesAt, inParallel, listAll, requestsAtATime } from "@fanfold/stores";
import { type AfterStep, cutoffBefore, isVacuumDue, warnIfShort, weekMs } from "@fanfold/tables";
import { logFolder, versionName } from "../log/actions.js";
import { lacksToWrite } from "../log/features.js";
import { Snapshot } from "../log/snapshot.js";
import { runningJobs } from "../log/table-jobs.js";
import { checkedRetentionMsOf, logRetentionDefaultMs } from "./retention.js";
import { unusedFiles } from "./unused-files.js";

/** Holds the oldest version that the last vacuum has retained. Losing it only causes more work. */
const noteName = "_last_fanfold_vacuum";
/** Is written only to learn the time of the storage. */
const clockName = "_fanfold_clock";
/** A slow writer that creates a deleted log entry again would believe that it has committed, so the latest entries always stay. */
const commitsKept = 100;

interface Commit {
  readonly version: number;
  readonly modifiedMs: number;
}

interface Run {
  readonly warn: Warn;
  readonly afterStep: AfterStep;
  /** Set if the job has made no commit, whose time would be that of the storage. */
  readonly isIdle?: true;
}

/** Vacuums a table, unless that was done recently. */
export async function vacuum(
  known: Snapshot,
  vacuumMs: number,
  { warn, afterStep, isIdle }: Run,
): Promise<void> {
  const { root } = known;
  const log = await filesAt(`${root}/${logFolder}`);
  const note = await log.note(noteName);
  const ownMs = checkedRetentionMsOf(known, "deletedFile");
  if (!isVacuumDue(note?.modifiedMs, Math.max(vacuumMs, ownMs ?? 0))) return;
  if (ownMs === undefined) warnIfShort(vacuumMs, root, "delta.deletedFileRetentionDuration", warn);
  // Jobs are listed twice, because one may end or begin while the log is read.
  const before = await runningJobs(root);
  const latest = await Snapshot.of(root);
  const running = new Set([...before, ...(await runningJobs(root))]);
  const lacking = lacksToWrite(latest);
  if (lacking !== undefined) throw new Error(`it has ${lacking}`);
  const commits = await commitsUpTo(latest.version, log);
  if (isIdle) await log.write(clockName, Buffer.from(String(Date.now())));
  // A version expires only if the clocks of this machine and of the storage agree on that.
  const nowMs = Math.min(Date.now(), (isIdle ? await log.stat(clockName) : commits.at(-1)!).modifiedMs);
  const retentionMs = Math.max(vacuumMs, checkedRetentionMsOf(latest, "deletedFile") ?? 0);
  const cutoffMs = cutoffBefore(running, nowMs - retentionMs, root, warn);
  const oldest = versionAt(cutoffMs, commits);
  const start = commits[0]!.version;
  if (oldest >= 0) {
    if (oldest < start && (await hasEarlierStart(log, start)))
      throw new Error(
        `its log has a gap before version ${start}, so nothing is deleted until that version is older than the retention`,
      );
    const done = Number(note?.text) <= latest.version ? Number(note?.text) : -1;
    // Commits that were cleaned up before a vacuum has read them leave only their tombstones.
    const snapshot = await Snapshot.of(root, Math.max(oldest, start), { hasRemoved: true });
    const { unused, unknown } = await unusedFiles(snapshot, {
      expired: commits.filter(({ version }) => version > done && version <= oldest),
      retained: commits.filter(({ version }) => version > oldest),
      running,
      // A job that reaches the table by another path is not seen, so files that were never committed get at least a week.
      leftBeforeMs: Math.min(cutoffMs, nowMs - weekMs),
      removedBeforeMs: oldest < start ? cutoffMs : undefined,
    });
    await (await filesAt(root)).remove(unused);
    if (start > 0 && unknown.length > 0)
      warn({
        code: "UPKEEP_INCOMPLETE",
        text: `The vacuum of ${root} keeps files such as ${unknown[0]}, because its log no longer tells whether they were part of the table. Vacuum it with the program that wrote them.`,
      });
    afterStep(`vacuum the files of ${root}`);
    const logged = versionAt(nowMs - (checkedRetentionMsOf(latest, "log") ?? logRetentionDefaultMs), commits);
    const first = Math.min(oldest, logged, latest.version - commitsKept);
    const isAllowed =
      latest.metadata!.configuration?.["delta.enableExpiredLogCleanup"]?.toLowerCase() !== "false";
    if (isAllowed && first > start) await removeEntries(root, log, first);
    afterStep(`vacuum the log of ${root}`);
  }
  await log.write(noteName, Buffer.from(String(oldest)));
}

/** Whether a version before this one may still be readable. */
async function hasEarlierStart(log: Files, version: number): Promise<boolean> {
  return (await listAll(log, "")).some(
    ({ name }) => /^(?:0{20}\.json$|\d{20}\.checkpoint\.)/.test(name) && name < versionName(version),
  );
}

/** Returns the commits that lead to a version without a gap, from the oldest one whose version can be read. */
async function commitsUpTo(latest: number, log: Files): Promise<readonly Commit[]> {
  const files = new Map((await listAll(log, "")).map((file) => [file.name, file]));
  const checkpoints = new Set(
    [...files.keys()].flatMap((name) => /^\d{20}(?=\.checkpoint\.)/.exec(name) ?? []),
  );
  let first = latest;
  for (let version = latest; files.has(`${versionName(version)}.json`); version -= 1)
    if (version === 0 || checkpoints.has(versionName(version))) first = version;
  const versions = Array.from({ length: latest - first + 1 }, (_, index) => first + index);
  return inParallel(versions, requestsAtATime, async (version) => {
    const name = `${versionName(version)}.json`;
    return { version, modifiedMs: (await (files.get(name)?.stat() ?? log.stat(name))).modifiedMs };
  });
}

/** Returns the version that was the latest at a time. If the times are out of order, it errs toward an earlier one. */
function versionAt(timeMs: number, commits: readonly Commit[]): number {
  const next = commits.find(({ modifiedMs }) => !(modifiedMs <= timeMs));
  return next === undefined ? commits.at(-1)!.version : next.version - 1;
}

/** Deletes the entries before the checkpoint from which `first` is read. Reading it proves that it is intact. */
async function removeEntries(root: string, log: Files, first: number): Promise<void> {
  const pointer = await log.note("_last_checkpoint");
  const version = Math.min(first, pointer === undefined ? first : JSON.parse(pointer.text).version);
  if (!(version >= 0)) return;
  const { checkpoint } = await Snapshot.of(root, version, { hasRemoved: true });
  const names = (await listAll(log, "")).map(({ name }) => name);
  const versionOf = (name: string): number =>
    Number(/^\.?(\d{20})\.(?:[^/]*\.)?(?:json|parquet|crc)$/.exec(name)?.[1]);
  await log.remove(names.filter((name) => versionOf(name) < checkpoint).sort());
}
