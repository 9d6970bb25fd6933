/**
 * Without `--force`, an incremental job replaces an output only if all its rows are from one run of that job. Another
 * job may publish at any time, so each committer checks this again when nobody else can change the output.
 */
import { FanfoldError } from "@fanfold/job";
import type { ManifestHead } from "@fanfold/stores";

/**
 * Fails if `owner` is set, and the manifest is that of another job or of an update.
 *
 * @throws `OUTPUT_EXISTS`
 */
export function checkOwner(out: string, owner: string | undefined, manifest: ManifestHead | undefined): void {
  if (owner === undefined || manifest === undefined) return;
  if (manifest.jobName !== owner || manifest.mode !== undefined) throw notOwnOutput(out, owner);
}

export function notOwnOutput(out: string, owner: string): FanfoldError {
  const message = `${out} already exists, and may hold rows that the last run of "${owner}" did not write. --incremental replaces only a job's own output. Choose another, or replace it with --force (in a program, force: true).`;
  return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
}
