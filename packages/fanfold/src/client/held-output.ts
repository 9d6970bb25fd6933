/** Downloads the output files that workers hold for a client. */
import { createHash } from "node:crypto";
import { createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { setTimeout as pause } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import type { PublishedFile } from "@fanfold/scheduler";
import { heldPrefix } from "@fanfold/tables";
import { WorkerAsker } from "./ask-workers.js";
import type { ClientOptions } from "./coordinator-client.js";

/**
 * How often a download is retried, and the pause between tries. The worker may be reconnecting to a new
 * leader.
 */
const retries = { count: 20, pauseMs: 500 } as const;

/** @internal */
export class HeldOutput {
  readonly #asker: WorkerAsker;
  readonly #jobId: string;

  constructor(target: ClientOptions, jobId: string) {
    this.#asker = new WorkerAsker(target);
    this.#jobId = jobId;
  }

  /** Writes one of the job's files to `path`. @throws `SEGMENT_UNAVAILABLE`, `SEGMENT_CORRUPT` */
  async download(file: PublishedFile, path: string): Promise<void> {
    await pipeline(this.#chunksOf(file), createWriteStream(path));
  }

  /** Asks the workers to remove the files. Never rejects, because they remove them after a day anyway. */
  async drop(): Promise<void> {
    await this.#asker.ask({ type: "dropHeld", jobId: this.#jobId }).catch(() => undefined);
    this.close();
  }

  close(): void {
    this.#asker.close();
  }

  async *#chunksOf({ name: held, bytes, sha256 }: PublishedFile): AsyncGenerator<Uint8Array> {
    const [jobId, name] = [this.#jobId, held.slice(heldPrefix.length)];
    const hash = createHash("sha256");
    let workerId: string | undefined;
    for (let [offset, tries] = [0, 0]; offset < bytes;) {
      const { found } = await this.#asker.ask({ type: "readHeld", jobId, sha256, offset }, workerId);
      workerId = found?.workerId;
      if (found !== undefined && found.bytes.length > 0) {
        [offset, tries] = [offset + found.bytes.length, 0];
        hash.update(found.bytes);
        yield found.bytes;
      } else if (++tries <= retries.count) await pause(retries.pauseMs);
      else {
        const message = `No worker has ${name} of job ${jobId}: its worker has left, or the result was removed. Run the job again; an output folder or S3 does not depend on one worker.`;
        throw new FanfoldError("SEGMENT_UNAVAILABLE", message);
      }
    }
    if (hash.digest("hex") !== sha256)
      throw new FanfoldError(
        "SEGMENT_CORRUPT",
        `${name} of job ${jobId} was damaged on its worker. Run the job again.`,
      );
  }
}
