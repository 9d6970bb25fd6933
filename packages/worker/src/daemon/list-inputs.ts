/** Lists a job's inputs and prepares its destinations. A worker does this, because it can reach the storage. */
import { FanfoldError, fileReaderOf, type Split } from "@fanfold/job";
import { encodePlain, frameBytesMax, type WorkerOrder, type WorkerToCoordinator } from "@fanfold/protocol";
import { checkDestination, planSplits, prepareDestination } from "@fanfold/storage";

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
    const splits: Split[] = [];
    for (const [source, { inputs, reader }] of sources.entries()) {
      const files = { inputs, splitBytes, keepsNumbers, excludes: outs, warn };
      const own = given[source] ?? (await planSplits({ ...files, reader: fileReaderOf(reader) }));
      for (const split of own) splits.push(sources.length === 1 ? split : { ...split, source });
    }
    checkFitsMessage(splits);
    for (const each of outs) await prepareDestination(each, jobId);
    return { type: "inputsListed", jobId, splits };
  } catch (error) {
    return { type: "inputsListed", jobId, error: FanfoldError.from(error, "INPUT_UNREADABLE").toReport() };
  }
}

/** A message that is too large would close the link, and the next worker would list the input again. */
function checkFitsMessage(splits: readonly Split[]): void {
  const envelopeBytes = 1024;
  if (encodePlain(splits).length + envelopeBytes <= frameBytesMax) return;
  const count = splits.reduce((sum, { ranges }) => sum + ranges.length, 0);
  const message = `the input has ${count} files or parts of files, and their list is over ${frameBytesMax / 2 ** 20} MiB: read fewer files per job (inFolders has the option only), or set a larger split size`;
  throw new FanfoldError("LIMIT_EXCEEDED", message);
}
