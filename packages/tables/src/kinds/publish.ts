/** Checks a destination and publishes to it, through the committer for its kind of table. */

import { isErrorObject } from "@fanfold/job";
import { isMissing, isReplaced } from "@fanfold/stores";
import type { Committer, Destination } from "../output/committer.js";
import { publicationError } from "../output/destination.js";
import type { AfterStep, PublishRequest } from "../output/publish-request.js";
import type { ShortManifest } from "../output/short-manifest.js";
import { committerOf } from "./known-tables.js";

/** Another worker can interrupt a phase once at each of its own steps. An object that is really lost fails every try. */
const triesMax = 6;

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
  const manifest = await runPhase(request, (committer) => committer.commit(request, afterStep));
  if (request.basis?.load === undefined) return manifest;
  const { recordSkippedFiles } = await import("../output/skipped-files.js");
  await recordSkippedFiles(request).catch((error: Error) =>
    request.warn?.(`The skipped files could not be recorded, so they count as loaded: ${error.message}`),
  );
  return manifest;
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

/** Removes what a job has prepared. Idempotent. @throws `OUTPUT_UNWRITABLE` */
export async function abortPublication(destination: Destination, jobId: string): Promise<void> {
  await (await committerOf(destination)).abort(jobId);
}
