/**
 * Deletes the files and log entries that only expired versions need ("Metadata Cleanup").
 *
 * A version is retained if it was the latest at any time within the retention, or since a running job was submitted. The retained
 * commits themselves say which files are needed, because another program's checkpoint may have dropped tombstones. Any other file is
 * deleted only if a commit has removed it, or if it is named after a job that has ended.
 */
import { posix } from "node:path";
import { type Files, filesAt, inParallel, isGone, listAll, requestsAtATime } from "@fanfold/stores";
import type { AfterStep } from "../../output/publish-request.js";
import { type Action, decodedPath, type FileAction, logFolder, versionName } from "./actions.js";
import { located } from "./deletion-vector.js";
import { lacksToWrite } from "./features.js";
import { actionsOf } from "./own-table.js";
import { retentionMsOf, weekMs } from "./retention.js";
import { Snapshot } from "./snapshot.js";
import { jobOfFile, runningJobs, submittedMsOf } from "./table-jobs.js";

/** Holds the oldest version that the last vacuum has retained. Losing it only causes more work. */
const noteName = "_last_fanfold_vacuum";
/** A vacuum reads all retained commits, so each commit is read about this often. */
const vacuumsPerRetention = 8;
/** The clocks of a cluster differ by less than this. */
const clockSlackMs = 60_000;
/** A slow writer that creates a deleted log entry again would believe that it has committed, so the latest entries always stay. */
const commitsKept = 100;

interface Commit {
  readonly version: number;
  readonly modifiedMs: number;
}

/** Vacuums a table, unless that was done recently. */
export async function vacuum(
  known: Snapshot,
  vacuumMs: number,
  { warn, afterStep }: { warn(message: string): void; afterStep: AfterStep },
): Promise<void> {
  const { root } = known;
  const log = await filesAt(`${root}/${logFolder}`);
  const note = await log.note(noteName);
  const pauseMs = retentionMsOf(known, "deletedFile", vacuumMs) / vacuumsPerRetention;
  if (note !== undefined && Math.abs(Date.now() - note.modifiedMs) < pauseMs) return;
  // Jobs are listed twice, because one may end or begin while the log is read.
  const before = await runningJobs(root);
  const latest = await Snapshot.of(root);
  const running = new Set([...before, ...(await runningJobs(root))]);
  const lacking = lacksToWrite(latest);
  if (lacking !== undefined) throw new Error(`it has ${lacking}`);
  const commits = await commitsUpTo(latest.version, log);
  // A version expires only if the clocks of this machine and of the storage agree on that.
  const nowMs = Math.min(Date.now(), commits.at(-1)!.modifiedMs);
  const retentionMs = retentionMsOf(latest, "deletedFile", vacuumMs);
  let cutoffMs = nowMs - retentionMs;
  for (const jobId of running) {
    cutoffMs = Math.min(cutoffMs, submittedMsOf(jobId) - clockSlackMs);
    if (submittedMsOf(jobId) < nowMs - retentionMs - weekMs)
      warn(`Old versions of ${root} are kept for job ${jobId}, which still has a staging folder there.`);
  }
  const oldest = versionAt(cutoffMs, commits);
  if (oldest >= commits[0]!.version) {
    const done = Number(note?.text) <= latest.version ? Number(note?.text) : -1;
    const expired = commits.filter(({ version }) => version > done && version <= oldest);
    const retained = commits.filter(({ version }) => version > oldest);
    const snapshot = oldest === latest.version ? latest : await Snapshot.of(root, oldest);
    // A job that reaches the table by another path is not seen, so files that were never committed get at least a week.
    await removeFiles(snapshot, {
      expired,
      retained,
      running,
      leftBeforeMs: Math.min(cutoffMs, nowMs - weekMs),
    });
    afterStep(`vacuum the files of ${root}`);
    const logged = versionAt(nowMs - retentionMsOf(latest, "log", 0), commits);
    const first = Math.min(oldest, logged, latest.version - commitsKept);
    const isAllowed =
      latest.metadata!.configuration?.["delta.enableExpiredLogCleanup"]?.toLowerCase() !== "false";
    if (isAllowed && first > commits[0]!.version) await removeEntries(root, log, first);
    afterStep(`vacuum the log of ${root}`);
  }
  await log.write(noteName, Buffer.from(String(oldest)));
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

interface Expiry extends Record<"expired" | "retained", readonly Commit[]> {
  readonly running: ReadonlySet<string>;
  readonly leftBeforeMs: number;
}

async function removeFiles(
  oldest: Snapshot,
  { expired, retained, running, leftBeforeMs }: Expiry,
): Promise<void> {
  const { root } = oldest;
  const [needed, removed] = [new Set<string>(), new Set<string>()];
  const need = (file: FileAction): void => {
    // An absolute or roundabout path may lead into the table, so it protects every file with its last part.
    for (const path of [file.path, ...pathsOf(root, file)])
      needed.add(folded(/^\/|:\/|\/\/|(^|\/)\.\.?\//.test(path) ? `/${posix.basename(path)}` : path));
  };
  const read = (commits: readonly Commit[], see: (action: Action) => void): Promise<unknown> =>
    inParallel(commits, requestsAtATime, async ({ version }) =>
      (await actionsOf(root, version)).forEach(see),
    );
  oldest.files.forEach(need);
  await read(retained, ({ add }) => add && need(add));
  await read(expired, ({ remove }) => {
    for (const path of remove ? pathsOf(root, remove) : []) removed.add(path);
  });
  const isLeft = (name: string): boolean => {
    const [jobId, folders] = [jobOfFile(name), name.split("/").slice(0, -1)];
    const columns = oldest.metadata!.partitionColumns;
    return (
      jobId !== undefined &&
      !running.has(jobId) &&
      folders.every((each, at) => each.startsWith(`${columns[at]}=`))
    );
  };
  const isVisible = (name: string): boolean => !/(^|\/)[._]/.test(name);
  const files = await filesAt(root);
  const unused: string[] = [];
  // Only listed names are deleted. A listing follows no links, so no path in the log can lead out of the table.
  for await (const page of files.list("", isVisible))
    for (const { name, stat } of page) {
      if (!isVisible(name) || needed.has(folded(name)) || needed.has(folded(`/${posix.basename(name)}`)))
        continue;
      const isOld = (): Promise<boolean> =>
        stat().then(
          ({ modifiedMs }) => modifiedMs < leftBeforeMs,
          (error: unknown) => !isGone(error) && Promise.reject(error),
        );
      if (removed.has(name) || (isLeft(name) && (await isOld()))) unused.push(name);
    }
  await files.remove(unused);
}

/** Returns the paths of a data file and of its deletion vector. */
function pathsOf(root: string, { path, deletionVector }: FileAction): readonly string[] {
  const vector = deletionVector && located(root, deletionVector);
  if (!vector || !("path" in vector)) return [decodedPath(path)];
  return [decodedPath(path), vector.path.slice(deletionVector.storageType === "u" ? root.length + 1 : 0)];
}

/** Some disks ignore case and the form of accents. */
function folded(name: string): string {
  return name.normalize().toLowerCase();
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
