/**
 * Publishes the output of a job whose tasks are done: its folder, and the folders and sinks of named outputs.
 * All of them prepare first, so nothing appears if one fails. Here the client decides the commit, in place of
 * a cluster's coordinators.
 */

import { join } from "node:path";
import {
  type ErrorReport,
  FanfoldError,
  forCommit,
  isPipelinePlan,
  markStepOf,
  outputOptionsOf,
  type Warn,
} from "@fanfold/job";
import {
  commitError,
  foldersOf,
  isCommitRetried,
  type JobSpec,
  mainParticipant,
  outputNamesOf,
  type Participant,
  type PublicationStep,
  type PublicationWinner,
  type PublishedFile,
  participantsOf,
  type Skips,
  skippedBefore,
  withEarlierTries,
} from "@fanfold/scheduler";
import { localValues } from "@fanfold/tables";
import { pause, systemSurroundings } from "@fanfold/transport";
import { runSinkStep, type SinkCode } from "../executor/sink-step.js";
import { runOfSinks } from "../run-options.js";
import { publishOutput } from "./output-service.js";

export interface Publication {
  readonly spec: JobSpec;
  readonly jobId: string;
  /** The job's id for its sinks, if that differs. */
  readonly transactionId?: string;
  readonly code: SinkCode;
  readonly skips: Skips;
  readonly params: unknown;
  /** A temporary folder of this machine. */
  readonly dir: string;
  readonly warn: Warn;
  /** See `PublishRequest`. */
  readonly onAlreadyLoaded?: (output: string) => void;
  /** Aborts the publication until all outputs are prepared. A warning may do that. */
  readonly signal?: AbortSignal;
  readonly createdMs: number;
  /** The winning attempts, with all their files. */
  readonly winners: readonly PublicationWinner[];
  /** The counters of the sinks' commits are added to it. */
  readonly counters: Record<string, number>;
}

const commitPauseMs = 1_000;

/**
 * Publishes all outputs, and returns their files. Files in additional folders have their full path. @throws
 * the error that prevented the publication
 */
export async function publishAll(publication: Publication): Promise<readonly PublishedFile[]> {
  const [main, ...others] = participantsOf(publication.spec) as [Participant, ...Participant[]];
  try {
    for (const participant of [main, ...others]) await perform("prepare", participant, publication);
    publication.signal?.throwIfAborted();
  } catch (error) {
    for (const participant of others) await perform("abort", participant, publication).catch(() => undefined);
    throw error;
  }
  const further: PublishedFile[] = [];
  // Commit the job's folder last, so that if it is visible, everything else is too.
  for (const participant of others) {
    const files = await commit(participant, publication);
    if (participant.kind !== "folder") continue;
    for (const file of files) further.push({ ...file, name: `${participant.out}/${file.name}` });
  }
  const files = [...(await commit(main, publication)), ...further];
  const changed = publication.spec.options.basis?.changed;
  if (changed !== undefined) throw new FanfoldError("INPUT_CHANGED", changed);
  return files;
}

async function commit(participant: Participant, publication: Publication): Promise<readonly PublishedFile[]> {
  let report: ErrorReport | undefined;
  for (let tries = 1; ; tries += 1) {
    try {
      return await perform("commit", participant, publication);
    } catch (thrown) {
      const error = FanfoldError.from(thrown);
      report = withEarlierTries(error.toReport(), report);
      if (!isCommitRetried(report, tries)) {
        const { code, message, details = {} } = givenUp(participant, publication.spec, report);
        throw new FanfoldError(code, message, { details, cause: error.cause });
      }
      await pause(systemSurroundings.clock, commitPauseMs);
    }
  }
}

function givenUp({ kind, name }: Participant, spec: JobSpec, error: ErrorReport): ErrorReport {
  const all = participantsOf(spec);
  const participant = all.findIndex((each) => each.kind === kind && each.name === name);
  // The others commit in their order, before the job's own folder.
  const committed = [...all.keys()].slice(1, participant === mainParticipant ? undefined : participant);
  const unkept = { ...spec, options: { ...spec.options, keepMs: 0 } };
  return commitError(unkept, { participant, committed }, error);
}

async function perform(
  step: PublicationStep,
  participant: Participant,
  publication: Publication,
): Promise<readonly PublishedFile[]> {
  const { spec, jobId, createdMs, counters, warn } = publication;
  const options = forCommit(spec.options, () => publication.winners.flatMap(({ outputs }) => outputs));
  const winners = step === "abort" ? [] : winnersFor(participant, publication);
  if (participant.kind === "sink") {
    const { code, params, skips } = publication;
    const paths = step === "prepare" ? await valuePaths(winners, publication) : [];
    const [output, load] = [participant.name, markStepOf(options, participant.name)];
    const transaction = {
      jobId: publication.transactionId ?? jobId,
      ...runOfSinks(spec.name, spec.options),
      output,
      params,
      ownerPid: process.pid,
      ...(load && { load, onAlreadyLoaded: () => publication.onAlreadyLoaded?.(output) }),
    };
    const answer = await runSinkStep(code, transaction, {
      sinkStep: step,
      paths,
      warn,
      ...skippedBefore(output, skips, spec),
    });
    for (const [name, rows] of Object.entries(answer.counters ?? {}))
      counters[name] = (counters[name] ?? 0) + rows;
    return [];
  }
  const isMain = participant.out === spec.out;
  const further = foldersOf(spec).filter((folder) => folder !== spec.out);
  // The only output of a chain is written like the main output of a job.
  const inFolders = isPipelinePlan(spec.plan) && !outputNamesOf(spec).includes("part");
  const order = {
    type: "publishOutput" as const,
    jobId,
    jobName: spec.name,
    step,
    participant: participantsOf(spec).findIndex(({ name }) => name === participant.name),
    ...participant,
    main: spec.out,
    others: isMain ? further : further.slice(0, further.indexOf(participant.out!)),
    ...outputOptionsOf(options),
    collectRecords: false,
    bundle: spec.bundle,
    params: spec.params,
    createdMs,
    inFolders,
    ...(spec.sinks?.length && { hasSinks: true as const }),
    hasSteps: isPipelinePlan(spec.plan),
    outputNames: isMain && inFolders ? outputNamesOf(spec) : [],
    winners,
    counters,
  };
  const answer = await publishOutput(order, "", { warn, onAlreadyLoaded: publication.onAlreadyLoaded });
  if (answer.type !== "outputPublished") return [];
  if (answer.error !== undefined) throw FanfoldError.fromReport(answer.error);
  Object.assign(counters, answer.counters);
  return answer.manifest?.files ?? [];
}

async function valuePaths(
  winners: readonly PublicationWinner[],
  { spec, jobId, dir }: Publication,
): Promise<readonly string[]> {
  const files = winners.flatMap(({ outputs }) => outputs);
  return localValues({
    out: spec.out,
    jobId,
    files,
    dir: join(dir, "values"),
    signal: new AbortController().signal,
  });
}

/**
 * Returns the successful attempts, each with only the files of one destination (`participant`): those of its
 * named output or, for the job's folder, all remaining files.
 */
function winnersFor(participant: Participant, { spec, winners }: Publication): readonly PublicationWinner[] {
  const [main, ...others] = participantsOf(spec);
  const isHere = (name: string): boolean =>
    participant.name === main?.name ? others.every((each) => each.name !== name) : participant.name === name;
  return winners
    .map((winner) => ({ ...winner, outputs: winner.outputs.filter(({ name }) => isHere(name)) }))
    .filter(({ outputs }) => outputs.length > 0);
}
