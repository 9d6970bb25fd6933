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
 * With `force`, an earlier output is locked and moved aside first. While it is searched for users' files there is no
 * output, but there is never a mixture. With a `mode`, the output is updated in place: see `table-update.ts`.
 * A folder that a rename cannot replace is filled instead: see `filled-folder.ts`.
 */

import { existsSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { skippedOutputName } from "@fanfold/records";
import {
  closeLike,
  entriesIn,
  garbageRemoval,
  includesJob,
  inTurns,
  manifestHead,
  manifestIfAny,
  manifestName,
  manifestParts,
  osCodeOf,
  paced,
  pendingName,
  syncFolderIfAny,
  takeAccessOf,
  valueFolderRemoval,
} from "@fanfold/stores";
import { siteOf } from "../destination.js";
import type { NewFiles } from "../output-site.js";
import { settlePending } from "../pending-folder.js";
import type { AfterStep, PublishRequest } from "../publish-request.js";
import { type ShortManifest, wholeManifest } from "../short-manifest.js";
import { lockTriesMax, OutputLock } from "../updates/output-lock.js";
import { discardedSuffix, holdsOutput, lockName, namedMax } from "./earlier-output.js";
import { fillFolder } from "./filled-folder.js";
import { obstaclesIn, returnKeptFiles } from "./kept-files.js";
import { checkReplaceable, holdsForeignFiles, outputExists, targetStats } from "./output-target.js";
import { checkOwner } from "./own-output.js";
import { newFilesOnDisk, PreparedFolder } from "./prepared-folder.js";
import { renameIfAny, unlessGone } from "./raced-files.js";
import { closeGates, openGate } from "./replaced-output.js";
import { replacementWarnings } from "./replacement-warnings.js";
import { isInside, removeLock, stagingDirOf, takeAway } from "./staging.js";
import { retiredFolderOf } from "./undone-filling.js";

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
    // A commit that fills the folder renames the prepared files before it announces them.
    const begun = this.#isInPlace ? await this.#manifestIn(join(this.#staging, "clearing")) : undefined;
    const published = begun ?? (await this.#publishedManifest());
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
    if (this.#isPrepared() && !this.#isPublished()) for (const warning of warnings) warn(warning);
  }

  async commit(): Promise<ShortManifest> {
    const { out, jobId, force, main, others = [] } = this.#request;
    if (this.#isInPlace) await this.#underLock(() => this.#fill());
    const renamed = this.#isInPlace ? undefined : await this.#replace();
    const published = renamed ?? (await this.#publishedManifest());
    // On failure the staging folder is kept, so that an earlier output in it can be restored.
    const isSettled =
      renamed !== undefined || main !== undefined || manifestHead(out, manifestName) !== undefined;
    if (published === undefined || !isSettled) {
      await this.#checkTarget();
      fail(out, force);
    }
    for (const other of others) await settlePending(other, jobId);
    if (others.length > 0) this.#afterStep("settle further folders");
    for (const aside of this.#isInPlace ? [retiredFolderOf(this.#staging)] : closeGates(this.#staging))
      await inTurns(returnKeptFiles(aside, out));
    // Rename the staging folder before removing it. If this process is killed, the new name tells a later job
    // to remove the rest.
    takeAway(this.#staging, this.#staging + discardedSuffix);
    this.#unlock();
    for (const folder of [this.#staging, this.#staging + discardedSuffix]) {
      await inTurns(valueFolderRemoval(folder))
        // Remove the folder asynchronously, because it may hold an earlier output with large files.
        .then(() => rm(folder, { recursive: true, force: true }))
        .catch(() => inTurns(garbageRemoval(folder)));
    }
    this.#afterStep("remove staging");
    return published;
  }

  newFiles(): NewFiles {
    return newFilesOnDisk(this.#request, this.#afterStep);
  }

  async #underLock(act: () => Promise<void>): Promise<void> {
    await new OutputLock(await siteOf(this.#request.out), this.#request).during(() =>
      act().then(() => undefined),
    );
  }

  #unlock(): void {
    const { out, jobId } = this.#request;
    if (existsSync(join(out, lockName, jobId))) removeLock(out, jobId);
  }

  /** Returns the manifest if this worker has published it. A later job may have replaced the output since. */
  async #replace(): Promise<ShortManifest | undefined> {
    const { out } = this.#request;
    const manifest = await this.#manifestIn(this.#folder);
    try {
      // Another job may create the output at any time while there is none.
      for (let tries = 0; this.#isPrepared() && !this.#isPublished(); tries += 1) {
        if (tries === lockTriesMax) throw outputExists(out);
        await this.#makeRoom();
        await this.#checkAside();
        if (await this.#renameFolder()) return manifest;
      }
    } catch (error) {
      // Nothing is half done, so later jobs need not wait for this one.
      closeGates(this.#staging);
      this.#unlock();
      throw error;
    }
    return undefined;
  }

  async #makeRoom(): Promise<void> {
    const { out } = this.#request;
    const stats = targetStats(out);
    if (stats === undefined) return;
    // Keep the permissions that the user has given the existing folders.
    for (const name of this.#request.outputNames ?? [])
      unlessGone(() => takeAccessOf(statSync(join(out, name)), join(this.#folder, name)));
    unlessGone(() => closeLike(out, join(this.#folder, skippedOutputName)));
    unlessGone(() => takeAccessOf(stats, this.#folder));
    // An empty output folder need not be moved aside. The final rename replaces it, and fails if it is no
    // longer empty.
    const [first] = entriesIn(out);
    if (first === undefined) return;
    await this.#underLock(async () => {
      await this.#checkTarget();
      this.#moveAside();
    });
  }

  #isPublished(): boolean {
    return includesJob(manifestIfAny(this.#request.out), this.#request.jobId);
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
    return this.#isPublished() ? this.#manifestIn(this.#request.out) : undefined;
  }

  /** Returns undefined if another worker has moved the folder. */
  #manifestIn(folder: string): Promise<ShortManifest | undefined> {
    const name = existsSync(join(folder, manifestName)) ? manifestName : pendingName;
    return wholeManifest(paced(manifestParts(join(folder, name))), this.#request).catch((error: unknown) =>
      osCodeOf(error) === "ENOENT" ? undefined : Promise.reject(error),
    );
  }

  async #fill(): Promise<void> {
    const { out, jobId, force, owner, main } = this.#request;
    const filling = { out, jobId, force, owner, staging: this.#staging, isFurther: main !== undefined };
    await fillFolder({ ...filling, afterStep: this.#afterStep });
  }

  #moveAside(): void {
    const { out, jobId, force } = this.#request;
    const gate = openGate(this.#staging);
    if (gate === undefined) return;
    const isTaken = !force && holdsOutput(out);
    // If the prepared folder is gone or published, another worker has committed. The existing output is then
    // the new one or a later job's, and must not be replaced.
    if (!this.#isPrepared() || this.#isPublished() || !existsSync(join(out, lockName, jobId))) return;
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

  async #renameFolder(): Promise<boolean> {
    const { out } = this.#request;
    try {
      if (!this.#isPrepared() || !renameIfAny(this.#folder, out)) return false;
    } catch (error) {
      if (osCodeOf(error) === "ENOTEMPTY" || osCodeOf(error) === "EEXIST") return false;
      throw error;
    }
    this.#afterStep("rename");
    await syncFolderIfAny(dirname(out));
    this.#afterStep("sync parent");
    return true;
  }
}

function fail(out: string, force: boolean): never {
  const message = `the output at ${out} was replaced while it was published${force ? "" : ", or removed"}`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
}
