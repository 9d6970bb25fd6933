/** Checks a destination and publishes to it. */

import { FanfoldError, isErrorObject } from "@fanfold/job";
import { isMissing, isReplaced } from "@fanfold/stores";
import type { Committer, Destination } from "../output/committer.js";
import { prepareDestination, publicationError, siteOf } from "../output/destination.js";
import { fileCommitter } from "../output/file-committer.js";
import type { AfterStep, PublishRequest } from "../output/publish-request.js";
import type { ShortManifest } from "../output/short-manifest.js";
import { isAppend } from "../output/updates/commit-rules.js";
import { decisionOf, noteDecision, receiptOf } from "../output/updates/decided-commit.js";
import { checkNotOvertaken } from "../output/updates/overtaken-job.js";

/** Another worker can interrupt a phase once at each of its own steps. An object that is really lost fails every try. */
const triesMax = 6;
const receiptName = "result";

/** A job that writes only plain files does not load the code for tables. */
export async function committerOf(destination: Destination): Promise<Committer> {
  if (!destination.tables?.some(({ writer }) => writer.table)) return fileCommitter(destination);
  return (await import("./table-committer.js")).tableCommitter(destination);
}

/**
 * Runs before any task: cleans up after killed jobs, and fails if the job could not publish to `out`.
 *
 * @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function checkDestination(out: string, options: Omit<Destination, "out">): Promise<void> {
  await (await committerOf({ ...options, out })).check();
}

/**
 * Publishes a job's output, or finishes a publication that was interrupted at any step.
 *
 * Files are named `part-00000.tsv` or `<output>-00003.jsonl`, with the index of the task that wrote them. If
 * both map and reduce tasks wrote an output, the map tasks' files are `<output>-map-00003.jsonl`. A
 * pipeline's files are `<output>/part-00003.jsonl`. Skipped records are in `_skipped/part-map-00003.jsonl`
 * and `_skipped/part-reduce-00000.jsonl`.
 *
 * @returns the published manifest, shortened
 * @throws `OUTPUT_EXISTS` (the existing output is untouched), `OUTPUT_UNWRITABLE`, `DISK_FULL`, `MESSAGE_INVALID` for
 * files outside of the staging folder, `PATH_ESCAPES` for links out of it.
 */
export async function publish(
  request: PublishRequest,
  afterStep: AfterStep = () => {},
): Promise<ShortManifest> {
  await preparePublication(request, afterStep);
  return commitPublication(request, afterStep);
}

/**
 * The first phase of the commit: prepares all files durably but invisibly, so that `commitPublication` only
 * has to make them visible. Idempotent, even after the commit.
 *
 * @throws the same errors as `publish`.
 */
export function preparePublication(
  request: PublishRequest,
  afterStep: AfterStep = () => {},
): Promise<ShortManifest> {
  return runPhase(request, (committer) => committer.prepare(request, afterStep));
}

/** Makes the prepared files visible. Idempotent. @throws the same errors as `publish` */
export async function commitPublication(
  request: PublishRequest,
  afterStep: AfterStep = () => {},
): Promise<ShortManifest> {
  const manifest = await runPhase(request, (committer) =>
    committer.commit({ ...request, commitOther, checkUnderLock: checkNotOvertaken }, afterStep),
  ).catch(async (error: unknown) => {
    const receipt = await receiptFor(request).catch(() => undefined);
    if (receipt !== undefined) return receipt;
    await noteIfFinal(request).catch(() => undefined);
    throw error;
  });
  if (request.basis?.load === undefined) return manifest;
  const { recordSkippedFiles } = await import("../output/skipped-files.js");
  await recordSkippedFiles(request).catch((error: Error) =>
    request.warn?.({
      code: "COMMIT_REPORT",
      text: `The skipped files could not be recorded, so they count as loaded: ${error.message}`,
    }),
  );
  return manifest;
}

/** A job that reports a failure may be run again, which the next job must know (`fateOf`). A resume notes the decision anew. */
async function noteIfFinal(request: PublishRequest): Promise<void> {
  if (!isAppend(request) || request.isRetried) return;
  const site = await siteOf(request.out);
  const decision = await decisionOf(site, request.jobId);
  if (decision !== undefined) await noteDecision(site, { ...decision, hasFailed: true });
}

/** Finishes the commit of a job that has stopped with the lock. It leaves a receipt, because the caller may replace that output next. */
async function commitOther(decision: PublishRequest, isDead: boolean): Promise<boolean> {
  const { out, jobId } = decision;
  let manifest: ShortManifest;
  try {
    manifest = await runPhase({ ...decision, tables: undefined }, (committer) =>
      committer.commit({ ...decision, commitOther, checkUnderLock: checkNotOvertaken }, () => {}),
    );
  } catch (cause) {
    const { code, message } = cause as FanfoldError;
    if (code === "OUTPUT_EXISTS" || code === "OUTPUT_CONFLICT" || isChangedObject(cause)) return false;
    if (!(await (await siteOf(out)).staging.exists(jobId))) return false;
    const text = `job ${jobId} holds the lock on ${out}, and its commit cannot be finished: ${message}. Remove that cause, or cancel that job`;
    throw new FanfoldError(code, text, { details: { path: out }, cause });
  }
  // The other job may wake up and remove the receipt meanwhile.
  if (!isDead) await leaveReceipt(decision, manifest).catch(() => undefined);
  return true;
}

async function leaveReceipt({ out, jobId }: PublishRequest, manifest: ShortManifest): Promise<void> {
  await prepareDestination(out, receiptOf(jobId));
  const { staging } = await siteOf(out);
  // Nobody renews this owner, so a later job removes the receipt if the other job never comes back.
  await staging.setOwner(receiptOf(jobId), "nobody");
  await staging.setNote(receiptOf(jobId), receiptName, JSON.stringify(manifest));
}

async function receiptFor({ out, jobId }: PublishRequest): Promise<ShortManifest | undefined> {
  const note = await (await siteOf(out)).staging.note(receiptOf(jobId), receiptName);
  return note && (JSON.parse(note.text) as ShortManifest);
}

/**
 * A store has no open files: an object that another worker replaces or removes is gone in the middle of a read.
 * Phases are idempotent, so the slower worker starts over, and finds how far the other one has come.
 */
async function runPhase(
  request: PublishRequest,
  phase: (committer: Committer) => Promise<ShortManifest>,
): Promise<ShortManifest> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await phase(await committerOf(request));
    } catch (error) {
      if (tries === triesMax || !isChangedObject(error)) throw publicationError(request.out, error);
    }
  }
}

function isChangedObject(error: unknown): boolean {
  return isMissing(error) || isReplaced(error) || (isErrorObject(error) && isChangedObject(error.cause));
}
