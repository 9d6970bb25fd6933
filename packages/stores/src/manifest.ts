/**
 * The manifest of a published output: `_SUCCESS`, a JSON file that lists the output's files and names the job
 * that wrote them.
 */
import { closeSync, fstatSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError, type OutputMode } from "@fanfold/job";
import {
  ManifestParser,
  type ManifestPart,
  manifestChunkBytes,
  manifestHeadIn,
  manifestIn,
} from "./manifest-text.js";
import { inputError } from "./os-error.js";

export const manifestName = "_SUCCESS";
/**
 * The name of a manifest while its publication is unfinished, such as in an additional folder before the
 * job's main folder is published.
 */
export const pendingName = "_PENDING";

export interface ManifestFile {
  /** The path relative to the output folder. */
  readonly name: string;
  readonly bytes: number;
  readonly records: number;
  /** SHA-256 of the file, in hex. */
  readonly sha256: string;
  readonly stage: "map" | "reduce";
  readonly task: number;
  readonly attempt: number;
  /** Set if a job added the file by updating a table: that job's id. */
  readonly jobId?: string;
}

export interface Manifest {
  /** The version of Fanfold that wrote the output. */
  readonly fanfold: string;
  readonly jobId: string;
  readonly jobName: string;
  /** The time when the output was created, in ISO 8601. */
  readonly createdAt: string;
  /** Set if the job has updated a table. `files` and `totals` then include the files that it kept. */
  readonly mode?: OutputMode;
  /** The most recent earlier jobs that wrote the table. */
  readonly earlierJobs?: readonly string[];
  /** The outputs of a pipeline in an object store, where an empty output has no folder. */
  readonly outputs?: readonly string[];
  readonly files: readonly ManifestFile[];
  readonly counters: Readonly<Record<string, number>>;
  readonly totals: Readonly<Record<string, number>>;
  /**
   * Set only in an additional folder: the job's main folder. Both are committed together, and the main folder
   * is published last.
   */
  readonly main?: string;
  /** Set only in a job's main folder: its additional folders. */
  readonly folders?: readonly string[];
  /** Set while the output is being published: the files of the earlier output that will be removed. */
  readonly replaces?: readonly string[];
}

/** The fields that identify a manifest's job. They precede the list of files. */
export type ManifestHead = Pick<
  Manifest,
  "fanfold" | "jobId" | "jobName" | "main" | "outputs" | "mode" | "earlierJobs" | "folders"
>;

/** Whether the job has committed to the output with this manifest. */
export function includesJob(manifest: ManifestHead | undefined, jobId: string): boolean {
  return manifest?.jobId === jobId || manifest?.earlierJobs?.includes(jobId) === true;
}

/**
 * Returns the files in an update's pending manifest that are not part of the table: the replaced ones after
 * the commit, the new ones before it.
 */
export function uncountedNames(pending: ManifestPart, isCommitted: boolean): readonly string[] {
  return isCommitted ? (pending.replaces ?? []) : [...namesOf([pending])];
}

/**
 * Reads the whole manifest of the output in `out`.
 *
 * @throws `INPUT_NOT_FOUND` if there is none, `INPUT_UNREADABLE`, `INPUT_CORRUPT` if the file is not a
 *   manifest
 */
export function readManifest(out: string, name: string = manifestName): Manifest {
  const path = join(out, name);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    throw inputError(path, error);
  }
  const manifest = manifestIn(text);
  if (manifest !== undefined) return manifest;
  throw new FanfoldError("INPUT_CORRUPT", `${path} is not the manifest of an output`, { details: { path } });
}

/** Returns the head of a folder's `_SUCCESS` or else of its `_PENDING`; undefined if neither can be read. */
export function manifestIfAny(out: string): ManifestHead | undefined {
  return manifestHead(out, manifestName) ?? manifestHead(out, pendingName);
}

/** Returns undefined if there is no readable manifest. */
export function manifestHead(out: string, name: string): ManifestHead | undefined {
  try {
    const [first] = chunksOf(join(out, name));
    return first === undefined ? undefined : manifestHeadIn(first);
  } catch {
    return undefined;
  }
}

/** @throws the system's error; `SyntaxError` if the file is not a manifest */
export function* manifestParts(path: string): Generator<ManifestPart> {
  const parser = new ManifestParser();
  for (const chunk of chunksOf(path)) yield parser.add(chunk);
  yield parser.end();
}

export function* namesOf(parts: Iterable<ManifestPart>): Generator<string> {
  for (const { files = [] } of parts) for (const { name } of files) yield name;
}

/** Each chunk is valid until the next is read. */
function* chunksOf(path: string): Generator<Buffer> {
  const descriptor = openSync(path, "r");
  try {
    const buffer = Buffer.allocUnsafe(Math.min(fstatSync(descriptor).size + 1, manifestChunkBytes));
    for (let count = readSync(descriptor, buffer); count > 0; count = readSync(descriptor, buffer))
      yield buffer.subarray(0, count);
  } finally {
    closeSync(descriptor);
  }
}
