/**
 * Keeps a job from reading half of another job's output.
 *
 * A listing takes time. Files of an output change only while it has no `_SUCCESS`, so a listing is whole if the same job's
 * manifest is there before and after it. An update of a table is the exception: its `_PENDING` names the files to leave out.
 */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import {
  includesJob,
  manifestHead,
  manifestIfAny,
  manifestName,
  manifestParts,
  pendingName,
  readManifest,
  uncountedNames,
} from "../manifest.js";
import type { Steps } from "../steps.js";
import { checkNotMoved, isStagingName, namesIfAny, outputNameOf } from "./moved-output.js";

/** The folders on disk that a listing depends on. */
export class OutputWatch {
  /** Folder → the job whose output it is. */
  readonly #jobs = new Map<string, string | undefined>();
  readonly #published = new Set<string>();
  /** Folder → the staging folders in it. Many missing paths may share a large parent. */
  readonly #stagings = new Map<string, string[]>();

  /** Adds a folder that has a manifest, before it is listed. @throws `INPUT_UNREADABLE` */
  add(folder: string): void {
    checkNotPending(folder);
    this.addWithParents(folder);
  }

  /** Adds the folders above as well: an input may be one table of an output. @throws `INPUT_UNREADABLE` */
  addWithParents(folder: string): void {
    for (let at = folder; !this.#jobs.has(at); at = dirname(at)) {
      const jobId = publisherOf(at);
      this.#jobs.set(at, jobId);
      if (jobId !== undefined) this.#published.add(at);
    }
  }

  /** Adds the wanted outputs that have a staging folder among the `names` in `folder`. @throws `INPUT_UNREADABLE` */
  addStaged(folder: string, names: readonly string[], isWanted: (name: string) => boolean): void {
    for (const staging of names.filter(isStagingName)) {
      const name = outputNameOf(staging, names);
      if (!isWanted(name)) continue;
      if (existsSync(join(folder, name, manifestName))) this.addWithParents(join(folder, name));
      checkNotMoved(join(folder, name), staging);
    }
  }

  /** Adds a folder that has vanished, or the missing target of a link. @throws `INPUT_UNREADABLE` */
  addMissing(path: string): void {
    this.addWithParents(path);
    let top = path;
    while (!existsSync(dirname(top)) && dirname(top) !== top) top = dirname(top);
    const [folder, name] = [dirname(top), basename(top)];
    const stagings = this.#stagings.get(folder) ?? namesIfAny(folder).filter(isStagingName);
    this.#stagings.set(folder, stagings);
    this.addStaged(folder, [name, ...stagings], (each) => each === name);
  }

  /** The folders met so far that a job has published. */
  get published(): ReadonlySet<string> {
    return this.#published;
  }

  /** Call it after the listing. Returns the real paths of files that do not count. @throws `INPUT_CHANGED`, `INPUT_UNREADABLE` */
  *check(): Steps<ReadonlySet<string>> {
    const uncounted = new Set<string>();
    for (const [folder, jobId] of this.#jobs) {
      if (jobId !== undefined) for (const name of uncountedIn(folder)) uncounted.add(join(folder, name));
      if (publisherOf(folder) !== jobId) throw changedWhileListed(folder);
      yield;
    }
    return uncounted;
  }
}

function* uncountedIn(folder: string): Generator<string> {
  const pending = manifestHead(folder, pendingName);
  if (pending?.mode === undefined) return;
  const isCommitted = includesJob(manifestHead(folder, manifestName), pending.jobId);
  try {
    for (const part of manifestParts(join(folder, pendingName))) {
      if ((part.jobId ?? pending.jobId) !== pending.jobId) throw new Error("another update has begun");
      yield* uncountedNames(part, isCommitted);
    }
  } catch {
    throw changedWhileListed(folder);
  }
}

export function isManifestName(name: string): boolean {
  return name === manifestName || name === pendingName;
}

export function isSignOfOutput(name: string): boolean {
  return isManifestName(name) || isStagingName(name);
}

/** Other programs write files of these names too; only a manifest counts. */
function publisherOf(folder: string): string | undefined {
  if (!existsSync(join(folder, pendingName)) && !existsSync(join(folder, manifestName))) return undefined;
  // In this order, because the first is renamed to the second.
  const pending = manifestHead(folder, pendingName);
  const manifest =
    pending !== undefined && pending.mode === undefined ? pending : manifestHead(folder, manifestName);
  if ((pending ?? manifest) !== undefined) checkNotPending(folder);
  return manifest?.jobId;
}

/** A folder is pending while it is filled file by file, or waits for its job's main folder. */
function checkNotPending(folder: string): void {
  if (!existsSync(join(folder, pendingName)) || existsSync(join(folder, manifestName))) return;
  const { main, jobId } = manifestHead(folder, pendingName) ?? readManifest(folder, pendingName);
  if (main !== undefined && manifestIfAny(main)?.jobId === jobId) return;
  throw beingPublished(folder, main === undefined ? `job ${jobId}` : `job ${jobId}, together with ${main}`);
}

export function beingPublished(path: string, publisher: string): FanfoldError {
  const message = `${path} is being published by ${publisher}: it is not committed yet. If that job has failed, run it again with --force`;
  return new FanfoldError("INPUT_UNREADABLE", message, { details: { path } });
}

export function changedWhileListed(path: string): FanfoldError {
  const message = `${path} was published or removed while this job listed its files; run the job again`;
  return new FanfoldError("INPUT_CHANGED", message, { details: { path } });
}
