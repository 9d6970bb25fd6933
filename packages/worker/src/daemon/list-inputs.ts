/** Lists a job's inputs and prepares its destinations. A worker does this, because it can reach the storage. */

import { FanfoldError, fileReaderOf, type Split } from "@fanfold/job";
import { encodePlain, type WorkerOrder, type WorkerToCoordinator } from "@fanfold/protocol";
import { checkDestination, planSplits, prepareDestination } from "@fanfold/storage";
import { compressedSplit } from "./compressed-split.js";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }>;

/** Has the job's own code begin, and gives the splits of each input that is a source. */
type OpenJob = () => Promise<readonly (readonly Split[] | null)[]>;

type Warn = (message: string) => void;

export async function listInputs(
  order: ListOrder,
  open?: OpenJob,
  warn?: Warn,
): Promise<WorkerToCoordinator> {
  const { jobId, sources, splitBytes, keepsNumbers, out, folders, force } = order;
  const outs = out === null ? folders : [out, ...folders];
  try {
    for (const each of outs) await checkDestination(each, { force });
    const given = (await open?.()) ?? [];
    const list = new SplitList();
    for (const [source, { inputs, reader }] of sources.entries()) {
      const files = { inputs, splitBytes, keepsNumbers, excludes: outs, warn };
      const own = given[source] ?? (await planSplits({ ...files, reader: fileReaderOf(reader) }));
      for (const split of own) await list.add(sources.length === 1 ? split : { ...split, source });
    }
    for (const each of outs) await prepareDestination(each, jobId);
    return { type: "inputsListed", jobId, splits: list.splits };
  } catch (error) {
    return { type: "inputsListed", jobId, error: FanfoldError.from(error, "INPUT_UNREADABLE").toReport() };
  }
}

/** Every coordinator keeps the list in memory and in its snapshots. */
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
  const message = `the list of the input's files is over ${listBytesMax / 2 ** 20} MiB after ${fitting} splits: read fewer files per job (inFolders has the option only), or set a larger split size`;
  return new FanfoldError("LIMIT_EXCEEDED", message);
}
