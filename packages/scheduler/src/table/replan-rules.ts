/**
 * Gives a running job the plan of its workers, if another build has planned it from other steps. Stages name steps by
 * number, so no finished task fits the new plan, and all stages run again.
 *
 * Journals do not depend on the plan: they are found by the name of their async step, and by the hash of each row. So paid
 * calls stay, and written batches are skipped, provided that the same rows arrive. If the rows may differ, the job fails.
 */
import type { ErrorReport, Plan } from "@fanfold/job";
import { replansMax } from "../limits.js";
import type { JobRecord } from "./job-record.js";
import { planRefusal } from "./plan-rules.js";
import { changeRunning, withoutBroadcasts } from "./resume-rules.js";
import { type StageTable, stageLabel } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import type { Replan } from "./task-result.js";

const outdated = "Another version of Fanfold planned this job";

const takingTurns: ErrorReport = {
  code: "PLAN_DIFFERS",
  message: `The job was planned again ${replansMax} times, and its steps still differ. Give all workers the same build of Fanfold and the same FANFOLD_OFF.`,
};

export function planAgain(job: JobRecord, replan: Replan, atMs: number, events: TableEvent[]): void {
  const { bundle, options, plan: before } = job.spec;
  // Several tasks report the same plan, and the first has replaced it.
  if (replan.replaces !== before.digest) return;
  const anew = before.stages.map(({ id }) => id);
  const offered = { bundle, options, plan: replan.plan, release: job.workerRelease, anew };
  const change = before.hasFallenBack ? withoutBroadcasts(job, offered) : offered;
  const refusal =
    planRefusal(change.plan) ??
    (job.replans >= replansMax ? takingTurns : undefined) ??
    repeatedCallsRefusal(before, job.stages, { ...replan, plan: change.plan });
  if (refusal !== undefined) {
    job.fail(refusal, atMs, events);
    return;
  }
  job.replans += 1;
  job.warnings.add({ code: "WORK_WASTED", text: `${outdated}, so it was planned again and started over.` });
  changeRunning(job, change, atMs, events);
}

/**
 * Returns why a job may not start over with the plan of another planner, if that could repeat its calls or batches.
 *
 * @param progress the state of each stage of `before`
 */
export function repeatedCallsRefusal(
  before: Plan,
  progress: readonly Pick<StageTable, "startedMs">[],
  { plan, writers }: Omit<Replan, "replaces">,
): ErrorReport | undefined {
  for (const stage of before.stages) {
    if (!stage.makesCalls || (progress[stage.id]?.startedMs ?? null) === null) continue;
    if (!plan.stages.some(({ makesCalls, name }) => makesCalls && name === stage.name)) {
      const message = `${outdated}, and its new plan lacks the async step ${stageLabel(stage)}, whose calls could be repeated. Submit the job again.`;
      return { code: "PLAN_DIFFERS", message };
    }
    const writer = writers.find(({ name }) => name === stage.name);
    if (writer === undefined || (writer.isRepeatable && unshuffled(before) === unshuffled(plan))) continue;
    const message = `${outdated}, so it must start over. But ${stageLabel(stage)} has begun to write rows, and the steps before it may now give others, so some could be written twice. Remove the written rows, unless it upserts by a stable key, and submit the job again.`;
    return { code: "PLAN_DIFFERS", message, details: { hasWrittenRows: true } };
  }
  return undefined;
}

/** Names the steps that run without their shuffle. They decide the order of rows, and so the results of ties and limits. */
function unshuffled({ stages }: Plan): string {
  const names = new Set(stages.flatMap(({ within = [] }) => within.map(({ name }) => name)));
  return JSON.stringify([...names].sort());
}
