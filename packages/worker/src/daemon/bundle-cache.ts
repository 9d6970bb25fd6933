/**
 * Caches job bundles on this worker's disk by digest, with their unpacked packages and files. Each is fetched from the
 * coordinator once. When no job uses a bundle any more, it stays as long as there is room.
 */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { outputError } from "@fanfold/stores";
import { type Clock, isSealed } from "@fanfold/transport";
import type { Disk } from "../disk/disk-calls.js";
import { archiveDirOf, movedPathOf, rootDirOf, type SentArchive, sentListOf } from "../sent/sent-list.js";
import { linkFiles, unpackArchive } from "../sent/unpack-archive.js";
import type { DiskState } from "./disk-watch.js";

/** The number of unused bundles that are kept, and for how long. */
const unusedMax = 32;
const unusedMsMax: number = 7 * 24 * 3_600_000;
/** It is longer than the interval at which the free space is measured. */
export const cacheSweepMs = 5_000;

interface CachedBundle {
  readonly ready: Promise<void>;
  isReady: boolean;
  bytes: number;
  /** The folders of its archives. */
  archives: readonly string[];
  readonly jobs: Set<string>;
  usedMs: number;
}

interface CachedArchive {
  readonly ready: Promise<void>;
  bytes: number;
}

export interface BundleCacheDependencies {
  /** Asks the coordinator for a bundle. The reply arrives through `store` or `refuse`. */
  send(request: { readonly type: "getBundle"; readonly digest: string }): void;
  readonly clock: Clock;
  readonly files: Disk;
  readonly disk?: DiskState | undefined;
}

export class BundleCache {
  readonly #dir: string;
  readonly #cwd: string;
  readonly #with: BundleCacheDependencies;
  readonly #waiting = new Map<
    string,
    { resolve: (code: Uint8Array) => void; reject: (error: Error) => void }[]
  >();
  /** By digest, the least recently used first. */
  readonly #bundles = new Map<string, CachedBundle>();
  /** By folder. */
  readonly #archives = new Map<string, CachedArchive>();
  #removals = 0;
  /** Resolves when the names of all removed bundles and archives are free. */
  #removed: Promise<void> = Promise.resolve();

  /** `cwd` is the working directory of user code, where the worker's own packages are. */
  constructor(
    { dir, cwd }: { readonly dir: string; readonly cwd: string },
    dependencies: BundleCacheDependencies,
  ) {
    this.#dir = dir;
    this.#cwd = cwd;
    this.#with = dependencies;
  }

  /** Empties the folder. The cache's files are never synced, so a power cut may have damaged those of an earlier process. */
  async start(): Promise<void> {
    await this.#with.files.removeTree(this.#dir);
    await this.#with.files.makeFolder(this.#dir);
  }

  /**
   * Resolves to the bundle's path, and keeps it until the job is forgotten. `code` is the bundle, if the caller has it.
   *
   * @throws `JOB_LOAD_FAILED` when the coordinator does not have it, `DISK_FULL`
   */
  async pathOf(digest: string, jobId: string | undefined, code?: Uint8Array): Promise<string> {
    const path = this.#pathOf(digest);
    const known = this.#bundles.get(digest);
    const wasReady = known?.isReady === true;
    let bundle = known ?? this.#load(digest, new Set(), code);
    this.#bundles.delete(digest);
    this.#bundles.set(digest, bundle);
    bundle.usedMs = this.#with.clock.elapsedMs();
    if (jobId !== undefined) bundle.jobs.add(jobId);
    // Job code can reach the file.
    if (wasReady && !(await this.#with.files.isFile(path))) {
      // Another attempt may have noticed it first.
      const latest = this.#bundles.get(digest) ?? bundle;
      bundle = latest === bundle ? this.#load(digest, bundle.jobs, code) : latest;
      this.#bundles.set(digest, bundle);
    }
    await bundle.ready;
    return path;
  }

  #load(digest: string, jobs: Set<string>, code: Uint8Array | undefined): CachedBundle {
    const ready = (code === undefined ? this.#fetchPart(digest) : Promise.resolve(code)).then((bytes) =>
      this.#fill(made, this.#pathOf(digest), bytes),
    );
    const made: CachedBundle = {
      ready,
      isReady: false,
      bytes: 0,
      archives: [],
      jobs,
      usedMs: this.#with.clock.elapsedMs(),
    };
    ready.catch(() => this.#removeBundle(digest));
    return made;
  }

  async #fill(bundle: CachedBundle, path: string, code: Uint8Array): Promise<void> {
    try {
      await this.#with.files.replaceFile(path, code);
    } catch (cause) {
      throw outputError(path, cause, "temporary files");
    }
    bundle.bytes = code.length;
    const archives = await this.#with.files.archivesNeeded(code, this.#cwd);
    bundle.archives = archives.map((archive) => archiveDirOf(path, archive));
    for (const [at, archive] of archives.entries()) await this.#unpacked(archive, bundle.archives[at]!);
    if (archives.length > 0) await linkFiles(path, sentListOf(code)!);
    bundle.isReady = true;
  }

  #unpacked(archive: SentArchive, dir: string): Promise<void> {
    const known = this.#archives.get(dir);
    if (known !== undefined) return known.ready;
    const reserve = (bytes: number): void => {
      const freeBytes = this.#evict((free) => free < 2 * bytes);
      if (freeBytes < bytes) throw noRoom(bytes, freeBytes);
      made.bytes = bytes;
    };
    const made = {
      bytes: 0,
      ready: this.#removed.then(() =>
        unpackArchive(archive, dir, { fetch: (digest) => this.#fetchPart(digest), reserve }),
      ),
    };
    made.ready.catch(() => this.#archives.delete(dir));
    this.#archives.set(dir, made);
    return made.ready;
  }

  async #fetchPart(digest: string): Promise<Uint8Array> {
    const bytes = await this.fetch(digest);
    if (!isSealed(bytes)) return bytes;
    throw new FanfoldError("JOB_LOAD_FAILED", "The job's files include the secrets of a job.");
  }

  /** Resolves to the bytes with this digest, without caching them. @throws `JOB_LOAD_FAILED` */
  fetch(digest: string): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const others = this.#waiting.get(digest);
      this.#waiting.set(digest, [...(others ?? []), { resolve, reject }]);
      if (others === undefined) this.#with.send({ type: "getBundle", digest });
    });
  }

  /** Repeats all outstanding requests. Call it after the link that carried them was lost. */
  requestAgain(): void {
    for (const digest of this.#waiting.keys()) this.#with.send({ type: "getBundle", digest });
  }

  /** Takes a received bundle. It is refused if its content does not match the digest. */
  store(digest: string, code: Uint8Array): void {
    if (createHash("sha256").update(code).digest("hex") !== digest)
      this.refuse(digest, "was damaged in transit");
    else for (const waiting of this.#take(digest)) waiting.resolve(code);
  }

  refuse(digest: string, why: string): void {
    const error = new FanfoldError("JOB_LOAD_FAILED", `The job's bundle ${digest.slice(0, 12)} ${why}.`, {
      details: { why },
    });
    for (const waiting of this.#take(digest)) waiting.reject(error);
  }

  /** Notes that a job has ended. */
  forget(jobId: string): void {
    for (const bundle of this.#bundles.values())
      if (bundle.jobs.delete(jobId)) bundle.usedMs = this.#with.clock.elapsedMs();
  }

  /** Removes unused bundles until they take no more than half of the space that running jobs leave. */
  sweep(): void {
    const nowMs = this.#with.clock.elapsedMs();
    // This also covers a job that has ended while the worker was not connected.
    for (const [digest, { usedMs, isReady }] of this.#bundles)
      if (isReady && nowMs - usedMs > unusedMsMax) this.#removeBundle(digest);
    this.#evict((freeBytes, unused) => unused.length > unusedMax || this.#bytesOf(unused) > freeBytes);
  }

  /** Removes the least recently used bundles without jobs while `isFull` holds, and returns the free space. */
  #evict(isFull: (freeBytes: number, unused: readonly string[]) => boolean): number {
    let freeBytes = this.#with.disk?.space.disk?.freeBytes ?? Number.POSITIVE_INFINITY;
    const unused = [...this.#bundles].flatMap(([digest, { jobs, isReady }]) =>
      isReady && jobs.size === 0 ? digest : [],
    );
    while (unused.length > 0 && isFull(freeBytes, unused)) {
      const digest = unused.shift()!;
      freeBytes += this.#bytesOf([digest]);
      this.#removeBundle(digest);
    }
    return freeBytes;
  }

  /** Returns the bytes that removing these bundles would free. */
  #bytesOf(digests: readonly string[]): number {
    const own = digests.reduce((sum, digest) => sum + this.#bundles.get(digest)!.bytes, 0);
    return this.#archivesOnlyOf(digests).reduce((sum, dir) => sum + this.#archives.get(dir)!.bytes, own);
  }

  #archivesOnlyOf(digests: readonly string[]): string[] {
    const others = new Set(
      [...this.#bundles].flatMap(([digest, { archives }]) => (digests.includes(digest) ? [] : archives)),
    );
    return [...this.#archives.keys()].filter((dir) => !others.has(dir));
  }

  #removeBundle(digest: string): void {
    const [path, archives] = [this.#pathOf(digest), this.#archivesOnlyOf([digest])];
    this.#bundles.delete(digest);
    for (const dir of archives) this.#archives.delete(dir);
    for (const each of [path, movedPathOf(path), rootDirOf(path), ...archives]) {
      // Rename first, because a job may need the same name again before a large folder is gone.
      this.#removals += 1;
      const removed = join(this.#dir, `removed-${this.#removals}`);
      // Most bundles have only the first of these paths.
      this.#removed = this.#with.files.removeAs(each, removed).catch(() => undefined);
    }
  }

  #take(digest: string): { resolve: (code: Uint8Array) => void; reject: (error: Error) => void }[] {
    const waiting = this.#waiting.get(digest) ?? [];
    this.#waiting.delete(digest);
    return waiting;
  }

  #pathOf(digest: string): string {
    return join(this.#dir, `${digest}.mjs`);
  }
}

function noRoom(bytes: number, freeBytes: number): FanfoldError {
  const [needed, free] = [bytes, freeBytes].map((each) => Math.ceil(each / 2 ** 20));
  const message = `The job's packages or files need ${needed} MiB, and this worker has ${free} MiB free. Give it more disk, or a higher --disk-limit.`;
  return new FanfoldError("DISK_FULL", message);
}
