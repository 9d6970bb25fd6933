/**
 * Decides how a job fails if its publication does: whether it keeps its results, and what its error says.
 *
 * No participant's commit is atomic as seen from here. One folder can hold several Delta tables, a sink can write in
 * several steps, and any commit can fail after its last visible change. Only the same job, which every participant
 * recognizes by its id, can safely finish such a commit. So the job stays resumable, and its error says in
 * `isPartlyPublished` whether a new job must be refused (`view/assert-retriable.ts`).
 */
import type { ErrorReport } from "@fanfold/job";
import { keepMsDefault, publicationTriesMax } from "../limits.js";
import type { JobFailed } from "../table/command.js";
import type { JobRecord } from "../table/job-record.js";
import type { JobSpec } from "../table/job-spec.js";
import { participantsOf } from "../table/participants.js";

type Failure = Pick<JobFailed, "error" | "isResumable" | "keepMs">;

/**
 * Whether the job's only folder has refused the commit before any of it was published, so that trying again cannot help: another
 * output has taken its place, or it does not allow the job's values.
 */
export function isRefused(spec: JobSpec, { code, details }: ErrorReport): boolean {
  if (isLostLoad(spec, code)) return true;
  return participantsOf(spec).length === 1 && lastingCodes.includes(code) && !details?.["published"];
}

/** Another writer was faster, or the values do not fit, which no retry changes. */
const lastingCodes: readonly string[] = ["OUTPUT_EXISTS", "OUTPUT_CONFLICT", "VALUE_UNSUPPORTED"];

/**
 * Whether a client that commits in turn tries a failed commit again. A leader retries all that `isRefused` leaves, because its other
 * commits run meanwhile, and the error must list them.
 */
export function isCommitRetried({ code }: ErrorReport, tries: number): boolean {
  return tries < publicationTriesMax && !lastingCodes.includes(code);
}

/**
 * Returns the error of a commit's latest try, given the result of this function for the try before. A write that got no answer may still
 * arrive, even if its repeats are refused. The detail `unanswered` names its table.
 */
export function withEarlierTries(error: ErrorReport, earlier: ErrorReport | undefined): ErrorReport {
  const unanswered = error.details?.["unanswered"] ?? earlier?.details?.["unanswered"];
  const known = String(error.details?.["published"] ?? "");
  if (
    unanswered === undefined ||
    lastingCodes.includes(error.code) ||
    `${known}, `.includes(`${unanswered}, `)
  )
    return error;
  const published = `${known && `${known}; `}unknown for ${unanswered}, because a write got no answer`;
  return { ...error, details: { ...error.details, published, unanswered } };
}

/** Whether a load has lost against another writer. The next run completes whatever it has committed. */
function isLostLoad(spec: JobSpec, code: ErrorReport["code"]): boolean {
  return code === "OUTPUT_CONFLICT" && spec.options.basis?.load !== undefined;
}

export function failedVote(job: JobRecord, error: ErrorReport): Failure {
  if (isLostLoad(job.spec, error.code)) return { error };
  if (error.code === "DISK_FULL") return { error, ...kept(job) };
  return job.participants.length === 1 ? { error } : { error, isResumable: true };
}

export function failedCommit(job: JobRecord, participant: number, error: ErrorReport): Failure {
  const committed = [...job.participants.keys()].filter(
    (index) => job.participants[index]!.state === "committed",
  );
  return {
    error: commitError(job.spec, { participant, committed }, error),
    // Nothing is left to resume once another job has undone the commit.
    ...(!isRefused(job.spec, error) && !error.details?.["isUndone"] && kept(job)),
  };
}

/** Indexes in `participantsOf`: the participant whose commit has failed, and those that have committed. */
interface CommitProgress {
  readonly participant: number;
  readonly committed: readonly number[];
}

/**
 * Returns the error of a job, or of a script, whose commit was given up. The detail `published` of the participant's error names its
 * published parts. It is empty if there are none, and absent if that is unknown.
 */
export function commitError(
  spec: JobSpec,
  { participant, committed }: CommitProgress,
  error: ErrorReport,
): ErrorReport {
  const { options, sinks = [] } = spec;
  const names = participantsOf(spec).map(({ name }) => name);
  const parts = error.details?.["published"];
  const done = names.filter((_, index) => committed.includes(index));
  if (parts) done.push(String(parts));
  const harmless = { ...error, details: { ...error.details, isPartlyPublished: false } };
  if (isRefused(spec, error)) return harmless;
  // If the job can be resumed, a new job beside it could add the rows a second time, even if none are published yet.
  const mayAddTwice =
    sinks.length > 0 || (options.mode === "append" && (parts !== "" || options.keepMs !== 0));
  const isRepeatable = options.basis?.load !== undefined || options.once !== undefined;
  const isPartlyPublished = !isRepeatable && (done.length > 0 || mayAddTwice);
  if (!isPartlyPublished && names.length === 1 && done.length === 0) return harmless;
  const published = done.join(", ") || (parts === "" ? "nothing" : "nothing that is known");
  const tries = lastingCodes.includes(error.code) ? "" : ` in ${publicationTriesMax} tries`;
  const message = `the commit was decided, but ${names.length === 1 ? "the output" : names[participant]} could not be published${tries}: ${error.message}; published: ${published}`;
  const details = { ...error.details, participant: names[participant], isPartlyPublished };
  return { ...error, message, details };
}

/** All work is done, so even a job that is no pipeline keeps it, unless its options say otherwise. */
function kept({ spec }: JobRecord): Omit<Failure, "error"> {
  return { isResumable: true, ...(spec.options.keepMs === undefined ? { keepMs: keepMsDefault } : {}) };
}
