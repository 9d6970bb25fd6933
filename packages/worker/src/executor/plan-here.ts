/** Plans a pipeline with this build: for a client that submits it, and for a task that finds the plan of another build. */
import { readFileSync } from "node:fs";
import { type Compiled, type PlanHints, planWithFallback, usedBy } from "@fanfold/dataflow";
import { FanfoldError, isSwitchedOff, type Plan } from "@fanfold/job";
import { engineBuild } from "@fanfold/reuse";
import type { BatchWriter, Replan, TaskAssignment } from "@fanfold/scheduler";

/** Ends an attempt, and asks the leader to give its job another plan. */
export class PlanOutdated extends FanfoldError {
  readonly replan: Replan;

  constructor(name: string, replan: Replan) {
    const message = `${name} was planned by another version of Fanfold, so it is planned again before its next task.`;
    super("PLAN_DIFFERS", message, { details: { retry: "never" } });
    this.replan = replan;
  }
}

/** @param earlier the plan of a job that is resumed. @throws `JOB_INVALID` */
export function planHere(code: Compiled, hints: PlanHints, earlier?: Plan): Plan {
  return { ...planWithFallback(code, hints, earlier), planner: ownPlanner() };
}

/** The hash of the build needs no upkeep, unlike a version number. Only one switch changes the steps. */
function ownPlanner(): string {
  try {
    return `${engineBuild()}${isSwitchedOff("split-distinct") ? " without split-distinct" : ""}`;
  } catch {
    // An application that is packed for Spark has no executor, whose file names the build. Nor does it plan a job twice.
    return "packed";
  }
}

/** Checks that a task's stage refers to the steps of this code. @throws `PlanOutdated`, `PLAN_DIFFERS` */
export function checkAssignedPlan(
  code: Compiled,
  { pipeline, options }: TaskAssignment,
  bundlePath: string,
): void {
  if (pipeline === undefined || pipeline.digest === code.digest) return;
  const { planner, ...facts } = pipeline.planning ?? {};
  if (planner === ownPlanner()) code.check(pipeline.digest);
  const plan = planHere(code, {
    ...facts,
    bundle: readFileSync(bundlePath, "utf8"),
    isIncremental: options.incremental === true,
    skipsRecords: (options.skipBadRecords ?? 0) > 0,
  });
  throw new PlanOutdated(code.name, {
    replaces: pipeline.digest,
    plan,
    writers: batchWritersOf(code.pipeline!),
  });
}

/** Returns the steps of `writeBatches`, and whether each gets the same rows if all steps before it run again. */
export function batchWritersOf({ steps, sources }: NonNullable<Compiled["pipeline"]>): BatchWriter[] {
  const repeatable: boolean[] = [];
  for (const step of steps) {
    // A database may have changed since. An async step takes its results from its journal, whatever its function does.
    const isLive = step.type === "input" && sources[step.source]!.reader.kind === "source";
    const isSteady = step.type === "mapAsync" || step.effects.draws === "cannot";
    repeatable.push(isSteady && !isLive && usedBy(step).every((id) => repeatable[id]));
  }
  return steps.flatMap((step, id) =>
    step.type === "mapAsync" && step.policy.isWrite ? { name: step.name, isRepeatable: repeatable[id]! } : [],
  );
}
