/** An input folder that another job is still publishing. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { manifestHead, manifestIfAny, manifestName, pendingName, readManifest } from "../manifest.js";

/**
 * Refuses a folder that a job is about to publish, or has not finished publishing: with another one that is not there yet,
 * or file by file.
 *
 * @throws `INPUT_UNREADABLE`
 */
export function checkNotPending(folder: string): void {
  if (!existsSync(join(folder, pendingName)) || existsSync(join(folder, manifestName))) return;
  const { main, jobId } = manifestHead(folder, pendingName) ?? readManifest(folder, pendingName);
  if (main !== undefined && manifestIfAny(main)?.jobId === jobId) return;
  const together = main === undefined ? "" : `, together with ${main}`;
  const message = `${folder} is being published by job ${jobId}${together}: it does not count yet`;
  throw new FanfoldError("INPUT_UNREADABLE", message, { details: { path: folder } });
}
