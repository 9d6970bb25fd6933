/** Stores the reports of attempts, for the client and for later tasks. */
import { randomUUID } from "node:crypto";
import type { TaskOutcome } from "@fanfold/dataflow";
import type { ErrorReport } from "@fanfold/job";
import { decodeValue, encodeValue } from "@fanfold/records";
import { inParallel, objectOutputError } from "@fanfold/stores";
import { type ReportFiles, reportFilesOf } from "@fanfold/tables";

/** How an attempt ended. */
export interface AttemptReport {
  readonly stage: number;
  readonly task: number;
  readonly attempt: number;
  readonly outcome?: Omit<TaskOutcome, "segment"> & { readonly digest: string };
  readonly error?: ErrorReport;
  /** Warnings from readers and from the job's code. */
  readonly warnings?: readonly string[];
}

const filesAtATime = 16;
const probeSuffix = ".probe";

export class ReportBox {
  readonly #out: string;
  readonly #files: ReportFiles;
  readonly #seen = new Set<string>();

  static async open({ out, jobId }: { readonly out: string; readonly jobId: string }): Promise<ReportBox> {
    return new ReportBox(out, await reportFilesOf(out, jobId));
  }

  private constructor(out: string, files: ReportFiles) {
    this.#out = out;
    this.#files = files;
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

  /** Returns the reports that no earlier call has returned: those of one stage, or of all. */
  async unread(stage?: number): Promise<readonly AttemptReport[]> {
    const listed = await this.#files.list(stage === undefined ? "" : `${stage}-`).catch(this.#fail);
    const files = listed.filter(({ name }) => !this.#seen.has(name) && !name.endsWith(probeSuffix));
    for (const { name } of files) this.#seen.add(name);
    const contents = await inParallel(files, filesAtATime, ({ read }) => read()).catch(this.#fail);
    return contents.map((bytes) => decodeValue(bytes) as AttemptReport);
  }

  get pollMs(): number {
    return this.#files.pollMs;
  }

  get hasReadAny(): boolean {
    return this.#seen.size > 0;
  }

  /**
   * Removes all reports. Leftover ones are hidden and harmless, so a failure here does not change the job's
   * outcome.
   */
  async remove(): Promise<void> {
    await this.#files.removeAll?.().catch(() => undefined);
  }

  readonly #fail = (error: unknown): never => {
    throw objectOutputError(this.#out, error);
  };
}
