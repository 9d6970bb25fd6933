/** What a worker does for a job as a whole, since it sees the storage: lists the input, publishes the output. */
import { join } from "node:path";
import { skippedOutputName, twinOf } from "@fanfold/dataflow";
import { FanfoldError, fileReaderOf, type Split } from "@fanfold/job";
import { encodePlain, frameBytesMax, type WorkerOrder, type WorkerToCoordinator } from "@fanfold/protocol";
import type { ManifestSummary, PublicationWinner } from "@fanfold/scheduler";
import {
  type AfterStep,
  checkDestination,
  commitPublication,
  discardDestination,
  type PublishRequest,
  planSplits,
  prepareDestination,
  preparePublication,
  recordsFileOf,
} from "@fanfold/storage";

/** Of the packages, which are published together; stands in the manifest of every output. */
export const fanfoldVersion = "0.1.0";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }>;
type PublishOrder = Extract<WorkerOrder, { type: "publishOutput" }>;

/** Has the job's own code begin, and gives the splits of each input that is a source. */
type OpenJob = () => Promise<readonly (readonly Split[] | null)[]>;

type Warn = (message: string) => void;

/** What a daemon has done for a job as a whole. */
export interface OutputService {
  listInputs(order: ListOrder, open?: OpenJob, warn?: Warn): Promise<WorkerToCoordinator>;
  publishOutput(order: PublishOrder, recordsDir: string): Promise<WorkerToCoordinator>;
  /** A promise where it takes long. */
  discardOutput(out: string, jobId: string): Promise<void> | undefined;
}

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
  const message = `the input has ${count} files or parts of files, and their list is over ${frameBytesMax / 2 ** 20} MiB: read fewer files per job, or set a larger split size`;
  throw new FanfoldError("LIMIT_EXCEEDED", message);
}

/** One step of a participant that is a folder. */
export async function publishOutput(
  order: PublishOrder,
  recordsDir: string,
  afterStep?: AfterStep,
): Promise<WorkerToCoordinator> {
  const { jobId, step, participant } = order;
  const answer = { type: "outputPublished" as const, jobId, step, participant };
  try {
    return { ...answer, manifest: await publishFiles(order, recordsDir, afterStep) };
  } catch (error) {
    return { ...answer, error: FanfoldError.from(error, "OUTPUT_UNWRITABLE").toReport() };
  }
}

async function publishFiles(
  order: PublishOrder,
  recordsDir: string,
  afterStep?: AfterStep,
): Promise<ManifestSummary> {
  const { out, jobId, step, winners, collectRecords } = order;
  if (out === null) return { out, files: [] };
  if (step === "abort") {
    await discardDestination(out, jobId);
    return { out, files: [] };
  }
  const act = step === "prepare" ? preparePublication : commitPublication;
  const manifest = await act(publicationOf(order, out, recordsDir), afterStep);
  const files = manifest.files.map((file) => {
    const { name, bytes, records, sha256 } = file;
    return "count" in file ? file : { name, bytes, records, sha256 };
  });
  return { out, files: collectRecords ? [...files, ...recordsFiles(winners, recordsDir)] : files };
}

function publicationOf(order: PublishOrder, out: string, recordsDir: string): PublishRequest {
  const { jobId, jobName, main, others, force, winners, counters, collectRecords, createdMs, inFolders } =
    order;
  return {
    out,
    jobId,
    jobName,
    force,
    counters,
    inFolders,
    ...(main === null || main === out ? {} : { main }),
    others,
    tasks: winners.map(({ attempt, kind, outputs, partition }) => ({
      stage: kind,
      ...(inFolders ? { stageId: attempt.stage } : {}),
      index: attempt.task,
      ...(partition === undefined ? {} : { partition }),
      attempt: attempt.attempt,
      outputs,
    })),
    totals: totalsOf(winners),
    fanfoldVersion,
    createdAt: new Date(createdMs).toISOString(),
    ...(collectRecords ? { recordsDir } : {}),
  };
}

/** Typed records are not in the output folder, so they are named in full. */
function recordsFiles(winners: readonly PublicationWinner[], recordsDir: string): ManifestSummary["files"] {
  return winners.flatMap(({ attempt, outputs }) => {
    return outputs.flatMap((file) => {
      const name = recordsFileOf(file, attempt.task);
      const { bytes, records, sha256 } = file;
      return name === undefined ? [] : [{ name: join(recordsDir, name), bytes, records, sha256 }];
    });
  });
}

function totalsOf(winners: readonly PublicationWinner[]): {
  readonly records: number;
  readonly bytes: number;
} {
  const files = winners.flatMap(({ outputs }) =>
    outputs.filter((file) => twinOf(file) === undefined && file.name !== skippedOutputName),
  );
  return {
    records: files.reduce((sum, file) => sum + file.records, 0),
    bytes: files.reduce((sum, file) => sum + file.bytes, 0),
  };
}

/** On the storage that this process sees. */
export const outputService: OutputService = { listInputs, publishOutput, discardOutput: discardDestination };
