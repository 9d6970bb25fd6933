/** Gives the processes of a job what they run with: its bundle with packages and files, and its secrets. Secrets stay in memory. */
import {
  type ErrorReport,
  FanfoldError,
  hideQueriesIn,
  type StoredWarning,
  type Warning,
  warningOf,
} from "@fanfold/job";
import type { WorkerToCoordinator } from "@fanfold/protocol";
import type { AttemptReport, SecretsRef, TaskResult } from "@fanfold/scheduler";
import { type Cancel, type Clock, openSecrets, type Secrets } from "@fanfold/transport";
import type { LoadableCode } from "../executor/user-process.js";
import type { BundleCache } from "./bundle-cache.js";
import { SecretMask } from "./secret-mask.js";

/** How long secrets are still masked after their job has ended. Its processes may print while they exit. */
const lingerMs = 60_000;

interface JobSecrets {
  readonly ref: SecretsRef;
  values: Promise<Secrets> | undefined;
  /** One for each set of secrets that the job has had. */
  readonly masks: SecretMask[];
  stopTimer?: Cancel | undefined;
}

export class JobCode {
  readonly #bundles: BundleCache;
  readonly #clock: Clock;
  readonly #secrets = new Map<string, JobSecrets>();

  constructor(bundles: BundleCache, clock: Clock) {
    this.#bundles = bundles;
    this.#clock = clock;
  }

  /** The jobs whose secrets are held here. The worker lists them to each leader, which reports when they end. */
  get jobIds(): string[] {
    return [...this.#secrets].flatMap(([jobId, { stopTimer }]) => (stopTimer === undefined ? jobId : []));
  }

  noteSecrets(jobId: string, ref: SecretsRef): void {
    const known = this.#secrets.get(jobId);
    known?.stopTimer?.();
    if (known?.ref.digest === ref.digest) known.stopTimer = undefined;
    else this.#secrets.set(jobId, { ref, values: undefined, masks: known?.masks ?? [] });
  }

  /** @throws the errors of `BundleCache.pathOf` */
  async of(jobId: string, digest: string): Promise<LoadableCode> {
    const known = this.#secrets.get(jobId);
    if (known !== undefined) known.values ??= this.#open(known);
    const [bundlePath, secrets] = await Promise.all([this.#bundles.pathOf(digest, jobId), known?.values]);
    return { bundlePath, secrets };
  }

  async #open(known: JobSecrets): Promise<Secrets> {
    try {
      const secrets = openSecrets(await this.#bundles.fetch(known.ref.digest), known.ref.key);
      known.masks.push(new SecretMask(Object.values(secrets)));
      return secrets;
    } catch (cause) {
      known.values = undefined;
      const why =
        FanfoldError.from(cause).details["why"] === needsTls ? `The job's secrets ${needsTls}` : lostText;
      throw new FanfoldError("JOB_LOAD_FAILED", `${why}.`);
    }
  }

  /** Releases the code and the secrets of a job that has ended. With `stage`, it does nothing. */
  forget(jobId: string, stage?: number): void {
    if (stage !== undefined) return;
    this.#bundles.forget(jobId);
    const known = this.#secrets.get(jobId);
    if (known !== undefined)
      known.stopTimer ??= this.#clock.after(lingerMs, () => this.#secrets.delete(jobId), true);
  }

  /** Masks the secrets of a job in plain data, or those of all jobs, and the queries of URLs. */
  mask<T>(jobId: string | undefined, data: T): T {
    return hideQueriesIn(this.#withoutSecrets(jobId, data));
  }

  #withoutSecrets<T>(jobId: string | undefined, data: T): T {
    const jobs = jobId === undefined ? [...this.#secrets.values()] : [this.#secrets.get(jobId)];
    return jobs.flatMap((job) => job?.masks ?? []).reduce((masked, mask) => mask.data(masked), data);
  }

  /** Masks the texts of a report that user code may have written. */
  maskReport(report: AttemptReport): AttemptReport {
    const { jobId } = report.attempt;
    if (report.type === "stopped") return report;
    if (report.type === "finished") return { ...report, result: this.#result(jobId, report.result) };
    return { ...report, error: this.#error(jobId, report.error) };
  }

  /** Masks the error or the warnings in the answer to a listing or to a step of a commit. */
  maskAnswer(jobId: string, answer: WorkerToCoordinator): WorkerToCoordinator {
    const isOfCode = answer.type === "inputsListed" || answer.type === "outputPublished";
    if (isOfCode && answer.warnings !== undefined)
      return { ...answer, warnings: this.#warnings(jobId, answer.warnings) };
    return isOfCode && answer.error !== undefined
      ? { ...answer, error: this.#error(jobId, answer.error) }
      : answer;
  }

  #error(jobId: string, { code, ...texts }: ErrorReport): ErrorReport {
    return { code, ...this.mask(jobId, texts) };
  }

  #warnings(jobId: string, warnings: readonly StoredWarning[]): Warning[] {
    return warnings.map(warningOf).map(({ code, ...texts }) => ({ code, ...this.mask(jobId, texts) }));
  }

  #result(jobId: string, result: TaskResult): TaskResult {
    const { skipped, warnings, counters } = result;
    const named = Object.entries(counters).map(([name, count]) => [this.#withoutSecrets(jobId, name), count]);
    return {
      ...result,
      ...(skipped && { skipped: this.mask(jobId, skipped) }),
      ...(warnings && { warnings: this.#warnings(jobId, warnings) }),
      counters: Object.fromEntries(named),
    };
  }
}

export const needsTls = "cannot be sent to this worker, whose connection to the leader has no TLS";
const lostText =
  "No coordinator has the job's secrets, which backups do not include. Submit the job or its schedule again";
