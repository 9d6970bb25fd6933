/**
 * Keeps a worker that was frozen or cut off from changing objects that are another job's by now.
 *
 * Stores cannot make a change of one object depend on another, and equal files of two jobs have equal versions. So each change
 * needs a lease: a recent answer that its condition holds. A request that is under way cannot be called back.
 */
import type { ObjectStore } from "./object-store.js";

/** Less than another worker and then another job need to publish. */
const leaseMs = 500;
/** On a slow store they need longer too, so a lease also lasts as long as this many answers take. */
const leaseAnswers = 4;

class LeaseLost extends Error {}

/** Calls `act` with a store that changes objects only while `holds` says true. Returns false if `act` was stopped. */
export async function whileTrue(
  store: ObjectStore,
  holds: () => Promise<boolean>,
  act: (leased: ObjectStore) => Promise<void>,
): Promise<boolean> {
  try {
    await act(checkedStore(store, leaseCheck(holds)));
    return true;
  } catch (error) {
    if (error instanceof LeaseLost) return false;
    throw error;
  }
}

function leaseCheck(holds: () => Promise<boolean>): () => Promise<void> {
  let last: { readonly askedMs: number; readonly answer: Promise<boolean> } | undefined;
  /** How long the latest two answers took. The shorter counts, because the worker may have been frozen during the other. */
  let tookMs: readonly [number, number] = [0, 0];
  /** One question at a time, so that a freeze delays only one answer. */
  let isAsking = false;
  // By the wall clock, because the monotonic one stops while a machine is suspended.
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

function checkedStore(store: ObjectStore, check: () => Promise<void>): ObjectStore {
  return {
    list: (prefix) => store.list(prefix),
    find: (key) => store.find(key),
    read: (key, range) => store.read(key, range),
    beginUpload: (key, owner) => store.beginUpload(key, owner),
    uploadPart: (upload, number, bytes) => store.uploadPart(upload, number, bytes),
    partsOf: (upload) => store.partsOf(upload),
    dropUpload: (upload) => store.dropUpload(upload),
    write: (key, bytes) => check().then(() => store.write(key, bytes, check)),
    remove: (key) => check().then(() => store.remove(key, check)),
    // A late retry does no harm: whoever ends a job drops its uploads.
    completeUpload: (upload, parts) => check().then(() => store.completeUpload(upload, parts)),
  };
}
