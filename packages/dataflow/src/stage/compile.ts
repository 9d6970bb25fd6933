/**
 * Compiles a job or a pipeline to a common interface, `Compiled`. This is the only place in the engine that
 * tells them apart.
 */
import { createHash } from "node:crypto";
import {
  type AnyJob,
  type AnyPipeline,
  compilePlan,
  FanfoldError,
  type InputSpec,
  isPipeline,
  isSwitchedOff,
  jsonLines,
  type Plan,
  type Stage,
  type TransactionalSink,
} from "@fanfold/job";
import {
  checkRounds,
  type PipelineSteps,
  type PlanHints,
  planOf,
  shapeOf,
  stepsOfPipeline,
} from "@fanfold/planner";
import { encodeForHash } from "@fanfold/records";
import { type Program, programOfJob } from "../program/program.js";
import { isStateless, programOfStage, type TaskGiven } from "./stage-program.js";

/**
 * The stage as a task receives it. A pipeline's task gets the whole stage, and a plain job's task only its
 * kind.
 */
export type StageOfTask = Pick<Stage, "kind"> & Partial<Stage>;

export interface Compiled {
  readonly name: string;
  /** The readers of the inputs. Only those of a pipeline have names. */
  readonly sources: readonly { readonly name?: string; readonly reader: InputSpec }[];
  /** The sinks, by the name of their output. */
  readonly sinks: Readonly<Record<string, TransactionalSink>>;
  /** The definition of a job, or the steps of a pipeline, for tools that describe them. */
  readonly job?: AnyJob;
  readonly pipeline?: PipelineSteps;
  /** The digest of a pipeline's steps, which its plans carry. */
  readonly digest?: string;
  /** Groups the code into stages. Tasks run the plan in the log instead. @throws `JOB_INVALID` */
  plan(hints?: PlanHints): Plan;
  /** Checks that a plan with this digest was made from the same steps as this code. @throws `PLAN_DIFFERS` */
  check(digest: string | undefined): void;
  /** Returns a pipeline with the rows of one step as its only output, even if that step is in a round of a loop. */
  upTo?(step: number, output: string): Compiled;
  /**
   * Returns the program of a stage. `given` holds the task's inputs, such as side values, and may be omitted
   * if the program will not be run.
   */
  programOf(stage: StageOfTask, given?: TaskGiven): Program;
}

/**
 * @param params the parameters, after the definition's schema has resolved them
 * @param digest the digest of a stored plan whose stages will be run. With it, this is `compileAccepted`.
 * @throws `JOB_INVALID` for an invalid plan; `PLAN_DIFFERS` if the steps have another digest
 */
export function compile(definition: AnyJob | AnyPipeline, params: unknown, digest?: string): Compiled {
  const code = compiled(definition, params, digest !== undefined);
  if (digest === undefined || digest === code.digest) return code;
  const message = `The steps of ${code.name} are not those of its plan. Either that was made by another version of Fanfold or with another FANFOLD_OFF, or plan() is not deterministic.`;
  throw new FanfoldError("PLAN_DIFFERS", message, { details: { retry: "never" } });
}

/** Compiles a job that is already submitted, without the checks that only judge a plan. */
export function compileAccepted(definition: AnyJob | AnyPipeline, params: unknown): Compiled {
  return compiled(definition, params, true);
}

function compiled(definition: AnyJob | AnyPipeline, params: unknown, isAccepted: boolean): Compiled {
  if (isPipeline(definition)) {
    const splitsDistinct = !isSwitchedOff("split-distinct");
    return compileSteps(
      () => stepsOfPipeline(definition, params, { splitsDistinct, isAccepted }),
      isAccepted,
    );
  }
  return {
    name: definition.name,
    sources: [{ reader: definition.input.reader }],
    sinks: definition.sinks ?? {},
    job: definition,
    plan: () => compilePlan(definition),
    check: () => undefined,
    programOf: ({ kind }) => programOfJob(definition, kind),
  };
}

/** Compiles a chain for the calling process. All its tasks share the same functions. @throws `JOB_INVALID` */
export function compileOnce(pipeline: AnyPipeline, params: unknown): Compiled {
  // The second grouping of a distinct count only spreads work over tasks.
  const steps = stepsOfPipeline(pipeline, params, { runsOnce: true, splitsDistinct: false });
  return compileSteps(() => steps);
}

/**
 * Compiles the steps that `stepsOf` returns. After a task whose functions may have changed variables in their
 * closures, `stepsOf` is called again, so that the next task gets fresh functions.
 */
function compileSteps(stepsOf: () => PipelineSteps, allowsRounds = false): Compiled {
  const pipeline = stepsOf();
  const digest = digestOf(pipeline);
  let unused: PipelineSteps | undefined = pipeline;
  return {
    name: pipeline.name,
    sources: pipeline.sources,
    sinks: Object.fromEntries(
      pipeline.outputs.flatMap(({ name, sink }) => (sink === undefined ? [] : [[name, sink]])),
    ),
    pipeline,
    digest,
    plan(hints) {
      const sourceBytes = hints?.sourceBytes;
      if (!allowsRounds) checkRounds(pipeline);
      return { stages: planOf(pipeline, hints).stages, ...(sourceBytes && { sourceBytes }), digest };
    },
    upTo: (of, name) =>
      compileSteps(() => ({ ...stepsOf(), outputs: [{ name, of, writer: jsonLines().writer }] }), true),
    check(expected) {
      if (expected === digest) return;
      const message = `plan() of ${pipeline.name} is not deterministic: it returned different steps than when the job was submitted. It must depend only on its parameters, and not on the time, the machine, files or random numbers.`;
      throw new FanfoldError("PLAN_DIFFERS", message, { details: { retry: "never" } });
    },
    programOf(stage, given) {
      const steps = unused ?? stepsOf();
      unused = given === undefined || isStateless(steps, stage.steps!) ? steps : undefined;
      return programOfStage(steps, stage as Stage, given);
    },
  };
}

/** Returns the SHA-256 of the steps without their functions, in hex. */
function digestOf(pipeline: PipelineSteps): string {
  const hash = createHash("sha256").update(shapeOf(pipeline));
  for (const step of pipeline.steps) if (step.type === "constant") hash.update(bytesOf(step.value));
  return hash.digest("hex");
}

/**
 * Returns the bytes to hash for a value. Functions, and values that hold them, cannot be compared and give no
 * bytes.
 */
function bytesOf(value: unknown): Uint8Array {
  try {
    return encodeForHash(value);
  } catch {
    return new Uint8Array(0);
  }
}
