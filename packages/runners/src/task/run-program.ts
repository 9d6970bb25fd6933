/**
 * Runs one task of a job on another engine: it reads blocks, writes blocks, and stores a report for the
 * client.
 */

import { mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readSegmentIndex, type TaskOutcome } from "@fanfold/dataflow";
import {
  FanfoldError,
  isPipelinePlan,
  isUpdate,
  type OutputOptions,
  readsOf,
  type Stage,
  segmentPartitions,
} from "@fanfold/job";
import { boundariesOf } from "@fanfold/placement";
import { descriptor } from "@fanfold/records";
import { noteSkipped, type Skips, skippedUpTo } from "@fanfold/scheduler";
import { deliverOutputs } from "@fanfold/tables";
import { RowInquiry, reportOf, SecretMask, withFileAdvice } from "@fanfold/worker";
import { type Block, blockBytesMax, loopEndRoute, type WrittenBlock } from "../blocks.js";
import { type EngineJob, JobFolder } from "../job-folder.js";
import { type AttemptReport, ReportBox } from "../report-box.js";
import { timeZoneWarning } from "../time-zone.js";
import { computeInChild } from "./child-task.js";
import { type Computed, type ComputeLinks, computeTask, type TaskOrder } from "./compute-task.js";
import { spoolBlocks } from "./spooled-blocks.js";

export interface TaskLinks extends Omit<ComputeLinks, "onWarning"> {
  readonly blocks: AsyncIterable<Block>;
  send(block: WrittenBlock): Promise<void>;
}

type TaskResult = Omit<Computed, "sinks">;

interface TaskSetting extends TaskLinks, ComputeLinks {
  readonly folder: JobFolder;
  readonly box: ReportBox;
  readonly workDir: string;
}

/**
 * After this many attempts without a report, a task is traced to name the row that ends its process. Tracing is slow, and
 * one such attempt may only have lost its machine, or still be running.
 */
const silentAttemptsMax = 2;

/** Runs the task, and reports how it went. Returns its counters. @throws what the task has failed with, which is reported too */
export async function runProgram(given: TaskOrder, links: TaskLinks): Promise<TaskOutcome["counters"]> {
  const folder = new JobFolder(given.folder);
  const { job } = folder;
  useStoresOf(job);
  const box = await ReportBox.open(job);
  // The engine counts from 0 again for a fallback, and the files of the first plan are still there.
  const order = { ...given, id: 2 * given.id + Number(job.plan.hasFallenBack === true) };
  const { stage, task, attempt, id } = order;
  const workDir = mkdtempSync(join(process.env["FANFOLD_TASK_DIR"] ?? tmpdir(), "fanfold-task-"));
  const mask = new SecretMask(job.secrets.flatMap((name) => process.env[name] ?? []));
  const warnings: string[] = [];
  const onWarning = (text: string): void => void warnings.push(mask.text(text));
  try {
    const { segment, ...outcome } = await run(job, order, { ...links, onWarning, folder, box, workDir });
    const zone = job.timeZone && timeZoneWarning(job.timeZone);
    const ofJob = [
      ...(outcome.warnings ?? []),
      ...(zone ? [{ code: "LOCAL_TIME", topic: "time zone", text: zone }] : []),
    ];
    const texts = mask.data({ warnings: ofJob, ...(outcome.skipped && { skipped: outcome.skipped }) });
    await box.add(id, {
      stage,
      task,
      attempt,
      warnings,
      outcome: { ...outcome, ...texts, digest: segment?.digest ?? "" },
    });
    return outcome.counters;
  } catch (thrown) {
    await box.add(id, { stage, task, attempt, warnings, error: mask.data(withFileAdvice(reportOf(thrown))) });
    throw thrown;
  } finally {
    rmSync(workDir, { recursive: true, force: true });
  }
}

/**
 * Applies the client's store settings. The task's own environment takes precedence, because its machine may
 * reach the service at another address.
 */
export function useStoresOf({ variables }: EngineJob): void {
  for (const [name, value] of Object.entries(variables)) process.env[name] ||= value;
}

async function run(job: EngineJob, order: TaskOrder, links: TaskSetting): Promise<TaskResult> {
  const stage = job.plan.stages[order.stage]!;
  const { workDir } = links;
  const segments = await spoolBlocks(links.blocks, readsOf(stage).length, workDir);
  const task = {
    order,
    segments,
    boundaries: await boundariesFor(stage, job, links),
    ...(await skippedBefore(stage, job, links)),
    taskDir: workDir,
    workDir,
  };
  const inquiry = RowInquiry.of({ pipeline: { stage }, options: job.options });
  const hasCrashed = order.attempt > silentAttemptsMax && !(await links.box.hasReportOf(order));
  const { sinks, ...outcome } = await (inquiry === undefined && !hasCrashed
    ? computeTask(job, task, links)
    : computeInChild(job, task, inquiry, links));
  if (outcome.segment !== undefined)
    await sendSegment(outcome.segment.path, segmentPartitions(stage, job.partitions), order.task, links);
  if (outcome.endsLoop === true)
    await links.send({ route: loopEndRoute, task: order.task, offset: 0, total: 0, bytes: Buffer.alloc(0) });
  return { ...outcome, outputs: await uploaded({ ...outcome, sinks }, job, order, links) };
}

/** Uploads the files for an output in an object store, under the names that Fanfold's own workers give them. */
async function uploaded(
  { outputs, metrics, sinks }: Computed,
  { jobId, out, folders, plan, partitions, options }: EngineJob,
  { stage, task, id }: TaskOrder,
  { onProgress }: TaskLinks,
): Promise<TaskOutcome["outputs"]> {
  const { kind } = plan.stages[stage]!;
  if (kind === "sample") return outputs;
  const inFolders = isPipelinePlan(plan);
  const finished = {
    attempt: `${stage}-${task}-${id}`,
    jobId,
    out,
    task: { stage: kind, index: task, ...(inFolders ? { stageId: stage } : {}) },
    inFolders,
    isUpdate: isUpdate(options),
    sinks,
    isShared: kind === "map" && partitions > 0,
    onProgress: () => onProgress({ recordsIn: metrics.recordsIn ?? 0 }),
  };
  return deliverOutputs(finished, outputs, folders);
}

/** Computes the range boundaries from the reports of the sample tasks, which have all ended. */
async function boundariesFor(
  stage: Stage,
  { plan, partitions, out }: EngineJob,
  setting: TaskSetting,
): Promise<readonly Uint8Array[] | undefined> {
  const sample = plan.stages.find(({ output }) => output.type === "boundaries" && output.to === stage.id);
  if (sample === undefined) return undefined;
  const samples = await outcomesOf(sample, out, setting);
  return boundariesOf(
    samples.flatMap(({ keySample }) => keySample ?? []),
    partitions,
  );
}

/** Returns what the earlier stages have skipped, if this may be a stage of a sync, which then deletes nothing. */
async function skippedBefore(
  stage: Stage,
  job: EngineJob,
  setting: TaskSetting,
): Promise<Pick<OutputOptions, "skipped">> {
  const { plan, out, options } = job;
  const syncs = options.tables?.some(({ writer }) => writer.table?.upsert?.mode === "sync");
  if (!syncs || !(options.skipBadRecords || options.skipBadFiles)) return {};
  const [earlier, skips]: [Set<number>, Skips] = [new Set(stage.after), new Map()];
  for (const id of earlier) {
    for (const each of plan.stages[id]!.after) earlier.add(each);
    if (plan.stages[id]!.kind === "sample") continue;
    for (const [task, { skipped }] of (await outcomesOf(plan.stages[id]!, out, setting)).entries())
      noteSkipped(skips, { stage: id, task }, skipped);
  }
  return skippedUpTo(skips, job, stage.after);
}

/** Returns the outcome of each task of a stage that has ended; none for a round of a loop that was skipped. */
async function outcomesOf(
  { id, kind, unless }: Stage,
  out: string,
  { folder, box }: TaskSetting,
): Promise<readonly NonNullable<AttemptReport["outcome"]>[]> {
  const outcomes = new Map(
    (await box.unread(id)).flatMap(({ task, outcome }) => (outcome ? [[task, outcome] as const] : [])),
  );
  const { tasks } = folder.order.stages.find((each) => each.id === id)!;
  // Require all: a shared folder may show reports late, and tasks that saw different ones would not agree.
  if (outcomes.size < tasks && (outcomes.size > 0 || unless === undefined || kind === "sample"))
    throw new FanfoldError(
      "JOB_FAILED",
      `only ${outcomes.size} of ${tasks} reports of a stage can be seen at ${out}`,
    );
  return [...outcomes].sort(([a], [b]) => a - b).map(([, outcome]) => outcome);
}

async function sendSegment(
  path: string,
  routes: number,
  task: number,
  { send }: Pick<TaskLinks, "send">,
): Promise<void> {
  const index = readSegmentIndex(path);
  using file = descriptor(openSync(path, "r"));
  for (let route = 0; route < routes; route += 1) {
    const { offset: start, bytes: total } = index.partition(route);
    for (let offset = 0; offset < total; offset += blockBytesMax) {
      const bytes = Buffer.allocUnsafe(Math.min(blockBytesMax, total - offset));
      for (let at = 0; at < bytes.length;)
        at += readSync(file.fd, bytes, at, bytes.length - at, start + offset + at);
      await send({ route, task, offset, total, bytes });
    }
  }
}
