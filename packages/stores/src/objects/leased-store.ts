/**
 * Keeps a worker that was frozen or disconnected from changing objects that now belong to another job.
 *
 * Stores cannot make a change to one object conditional on another, and equal files of two jobs have equal
 * versions. So each change needs a lease: a recent confirmation that its condition holds. A request that is
 * already in flight is stopped only by a condition on the version, or by dropping its upload.
 */
import { changesAtATime } from "../files.js";
import { inParallel } from "../in-parallel.js";
import type { ObjectStore } from "../places/object-store.js";
import type { ProbedStore } from "../places/object-writes.js";

/**
 * How long a confirmed condition is trusted. This is shorter than the time in which another worker could
 * finish the job and a later job could publish.
 */
const leaseMs = 500;
/**
 * The lease is extended by the duration of one check of the condition, multiplied by this number. On a slow store,
 * publishing takes longer too.
 */
const leaseAnswers = 4;

class LeaseLost extends Error {}

/**
 * Calls `act` with a store that changes objects only while `holds` returns true. Returns false if `act` was
 * stopped.
 */
export async function whileTrue(
  store: ObjectStore,
  holds: () => Promise<boolean>,
  act: (leased: ObjectStore) => Promise<void>,
  write: ObjectStore["write"] = (...request) => store.write(...request),
): Promise<boolean> {
  return unlessLost(act(checkedStore(store, leaseCheck(holds), write)));
}

/**
 * Removes objects while `holds` returns true, and returns false if it was stopped. If the store can, it removes only the versions
 * that it found before that check, so a delayed request spares a later object of the same name.
 */
export async function removeObjects(
  store: ProbedStore,
  keys: readonly string[],
  holds: () => Promise<boolean>,
): Promise<boolean> {
  const versionOf = async (key: string): Promise<string | undefined> => (await store.find(key))?.version;
  const versions = store.removeIf && (await inParallel(keys, changesAtATime, versionOf));
  const check = leaseCheck(holds);
  return unlessLost(
    inParallel([...keys.entries()], changesAtATime, async ([index, key]) => {
      await check();
      const version = versions?.[index];
      if (versions !== undefined) {
        if (
          version === undefined ||
          (await store.removeIf!(key, version, check)) ||
          (await versionOf(key)) !== version
        )
          return;
        await check();
      }
      await store.remove(key, check);
    }),
  );
}

async function unlessLost(work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (error instanceof LeaseLost) return false;
    throw error;
  }
}

function leaseCheck(holds: () => Promise<boolean>): () => Promise<void> {
  let last: { readonly askedMs: number; readonly answer: Promise<boolean> } | undefined;
  /**
   * The durations of the last two checks of the condition. The shorter one is used, because the worker may
   * have been frozen during the other.
   */
  let tookMs: readonly [number, number] = [0, 0];
  /**
   * Set while the condition is being checked. Only one check runs at a time, so that a freeze inflates only
   * one duration.
   */
  let isAsking = false;
  // Uses the wall clock, because the monotonic clock stops while a machine is suspended.
  const ageOf = (askedMs: number): number => Math.abs(Date.now() - askedMs);
  const isRecent = (askedMs: number): boolean =>
    ageOf(askedMs) <= leaseMs + leaseAnswers * Math.min(...tookMs);
  const ask = async (askedMs: number): Promise<boolean> => {
    isAsking = true;
    const answer = await holds();
    isAsking = false;
    tookMs = [tookMs[1], ageOf(askedMs)];
    return answer;
  };
  return async () => {
    for (;;) {
      if (last === undefined || (!isAsking && !isRecent(last.askedMs)))
        last = { askedMs: Date.now(), answer: ask(Date.now()) };
      const { askedMs, answer } = last;
      if (!(await answer)) throw new LeaseLost();
      if (isRecent(askedMs)) return;
    }
  };
}

function checkedStore(
  store: ObjectStore,
  check: () => Promise<void>,
  write: ObjectStore["write"],
): ObjectStore {
  return {
    list: (prefix) => store.list(prefix),
    find: (key) => store.find(key),
    read: (key, range) => store.read(key, range),
    beginUpload: (key, owner) => store.beginUpload(key, owner),
    uploadPart: (upload, number, bytes) => store.uploadPart(upload, number, bytes),
    partsOf: (upload) => store.partsOf(upload),
    dropUpload: (upload) => store.dropUpload(upload),
    write: (key, bytes) => check().then(() => write(key, bytes, check)),
    remove: (key) => check().then(() => store.remove(key, check)),
    // Retries of this request need no lease, because a job's uploads are dropped when it ends and can then no
    // longer be completed.
    completeUpload: (upload, parts) => check().then(() => store.completeUpload(upload, parts)),
  };
}
