/**
 * Lists a job's inputs and publishes its outputs. Workers do this because they have access to the storage.
 */

import { join } from "node:path";
import {
  catalogScheme,
  FanfoldError,
  isMergeOutput,
  markStepOf,
  takenWarnings,
  type Warn,
  warnJob,
} from "@fanfold/job";
import type { WorkerOrder, WorkerToCoordinator } from "@fanfold/protocol";
import { placeholderOf, skippedOutputName, twinOf } from "@fanfold/records";
import type { ManifestSummary, PublicationWinner } from "@fanfold/scheduler";
import {
  type AfterStep,
  commitPublication,
  discardDestination,
  heldFilesOf,
  isHeld,
  type PublishRequest,
  preparePublication,
  recordsFileOf,
} from "@fanfold/tables";
import { folderOptionsOf } from "../run-options.js";
import { registerTableKinds } from "../table-kinds.js";
import { listInputs } from "./list-inputs.js";
import { checkStorage } from "./storage-view.js";

registerTableKinds();

/**
 * The version of all Fanfold packages, which are released together. It is recorded in every output's
 * manifest.
 */
export const fanfoldVersion = "0.11.0";

type PublishOrder = Extract<WorkerOrder, { type: "publishOutput" }> & {
  /** Set for a chain, which has several stages even if its output is not in a subfolder. */
  readonly hasSteps?: boolean;
};

interface PublishHooks extends Pick<PublishRequest, "onAlreadyLoaded" | "onReplaced"> {
  readonly warn?: Warn;
  readonly afterStep?: AfterStep | undefined;
}

/** The storage operations that a daemon performs for a whole job. */
export interface OutputService {
  readonly listInputs: typeof listInputs;
  readonly checkStorage: typeof checkStorage;
  publishOutput(order: PublishOrder, recordsDir: string, hooks?: PublishHooks): Promise<WorkerToCoordinator>;
  /** Removes a job's staged output. Returns a promise only if the removal continues in the background. */
  discardOutput(out: string, jobId: string): Promise<void> | undefined;
}

/** Runs one step of the commit protocol for an output folder. */
export async function publishOutput(
  order: PublishOrder,
  recordsDir: string,
  hooks: PublishHooks = {},
): Promise<WorkerToCoordinator> {
  const { jobId, step, participant } = order;
  const answer = { type: "outputPublished" as const, jobId, step, participant };
  const replaced = new Map<string, number>();
  const onReplaced = (place: string, rows: number): void => void replaced.set(place, rows);
  // A table that another run has loaded meanwhile loses no rows to this one.
  const onAlreadyLoaded = (output: string): void => {
    replaced.delete(output === "part" ? order.out! : `${order.out}/${output}`);
    hooks.onAlreadyLoaded?.(output);
  };
  try {
    const manifest = await publishFiles(order, recordsDir, { ...hooks, onReplaced, onAlreadyLoaded });
    const rows =
      order.mode === "replace-partitions" ? [...replaced.values()].reduce((sum, each) => sum + each, 0) : 0;
    return { ...answer, manifest, ...(rows > 0 && { counters: { "replaced rows": rows } }) };
  } catch (error) {
    return { ...answer, error: FanfoldError.from(error, "OUTPUT_UNWRITABLE").toReport() };
  }
}

async function publishFiles(
  order: PublishOrder,
  recordsDir: string,
  { warn = warnJob, afterStep, onAlreadyLoaded, onReplaced }: PublishHooks,
): Promise<ManifestSummary> {
  const { out, jobId, step, collectRecords } = order;
  const held = await heldFilesOf(publicationOf(order, out ?? "", recordsDir));
  if (out === null) return { out, files: held };
  const winners = order.winners.map((each) => ({
    ...each,
    outputs: each.outputs.filter((file) => !isHeld(file)),
  }));
  if (step === "abort") {
    await discardDestination(out, jobId);
    return { out, files: [] };
  }
  const act = step === "prepare" ? preparePublication : commitPublication;
  const skipped: string[] = [];
  const onSkipped = (output: string): void => {
    const table = order.tables?.find(({ name = "part" }) => name === output)?.writer.table?.name;
    const place = table ?? (output === "part" ? out : `${out}/${output}`);
    for (const warning of takenWarnings(place, markStepOf(order, output))) warn(warning);
    skipped.push(table === undefined ? output : catalogScheme + table);
    onAlreadyLoaded?.(output);
  };
  const manifest = await act(
    {
      ...publicationOf({ ...order, winners }, out, recordsDir),
      warn,
      onAlreadyLoaded: onSkipped,
      onReplaced,
    },
    afterStep,
  );
  const isAdded = ({ name }: { readonly name: string }): boolean =>
    !skipped.some((output) => output === "part" || `${name}/`.startsWith(`${output}/`));
  const files = manifest.files.filter(isAdded).map((file) => {
    const { name, bytes, records, sha256 } = file;
    return "count" in file ? file : { name, bytes, records, sha256 };
  });
  return { out, files: collectRecords ? [...files, ...recordsFiles(winners, recordsDir), ...held] : files };
}

function publicationOf(order: PublishOrder, out: string, recordsDir: string): PublishRequest {
  const { jobId, jobName, main, others, winners, counters, collectRecords, createdMs, inFolders } = order;
  return {
    out,
    jobId,
    jobName,
    ...folderOptionsOf(order),
    ...(order.replacesOwn && { force: true, owner: jobName }),
    counters,
    inFolders,
    hasSinks: order.hasSinks,
    isRetried: order.isRetried,
    failedJobs: order.failedJobs,
    outputNames: order.outputNames,
    ...(main === null || main === out ? { others } : { main, foldersBefore: others }),
    tasks: winners.map(({ attempt, kind, outputs, partition }) => ({
      stage: kind,
      ...(inFolders || order.hasSteps ? { stageId: attempt.stage } : {}),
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

/** Lists the files of typed records. They are outside the output folder, so their names are full paths. */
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
    outputs.filter(
      (file) =>
        (twinOf(file) ?? placeholderOf(file)) === undefined &&
        file.name !== skippedOutputName &&
        !isMergeOutput(file.name),
    ),
  );
  return {
    records: files.reduce((sum, file) => sum + file.records, 0),
    bytes: files.reduce((sum, file) => sum + file.bytes, 0),
  };
}

/** The implementation for the storage that this process can access. */
export const outputService: OutputService = {
  listInputs,
  checkStorage,
  publishOutput,
  discardOutput: discardDestination,
};
