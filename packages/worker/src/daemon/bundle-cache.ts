/** Caches job bundles on this worker's disk by digest. Each is fetched from the coordinator once. */
import { createHash } from "node:crypto";
import { lstatSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { outputError } from "@fanfold/stores";

export class BundleCache {
  readonly #dir: string;
  readonly #request: (digest: string) => void;
  readonly #waiting = new Map<
    string,
    { resolve: (path: string) => void; reject: (error: Error) => void }[]
  >();

  /** `request` asks the coordinator for a bundle. The reply arrives through `store` or `refuse`. */
  constructor(dir: string, request: (digest: string) => void) {
    this.#dir = dir;
    this.#request = request;
    mkdirSync(dir, { recursive: true });
  }

  /** Resolves to the bundle's path. @throws `JOB_LOAD_FAILED` when the coordinator does not have it. */
  pathOf(digest: string): Promise<string> {
    const path = this.#pathOf(digest);
    if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === true) return Promise.resolve(path);
    return new Promise((resolve, reject) => {
      const waiting = this.#waiting.get(digest);
      if (waiting !== undefined) {
        waiting.push({ resolve, reject });
        return;
      }
      this.#waiting.set(digest, [{ resolve, reject }]);
      this.#request(digest);
    });
  }

  /** Repeats all outstanding requests. Call it after the link that carried them was lost. */
  requestAgain(): void {
    for (const digest of this.#waiting.keys()) this.#request(digest);
  }

  /** Stores a received bundle. It is refused if its content does not match the digest. */
  store(digest: string, code: Uint8Array): void {
    if (createHash("sha256").update(code).digest("hex") !== digest) {
      this.refuse(digest, "was damaged in transit");
      return;
    }
    const path = this.#pathOf(digest);
    try {
      // A reader sees the whole file or none, also when another worker of this machine shares the folder.
      const staged = `${path}.${process.pid}`;
      rmSync(staged, { force: true });
      writeFileSync(staged, code, { flag: "wx" });
      renameSync(staged, path);
    } catch (cause) {
      const error = outputError(path, cause, "temporary files");
      for (const waiting of this.#take(digest)) waiting.reject(error);
      return;
    }
    for (const waiting of this.#take(digest)) waiting.resolve(path);
  }

  refuse(digest: string, why: string): void {
    const error = new FanfoldError("JOB_LOAD_FAILED", `The job's bundle ${digest.slice(0, 12)} ${why}.`);
    for (const waiting of this.#take(digest)) waiting.reject(error);
  }

  #take(digest: string): { resolve: (path: string) => void; reject: (error: Error) => void }[] {
    const waiting = this.#waiting.get(digest) ?? [];
    this.#waiting.delete(digest);
    return waiting;
  }

  #pathOf(digest: string): string {
    return join(this.#dir, `${digest}.mjs`);
  }
}
