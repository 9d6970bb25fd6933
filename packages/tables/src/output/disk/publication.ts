/**
 * Publishes the files of the winning attempts as the job's output on a disk, atomically.
 *
 * The files are collected in the folder `publish` inside the staging folder, with the manifest last. One
 * rename then gives that folder the output's name, so a reader sees either no output or all of it. Only the
 * rename commits. Every step first checks whether it is already done, so any worker that finds the job half
 * published can repeat all steps. The output is published once it has a manifest with this job's id. This is
 * the participant's side of a two-phase commit (Gray and Lamport, "Consensus on Transaction Commit"). The
 * decision to commit is in the coordinators' log before `commit` runs.
 *
 * With `force`, an earlier output is moved aside first. While it is searched for users' files there is no
 * output, but there is never a mixture. With a `mode`, the output is updated in place: see `table-update.ts`.
 * A folder that a rename cannot replace is filled instead: see `filled-folder.ts`.
 */
import { chmodSync, existsSync, renameSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import {
  entriesIn,
  inTurns,
  manifestHead,
  manifestIfAny,
  manifestName,
  manifestParts,
  osCodeOf,
  paced,
  pendingName,
  syncFolderIfAny,
  valueFolderRemoval,
  wholeTree,
} from "@fanfold/stores";
import { siteOf } from "../destination.js";
import type { NewFiles } from "../output-site.js";
import { settlePending } from "../pending-folder.js";
import type { AfterStep, PublishRequest } from "../publish-request.js";
import { type ShortManifest, shortManifest } from "../short-manifest.js";
import { OutputLock } from "../updates/output-lock.js";
import { discardedSuffix, holdsOutput, lockName, namedMax } from "./earlier-output.js";
import { fillFolder, retiredFolderOf } from "./filled-folder.js";
import { obstaclesIn, returnKeptFiles } from "./kept-files.js";
import { checkReplaceable, holdsForeignFiles, outputExists, targetStats } from "./output-target.js";
import { checkOwner } from "./own-output.js";
import { newFilesOnDisk, PreparedFolder } from "./prepared-folder.js";
import { renameIfAny, unlessGone } from "./raced-files.js";
import { closeGates, openGate } from "./replaced-output.js";
import { replacementWarnings } from "./replacement-warnings.js";
import { isInside, stagingDirOf, takeAway } from "./staging.js";

export class Publication {
  readonly #request: PublishRequest;
  readonly #afterStep: AfterStep;
  readonly #staging: string;
  readonly #folder: string;
  /** Set if a rename cannot replace the output folder, so that it is filled file by file. */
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
    // Ignore errors, because another worker may move the old or the new output meanwhile. That worker has
    // already given the warnings.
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
    // On failure the staging folder is kept, so that an earlier output in it can be restored.
    const isSettled = this.#request.main !== undefined || manifestHead(out, manifestName) !== undefined;
    if (published === undefined || !isSettled) fail(out, force);
    for (const aside of this.#isInPlace ? [retiredFolderOf(this.#staging)] : closeGates(this.#staging))
      await inTurns(returnKeptFiles(aside, out));
    // Rename the staging folder before removing it. If this process is killed, the new name tells a later job
    // to remove the rest.
    takeAway(this.#staging, this.#staging + discardedSuffix);
    for (const folder of [this.#staging, this.#staging + discardedSuffix]) {
      await inTurns(valueFolderRemoval(folder));
      // Remove the folder asynchronously, because it may hold an earlier output with large files.
      await rm(folder, wholeTree);
    }
    this.#afterStep("remove staging");
    return published;
  }

  newFiles(): NewFiles {
    return newFilesOnDisk(this.#request, this.#afterStep);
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

  /**
   * Returns whether the prepared folder is complete, which its manifest shows. The folder's existence proves
   * nothing, because a delayed worker that is still preparing creates it again.
   */
  #isPrepared(): boolean {
    return manifestIfAny(this.#folder) !== undefined;
  }

  /** Checks that the output folder is unused, may be replaced, or was already published by this job. */
  async #checkTarget(): Promise<void> {
    if (this.#isPublished()) return;
    try {
      await inTurns(checkReplaceable(this.#request.out, this.#request));
    } catch (error) {
      // Ignore the error if another worker has published this job during the check.
      if (!this.#isPublished()) throw error;
    }
  }

  /** Returns the output's manifest if this job has published it. */
  async #publishedManifest(): Promise<ShortManifest | undefined> {
    const { out } = this.#request;
    if (!this.#isPublished()) return undefined;
    const name = manifestHead(out, manifestName) === undefined ? pendingName : manifestName;
    return shortManifest(paced(manifestParts(join(out, name))));
  }

  async #fill(): Promise<void> {
    const { out, jobId, force, owner, main } = this.#request;
    const filling = { out, jobId, force, owner, staging: this.#staging, isFurther: main !== undefined };
    await fillFolder({ ...filling, afterStep: this.#afterStep });
  }

  #moveAside(): void {
    const { out, force } = this.#request;
    const stats = targetStats(out);
    const gate = stats === undefined ? undefined : openGate(this.#staging);
    if (stats === undefined || gate === undefined) return;
    const [first] = entriesIn(out);
    const isTaken = !force && holdsOutput(out);
    // If the prepared folder is gone or published, another worker has committed. The existing output is then
    // the new one or a later job's, and must not be replaced.
    if (!this.#isPrepared() || this.#isPublished()) return;
    // Keep the permissions that the user has given the existing folder.
    unlessGone(() => chmodSync(this.#folder, stats.mode & 0o7777));
    // An empty output folder need not be moved aside. The final rename replaces it, and fails if it is no
    // longer empty.
    if (first === undefined) return;
    if (isTaken) throw outputExists(out);
    renameIfAny(out, gate);
    this.#afterStep("move the old output aside");
  }

  /**
   * Moves the old output back if it is not the owner's, or has users' files that conflict with the new one.
   * This runs after the output was moved aside, when nobody can change it by its old path. Every worker
   * checks, because the one that moved it may have died.
   */
  async #checkAside(): Promise<void> {
    const { out, owner } = this.#request;
    for (const aside of closeGates(this.#staging)) {
      const foreign = await inTurns(obstaclesIn(aside, this.#folder));
      try {
        checkOwner(out, owner, manifestIfAny(aside));
        if (foreign.length > 0) throw holdsForeignFiles(out, foreign.slice(0, namedMax));
      } catch (refusal) {
        if (this.#isPublished()) continue;
        if (targetStats(out) === undefined) renameIfAny(aside, out);
        throw refusal;
      }
    }
  }

  async #renameFolder(): Promise<void> {
    const { out } = this.#request;
    try {
      if (this.#isPrepared()) renameSync(this.#folder, out);
    } catch (error) {
      const osCode = osCodeOf(error);
      if (osCode === "ENOTEMPTY" || osCode === "EEXIST") throw outputExists(out);
      // ENOENT means that another worker has renamed the folder first. The caller checks the output.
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
