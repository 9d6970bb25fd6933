/**
 * Stores the reports of attempts, for the client and for later tasks. They are kept with the job's output, the only place that all
 * tasks can write to: in the staging folder, or under a hidden prefix in an object store.
 */
import { randomUUID } from "node:crypto";
import type { TaskOutcome } from "@fanfold/dataflow";
import type { ErrorReport } from "@fanfold/job";
import { decodeValue, encodeValue } from "@fanfold/records";
import {
  type FileState,
  type Files,
  filesAt,
  inParallel,
  listAll,
  objectOutputError,
  unfinishedEnding,
} from "@fanfold/stores";
import { sharedStagingOf } from "@fanfold/tables";
import type { EngineJob } from "./job-folder.js";

/** How an attempt ended. */
export interface AttemptReport {
  readonly stage: number;
  readonly task: number;
  readonly attempt: number;
  readonly outcome?: Omit<TaskOutcome, "segment"> & { readonly digest: string };
  readonly error?: ErrorReport;
  /** The lines that the job's code has passed to `console.warn`. */
  readonly warnings?: readonly string[];
}

const filesAtATime = 16;
const probeSuffix = ".probe";

export class ReportBox {
  readonly #out: string;
  readonly #files: Files;
  readonly #isStaged: boolean;
  readonly #seen = new Set<string>();
  #wasReached = false;

  static async open({ out, jobId, plan }: Pick<EngineJob, "out" | "jobId" | "plan">): Promise<ReportBox> {
    // The stages of a fallback have the same numbers as those of the first plan.
    const name = plan.hasFallenBack ? "fallback-reports" : "reports";
    const staging = sharedStagingOf(out, jobId);
    // Publication ignores names that begin with `.fanfold-`.
    const hidden = `${out.replace(/\/$/, "")}/.fanfold-${jobId}-${name}`;
    const files = await filesAt(staging === undefined ? hidden : `${staging}/${name}`);
    // Do not create parent folders: a task that cannot see the staging folder must fail before it does any work.
    files.makeFolder("", false);
    return new ReportBox(out, files, staging !== undefined);
  }

  private constructor(out: string, files: Files, isStaged: boolean) {
    this.#out = out;
    this.#files = files;
    this.#isStaged = isStaged;
  }

  /**
   * Stores an attempt's report.
   * @param id unique among the attempts of the task
   */
  add(id: number, report: AttemptReport): Promise<void> {
    return this.#files.write(`${report.stage}-${report.task}-${id}`, encodeValue(report)).catch(this.#fail);
  }

  /** @throws the error of the file system or the store, as it is */
  checkWritable(): Promise<void> {
    return this.#files.write(`${randomUUID()}${probeSuffix}`, new Uint8Array());
  }

  async hasReportOf({ stage, task }: Pick<AttemptReport, "stage" | "task">): Promise<boolean> {
    return (await listAll(this.#files, `${stage}-${task}-`).catch(this.#fail)).length > 0;
  }

  /** Returns the reports that no earlier call has returned: those of one stage, or of all. */
  async unread(stage?: number): Promise<readonly AttemptReport[]> {
    // The folder is gone if the job was discarded, which must not look like a job without reports.
    if (this.#isStaged) await this.#files.stat("").catch(this.#fail);
    const listed = await listAll(this.#files, stage === undefined ? "" : `${stage}-`).catch(this.#fail);
    this.#wasReached ||= listed.length > 0;
    const files = listed.filter(
      ({ name }) => !this.#seen.has(name) && !name.endsWith(probeSuffix) && !name.endsWith(unfinishedEnding),
    );
    for (const { name } of files) this.#seen.add(name);
    const contents = await inParallel(files, filesAtATime, async ({ stat }) =>
      this.#read(await stat()),
    ).catch(this.#fail);
    return contents.map((bytes) => decodeValue(bytes) as AttemptReport);
  }

  async #read(file: FileState): Promise<Uint8Array> {
    const chunks: Buffer[] = [];
    for await (const chunk of this.#files.read(file)) chunks.push(Buffer.from(chunk));
    return Buffer.concat(chunks);
  }

  /** The time to wait between two listings. It is longer in a store, which charges for each. */
  get pollMs(): number {
    return this.#isStaged ? 250 : 1_000;
  }

  /** Whether `unread` has found a report or a probe, which shows that a machine has Node and sees the output. */
  get wasReached(): boolean {
    return this.#wasReached;
  }

  /**
   * Removes the reports that do not go with the staging folder. Leftover ones are hidden and harmless, so a failure here does not
   * change the job's outcome.
   */
  async remove(): Promise<void> {
    if (this.#isStaged) return;
    await listAll(this.#files, "")
      .then((files) => this.#files.remove(files.map(({ name }) => name)))
      .catch(() => undefined);
  }

  readonly #fail = (error: unknown): never => {
    throw objectOutputError(this.#out, error);
  };
}
