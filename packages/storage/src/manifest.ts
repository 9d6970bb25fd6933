/** The manifest of a published output: `_SUCCESS`, a JSON file that says what belongs to it and where it came from. */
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
/** The manifest of a further folder of a job whose own output folder may not be there yet. */
export const pendingName = "_PENDING";

export interface ManifestFile {
  /** Name in the output folder. */
  readonly name: string;
  readonly bytes: number;
  readonly records: number;
  /** SHA-256 of the file, in hex. */
  readonly sha256: string;
  readonly stage: "map" | "reduce";
  readonly task: number;
  readonly attempt: number;
  /** The job that added it, if that job updated a table. */
  readonly jobId?: string;
}

export interface Manifest {
  /** Version of Fanfold that wrote it. */
  readonly fanfold: string;
  readonly jobId: string;
  readonly jobName: string;
  /** ISO 8601. */
  readonly createdAt: string;
  /** The job has updated a table: `files` and `totals` include what it kept. */
  readonly mode?: OutputMode;
  /** The latest jobs that wrote the table before. */
  readonly earlierJobs?: readonly string[];
  /** The outputs of a pipeline in an object store, where an empty one has no folder. */
  readonly outputs?: readonly string[];
  readonly files: readonly ManifestFile[];
  readonly counters: Readonly<Record<string, number>>;
  readonly totals: Readonly<Record<string, number>>;
  /** Of a further folder of a job: the job's own. The two appear together, the job's own last. */
  readonly main?: string;
  /** Of a job's own folder: its further ones. */
  readonly folders?: readonly string[];
  /** While the output is being published: files of the earlier output, which go. */
  readonly replaces?: readonly string[];
}

/** The fields that tell whose a manifest is. They stand before its files. */
export type ManifestHead = Pick<Manifest, "jobId" | "main" | "outputs" | "mode" | "earlierJobs" | "folders">;

/** Whether the job has committed to the output with this manifest. */
export function includesJob(manifest: ManifestHead | undefined, jobId: string): boolean {
  return manifest?.jobId === jobId || manifest?.earlierJobs?.includes(jobId) === true;
}

/** Returns the files that the pending manifest of an update names, and that are not part of the table. */
export function uncountedNames(pending: ManifestPart, isCommitted: boolean): readonly string[] {
  return isCommitted ? (pending.replaces ?? []) : [...namesOf([pending])];
}

/**
 * Reads the whole manifest of the output in `out`.
 *
 * @throws `INPUT_NOT_FOUND` when there is none, `INPUT_UNREADABLE`, `INPUT_CORRUPT` when it is no manifest.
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

/** The manifest in a folder, pending or not; nothing where there is none that can be read. */
export function manifestIfAny(out: string): ManifestHead | undefined {
  return manifestHead(out, manifestName) ?? manifestHead(out, pendingName);
}

/** Returns undefined where there is no manifest that can be read. */
export function manifestHead(out: string, name: string): ManifestHead | undefined {
  try {
    const [first] = chunksOf(join(out, name));
    return first === undefined ? undefined : manifestHeadIn(first);
  } catch {
    return undefined;
  }
}

/** @throws what the system says; `SyntaxError` if the file is not a manifest */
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
