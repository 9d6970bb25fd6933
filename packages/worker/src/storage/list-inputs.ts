/** Lists a job's inputs and prepares its destinations. A worker does this, because it can reach the storage. */

import { FanfoldError, isIdle, type Split, type Warn } from "@fanfold/job";
import { encodePlain, type WorkerOrder, type WorkerToCoordinator } from "@fanfold/protocol";
import { decodeValue } from "@fanfold/records";
import { TaskCache } from "@fanfold/reuse";
import { mountedLocations } from "@fanfold/stores";
import { markStaging, prepareDestination } from "@fanfold/tables";
import type { OpenJob } from "../executor/job-opening.js";
import { compressedSplit } from "./compressed-split.js";
import { listJob } from "./list-job.js";
import { hasLocalFiles, isCompared, outsOf, ViewOfFiles, viewOfError } from "./storage-view.js";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }> & {
  /** Whether the job runs in an embedded cluster, and so ends with this process. */
  readonly isAlone?: boolean;
};

export async function listInputs(
  order: ListOrder,
  open?: OpenJob,
  warn?: Warn,
): Promise<WorkerToCoordinator> {
  const { jobId, sources, mark, cache } = order;
  const outs = outsOf(order);
  const view = mark !== undefined && hasLocalFiles(order) ? new ViewOfFiles() : undefined;
  try {
    const list = new SplitList();
    const take = async (source: number, splits: readonly Split[]): Promise<void> => {
      for (const split of splits) {
        if (isCompared(sources[source]!)) view?.addSplit(split);
        await list.add(split);
      }
    };
    const run = order.run && { ...order.run, params: decodeValue(order.run.params as Uint8Array) };
    const basis = await listJob({ ...order, run }, { open, warn, take });
    if (basis !== undefined && isIdle(basis)) return { type: "inputsListed", jobId, splits: [], basis };
    for (const each of outs) await prepareDestination(each, jobId, order.isAlone);
    const partitions = cache && (await new TaskCache(cache.dir, cache.jobName).partitions());
    const answer = {
      type: "inputsListed",
      jobId,
      splits: list.splits,
      ...(partitions && { partitions }),
      ...(basis && { basis }),
    } as const;
    if (mark === undefined || view === undefined) return answer;
    for (const each of mountedLocations(outs)) await markStaging(each, jobId, mark);
    return { ...answer, view: view.end(), mark };
  } catch (cause) {
    const error = FanfoldError.from(cause, "INPUT_UNREADABLE");
    const isOwn = view !== undefined && ownErrors.has(error.code);
    return {
      type: "inputsListed",
      jobId,
      error: error.toReport(),
      ...(isOwn ? { view: viewOfError(error) } : {}),
    };
  }
}

/** Errors that may be specific to this worker, which may lack a mount or a permission that others have. */
const ownErrors: ReadonlySet<string> = new Set(["INPUT_NOT_FOUND", "INPUT_UNREADABLE", "OUTPUT_UNWRITABLE"]);

/**
 * The maximum size of a job's list of splits. Every coordinator keeps the list in memory and in its
 * snapshots.
 */
const listBytesMax: number = 64 * 1024 * 1024;

/** The splits of one job. */
class SplitList {
  readonly splits: Split[] = [];
  #bytes = 0;

  async add(split: Split): Promise<void> {
    const compressed = await compressedSplit(split);
    this.#bytes += encodePlain(compressed).length;
    if (this.#bytes > listBytesMax) throw listTooLong(this.splits.length);
    this.splits.push(compressed);
  }
}

function listTooLong(fitting: number): FanfoldError {
  const message = `the list of the input's files is over ${listBytesMax / 2 ** 20} MiB after ${fitting} splits: read fewer files per job (for example with the "only" option of inFolders), or set a larger split size`;
  return new FanfoldError("LIMIT_EXCEEDED", message);
}
