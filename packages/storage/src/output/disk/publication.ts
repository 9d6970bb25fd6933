/**
 * Publishing: the files of the winning attempts become the job's output, all at once.
 *
 * Intuition: everything is put together in a folder `publish` inside the staging folder, with the manifest as the
 * last file; then one rename gives it the target's name. A reader of the target sees no output or all of it. Nothing
 * but the rename decides: every step before can be repeated, and so can those after, by whoever finds the job half
 * published, because each step first looks whether it has been done. A target that holds a manifest with this job's id
 * is done. This is the participant's side of a two-phase commit (Gray and Lamport, "Consensus on Transaction
 * Commit"); that the job is decided is in the coordinators' log before this runs.
 *
 * With `force`, an earlier output is moved aside first: while it is searched for other people's files there is no output,
 * but never a mixture. With a `mode`, it is changed in place: see `table-update.ts`. A target that no rename can replace is filled instead: see `filled-folder.ts`.
 */
import { chmodSync, existsSync, renameSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { entriesIn } from "../../folder-entries.js";
import { manifestHead, manifestIfAny, manifestName, manifestParts, pendingName } from "../../manifest.js";
import { osCodeOf } from "../../os-error.js";
import { valueFolderRemoval, wholeTree } from "../../removed-tree.js";
import { inTurns, paced } from "../../steps.js";
import { siteOf } from "../output-site.js";
import { settlePending } from "../pending-folder.js";
import type { AfterStep, PublishRequest } from "../publish-request.js";
import { type ShortManifest, shortManifest } from "../short-manifest.js";
import { OutputLock } from "../updates/output-lock.js";
import { discardedSuffix, holdsOutput, lockName, namedMax } from "./earlier-output.js";
import { fillFolder, retiredFolderOf } from "./filled-folder.js";
import { obstaclesIn, returnKeptFiles } from "./kept-files.js";
import { checkReplaceable, holdsForeignFiles, outputExists, targetStats } from "./output-target.js";
import { PreparedFolder } from "./prepared-folder.js";
import { renameIfAny, unlessGone } from "./raced-files.js";
import { closeGates, openGate } from "./replaced-output.js";
import { replacementWarnings } from "./replacement-warnings.js";
import { isInside, stagingDirOf, takeAway } from "./staging.js";
import { syncFolderIfAny } from "./sync-folder.js";

export class Publication {
  readonly #request: PublishRequest;
  readonly #afterStep: AfterStep;
  readonly #staging: string;
  readonly #folder: string;
  /** The target cannot be replaced by a rename. */
  readonly #isInPlace: boolean;

  constructor(request: PublishRequest, afterStep: AfterStep) {
    this.#request = request;
    this.#afterStep = afterStep;
    this.#staging = stagingDirOf(request.out, request.jobId);
    this.#folder = join(this.#staging, "publish");
    this.#isInPlace = isInside(request.out, this.#staging);
  }

  async prepare(): Promise<ShortManifest> {
    await this.#checkTarget();
    const published = await this.#publishedManifest();
    if (published !== undefined) return published;
    const manifest = await new PreparedFolder(this.#request, this.#folder, this.#afterStep).fill();
    if (this.#request.force) await this.#warnOfReplacement();
    return manifest;
  }

  async #warnOfReplacement(): Promise<void> {
    const { out, warn } = this.#request;
    if (warn === undefined) return;
    // Another worker may move either folder meanwhile. It has given the warnings then.
    const warnings = await inTurns(replacementWarnings(out, this.#folder)).catch(() => []);
    if (this.#isPrepared() && !this.#isPublished()) for (const message of warnings) warn(message);
  }

  async commit(): Promise<ShortManifest> {
    const { out, force, others = [] } = this.#request;
    if (existsSync(join(out, lockName)) && !this.#isPublished()) await this.#awaitUpdate();
    if (this.#isInPlace) await this.#fill();
    await this.#checkTarget();
    if (!this.#isPublished() && !this.#isInPlace) {
      this.#moveAside();
      await this.#checkAside();
      await this.#renameFolder();
      await this.#checkTarget();
    }
    const published = await this.#publishedManifest();
    for (const other of others) await settlePending(other, this.#request.jobId);
    if (others.length > 0) this.#afterStep("settle further folders");
    // Staging stays, so that an earlier output in it comes back.
    const isSettled = this.#request.main !== undefined || manifestHead(out, manifestName) !== undefined;
    if (published === undefined || !isSettled) fail(out, force);
    for (const aside of this.#isInPlace ? [retiredFolderOf(this.#staging)] : closeGates(this.#staging))
      await inTurns(returnKeptFiles(aside, out));
    // Under this name, a later job removes the rest if this one is killed.
    takeAway(this.#staging, this.#staging + discardedSuffix);
    for (const folder of [this.#staging, this.#staging + discardedSuffix]) {
      await inTurns(valueFolderRemoval(folder));
      // Asynchronous, because an earlier output may have large files.
      await rm(folder, wholeTree);
    }
    this.#afterStep("remove staging");
    return published;
  }

  async #awaitUpdate(): Promise<void> {
    const { out, jobId, warn } = this.#request;
    const site = await siteOf(out);
    const dead = await new OutputLock(site, jobId, warn).waitForTurn();
    if (dead !== undefined) await new OutputLock(site, dead.jobId).release();
  }

  #isPublished(): boolean {
    return manifestIfAny(this.#request.out)?.jobId === this.#request.jobId;
  }

  /** The folder alone says nothing: a worker that is late to prepare makes it again. */
  #isPrepared(): boolean {
    return manifestIfAny(this.#folder) !== undefined;
  }

  /** The target must be this job's, be free, or be replaceable. */
  async #checkTarget(): Promise<void> {
    if (this.#isPublished()) return;
    try {
      await inTurns(checkReplaceable(this.#request.out, this.#request));
    } catch (error) {
      // Another worker may have published during the check.
      if (!this.#isPublished()) throw error;
    }
  }

  /** The manifest in the target, if it is this job's. */
  async #publishedManifest(): Promise<ShortManifest | undefined> {
    const { out } = this.#request;
    if (!this.#isPublished()) return undefined;
    const name = manifestHead(out, manifestName) === undefined ? pendingName : manifestName;
    return shortManifest(paced(manifestParts(join(out, name))));
  }

  async #fill(): Promise<void> {
    const { out, jobId, force, main } = this.#request;
    const filling = { out, jobId, force, staging: this.#staging, isFurther: main !== undefined };
    await fillFolder({ ...filling, afterStep: this.#afterStep });
  }

  #moveAside(): void {
    const { out, force } = this.#request;
    const stats = targetStats(out);
    const gate = stats === undefined ? undefined : openGate(this.#staging);
    if (stats === undefined || gate === undefined) return;
    const [first] = entriesIn(out);
    const isTaken = !force && holdsOutput(out);
    // What was prepared has been published already: what was seen came later, and is not this job's to replace.
    if (!this.#isPrepared() || this.#isPublished()) return;
    // Whoever made the folder has said who may read it.
    unlessGone(() => chmodSync(this.#folder, stats.mode & 0o7777));
    // The rename replaces an empty folder, and fails if it is not empty any more.
    if (first === undefined) return;
    if (isTaken) throw outputExists(out);
    renameIfAny(out, gate);
    this.#afterStep("move the old output aside");
  }

  /** Only now can nobody add to the old output under its name. Each worker looks, because the one that moved it may have died. */
  async #checkAside(): Promise<void> {
    const { out } = this.#request;
    for (const aside of closeGates(this.#staging)) {
      const foreign = await inTurns(obstaclesIn(aside, this.#folder));
      if (foreign.length === 0 || this.#isPublished()) continue;
      if (targetStats(out) === undefined) renameSync(aside, out);
      throw holdsForeignFiles(out, foreign.slice(0, namedMax));
    }
  }

  async #renameFolder(): Promise<void> {
    const { out } = this.#request;
    try {
      if (this.#isPrepared()) renameSync(this.#folder, out);
    } catch (error) {
      const osCode = osCodeOf(error);
      if (osCode === "ENOTEMPTY" || osCode === "EEXIST") throw outputExists(out);
      // Gone, since somebody else who repeats this publication was faster: the target tells.
      if (osCode !== "ENOENT") throw error;
    }
    this.#afterStep("rename");
    await syncFolderIfAny(dirname(out));
    this.#afterStep("sync parent");
  }
}

function fail(out: string, force: boolean): never {
  const message = `the output at ${out} was replaced while it was published${force ? "" : ", or removed"}`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
}
