/**
 * Keeps a worker that was frozen or cut off from changing objects that are another job's by now.
 *
 * Stores cannot make a change of one object depend on another, and equal files of two jobs have equal versions. So each change
 * needs a lease: a recent answer that its condition holds. A request that is under way cannot be called back.
 */
import type { ObjectStore } from "./object-store.js";

/** Less than another worker and then another job need to publish. */
const leaseMs = 500;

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
  // By the wall clock, because the monotonic one stops while a machine is suspended.
  const ageOf = (askedMs: number): number => Math.abs(Date.now() - askedMs);
  return async () => {
    // The limit grows, or a slow store would never answer in time.
    for (let limitMs = leaseMs; ; limitMs *= 2) {
      if (last === undefined || ageOf(last.askedMs) > leaseMs)
        last = { askedMs: Date.now(), answer: holds() };
      const { askedMs, answer } = last;
      if (!(await answer)) throw new LeaseLost();
      if (ageOf(askedMs) <= limitMs) return;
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
