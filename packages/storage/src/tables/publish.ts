/** Checks a destination and publishes to it, by the committer of its kind of table. */
import type { Destination } from "../output/committer.js";
import { publicationError } from "../output/destination.js";
import type { AfterStep, PublishRequest } from "../output/publish-request.js";
import type { ShortManifest } from "../output/short-manifest.js";
import { committerOf } from "./known-tables.js";

/**
 * Cleans up after killed jobs, and refuses a place that could not be published to, before any work.
 *
 * @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function checkDestination(out: string, options: Omit<Destination, "out">): Promise<void> {
  await (await committerOf({ ...options, out })).check();
}

/**
 * Publishes a job's output, or finishes a publication that was interrupted anywhere.
 *
 * Files are named `part-00000.tsv`, and `<output>-00003.jsonl` after the index of the task that wrote them; where map
 * and reduce tasks both wrote an output, those of the maps are `<output>-map-00003.jsonl`. Those of a pipeline are
 * `<output>/part-00003.jsonl`. Records that were skipped are in `_skipped/part-map-00003.jsonl` and
 * `_skipped/part-reduce-00000.jsonl`.
 *
 * @returns the manifest that is in the published folder, shortened.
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
 * The participant's vote: puts all together beside the target, durably, so that `commitPublication` has nothing left
 * to do but renames. May be repeated, also after the commit.
 *
 * @throws as `publish`.
 */
export async function preparePublication(
  request: PublishRequest,
  afterStep: AfterStep = () => {},
): Promise<ShortManifest> {
  try {
    return await (await committerOf(request)).prepare(request, afterStep);
  } catch (error) {
    throw publicationError(request.out, error);
  }
}

/** Makes visible what was prepared. May be repeated. @throws as `publish`. */
export async function commitPublication(
  request: PublishRequest,
  afterStep: AfterStep = () => {},
): Promise<ShortManifest> {
  try {
    return await (await committerOf(request)).commit(request, afterStep);
  } catch (error) {
    throw publicationError(request.out, error);
  }
}

/** Removes what a job has prepared. Idempotent. @throws `OUTPUT_UNWRITABLE` */
export async function abortPublication(destination: Destination, jobId: string): Promise<void> {
  await (await committerOf(destination)).abort(jobId);
}
