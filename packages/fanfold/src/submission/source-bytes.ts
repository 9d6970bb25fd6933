/** Measures the inputs of a pipeline, so that the planner can choose how to join them. */
import type { SourceBytes } from "@fanfold/job";
import type { JobSource } from "@fanfold/scheduler";
import { isInStore, listInputFiles } from "@fanfold/storage";

/** A worker lists the inputs again, so this must not take long. */
const entriesMax = 2_000;
/**
 * The assumed size of an input with more files, or in an object store, which the client may be unable to
 * reach.
 */
const largeBytes = 2 ** 32;

export async function sourceBytesOf(sources: readonly JobSource[]): Promise<SourceBytes> {
  const sizes: (number | null)[] = [];
  for (const { inputs } of sources) sizes.push(inputs.some(isInStore) ? largeBytes : await bytesOf(inputs));
  return sizes;
}

/** A bad input is reported by the worker, which may see other files than the client. */
async function bytesOf(inputs: readonly string[]): Promise<number | null> {
  let entries = 0;
  const isChosen = (): boolean => ++entries <= entriesMax;
  const files = await listInputFiles(inputs, { isChosen, warn: () => undefined }).catch(() => []);
  if (entries > entriesMax) return largeBytes;
  return files.length === 0 ? null : files.reduce((total, { bytes }) => total + bytes, 0);
}
