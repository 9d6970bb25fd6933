/**
 * Hashes a job's code for `explain` and `resume`. This runs in a separate process that is set up like an
 * executor, because the hashes depend on the process's globals and environment variables, and observing the
 * code changes them.
 */

import { type ErrorReport, FanfoldError, isPipelinePlan } from "@fanfold/job";
import { decodeValue, encodeValue } from "@fanfold/records";
import type { PlannedRun } from "@fanfold/reuse";
import { useTempFolder } from "@fanfold/reuse";
import type { JobSpec, TaskReuse } from "@fanfold/scheduler";
import { acceptAccess, builtInSchemes, lentAccess } from "@fanfold/stores";
import { systemSurroundings } from "@fanfold/transport";
import { inUserProcess } from "./user-process.js";

/** The message that the inspecting process reads from its standard input, as one line of JSON. */
export interface InspectionOrder {
  /** An encoded `Question`, in base64. */
  readonly inspects: string;
}

interface Question {
  readonly bundlePath: string;
  readonly spec: JobSpec;
  readonly run?: Omit<PlannedRun, "spec">;
  readonly storeAccess?: string | undefined;
}

export interface StageHash {
  /**
   * The hash of the stage's code: equal hashes mean equal code. It is `null` if no such hash can be computed.
   */
  readonly hash: string | null;
  /** Whether a different hash shows that the stage's own code is different. */
  readonly isExact: boolean;
}

interface Answer {
  readonly hashes?: readonly StageHash[];
  readonly stages?: readonly TaskReuse[];
  readonly error?: ErrorReport;
}

/** Returns the hash of each stage's code. @throws the same errors as `loadDefinition` */
export async function stageHashesOf(bundlePath: string, spec: JobSpec): Promise<readonly StageHash[]> {
  return (await ask({ bundlePath, spec })).hashes!;
}

/** Returns what an incremental run on this machine would do in each stage. @throws the same errors as `loadDefinition` */
export async function forecastOf(
  bundlePath: string,
  { spec, ...run }: PlannedRun,
): Promise<readonly TaskReuse[]> {
  const storeAccess = await lentAccess(builtInSchemes([spec.options.cacheDir!]));
  return (await ask({ bundlePath, spec, run, storeAccess })).stages!;
}

async function ask(question: Question): Promise<Answer> {
  const order: InspectionOrder = { inspects: Buffer.from(encodeValue(question)).toString("base64") };
  const what = `the inspection of ${question.spec.name}`;
  const stopped = new AbortController().signal;
  const answer: Answer = await inUserProcess<Answer>(order, {
    clock: systemSurroundings.clock,
    what,
    stopped,
    stallTimeoutMs: question.spec.options.stallTimeoutMs,
  });
  if (answer.error !== undefined) throw FanfoldError.fromReport(answer.error);
  return answer;
}

/** Computes the hashes or the forecast that `order` asks for. It runs in the child process. */
export async function performInspection({ inspects }: InspectionOrder): Promise<Answer> {
  const { bundlePath, spec, run, storeAccess } = decodeValue(Buffer.from(inspects, "base64")) as Question;
  if (storeAccess !== undefined) acceptAccess(storeAccess);
  // Give the job the variables that an executor has, which a copy of `process.env` would show.
  if (run !== undefined) useTempFolder(run.dir);
  const { forecast, IncrementalJob, observedJobOf } = await import("./incremental-code.js");
  const observed = await observedJobOf(bundlePath, spec.name, spec.params as Uint8Array);
  observed.code.compiled.check(spec.plan.digest);
  if (run === undefined) {
    const stages = spec.plan.stages.map((stage) =>
      observed.stage(isPipelinePlan(spec.plan) ? stage : { kind: stage.kind }),
    );
    // A value that was read from the clock while loading differs even if the code is the same.
    const isRepeatable = observed.seen.unrepeatable === undefined;
    return {
      hashes: stages.map(({ hash, versions, whyUncached, isNarrow }) => ({
        hash: whyUncached ? null : JSON.stringify([hash, versions]),
        isExact: !whyUncached && isNarrow && isRepeatable,
      })),
    };
  }
  const job = new IncrementalJob(observed, {
    jobId: "",
    bundle: spec.bundle,
    cacheDir: spec.options.cacheDir!,
  });
  return { stages: await forecast(job, { ...run, spec }) };
}
