/**
 * Gives a job the variables of stores that were set when this process started it. A worker in a script's process would otherwise
 * follow the script's later changes, and could list one store and commit to another.
 */
import { inStoreRun, type Variables } from "@fanfold/stores";

const pinned = new Map<string, Variables>();
/** A worker may get a job's first order before the client has its id. */
const submissions = new Set<Promise<unknown>>();

/** @param submitted resolves to the job's id */
export function pinVariables(submitted: Promise<string>, variables: Variables): void {
  const known = submitted.then((jobId) => pinned.set(jobId, variables));
  const ended: Promise<unknown> = known.catch(() => undefined).then(() => submissions.delete(ended));
  submissions.add(ended);
}

export function unpinVariables(jobId: string): void {
  pinned.delete(jobId);
}

export function pinnedVariables(jobId: string): Variables | undefined {
  return pinned.get(jobId);
}

/** Calls `work` with the job's variables, if it has its own. Calls begin in order. */
export function withJobVariables<T>(jobId: string, work: () => Promise<T>): Promise<T> {
  const begin = (): Promise<T> => {
    const variables = pinned.get(jobId);
    return variables === undefined ? work() : inStoreRun(work, { variables });
  };
  return submissions.size === 0 ? begin() : Promise.all(submissions).then(begin);
}
