/**
 * A pipeline as data: the steps that `plan` has made, in order. A step refers to earlier ones by number, so the same plan gives the same
 * numbers on every machine, and the log can name steps by them.
 */

import type { CallSite, InputSpec, TransactionalSink, Warning, WriterSpec } from "@fanfold/job";
import type { Effects } from "./effects/effects.js";
import type { JobCode } from "./effects/job-code.js";
import type { RecordedStep, Round, Sources } from "./step-kind.js";
import type { KindOfStep } from "./steps/known-steps.js";
import type { UserFunction } from "./user-function.js";

/** Optimizations do not use `effects`, but `mayModify`, `isHarmless` and `isPure`, which follow `FANFOLD_OFF`. */
export type Step = KindOfStep & RecordedStep & { readonly effects: Effects };

export interface StepOutput {
  readonly name: string;
  /** The step whose rows or value are written. */
  readonly of: number;
  readonly writer: WriterSpec;
  /** If set, the rows go to this sink instead of to files. */
  readonly sink?: TransactionalSink;
  /** Set for `writeBatches`. Its files get rows only in a trial, which does not call the function. */
  readonly isWrittenByCalls?: true;
}

/** A field that was declared as a bigint time or a text decimal, and may have passed a function that the plan cannot follow. */
export interface LostField {
  readonly output: string;
  readonly field: string;
  /** A task gives the warning if it writes a value of this type in the field. */
  readonly valueType: "bigint" | "string";
  readonly warning: string;
}

export interface PlanWarning extends Warning {
  /** Set for a guess about one field of an input. It does not matter if the plan never reads that field. */
  readonly source?: number;
  readonly field?: string | undefined;
}

export interface PipelineSteps {
  readonly name: string;
  readonly sources: Sources;
  readonly steps: readonly Step[];
  /** Where each step was added. They are no fields of the steps, which are hashed: moving a line must change no digest or cache key. */
  readonly sites?: readonly (CallSite | undefined)[];
  readonly outputs: readonly StepOutput[];
  /** The last step of each check. Like an output, it runs although no step reads it. */
  readonly verdicts: readonly number[];
  /** The steps whose results one round of a loop passes to the next. */
  readonly rounds: readonly number[];
  readonly code: JobCode;
  /** The values of the option `prefix` of all joins. */
  readonly prefixes?: readonly string[];
  /**
   * Set for a chain in the calling process, whose functions may have state. Each stage has one task, so sorts need no
   * sample, and no function is called twice for a row.
   */
  readonly runsOnce?: boolean;
  readonly lostFields?: readonly LostField[];
  /** Warnings about the plan, which are shown when it is submitted. */
  readonly warnings: readonly PlanWarning[];
  /**
   * The `plan` function and its parameters; undefined if `plan` has modified the parameters. Optimizer rules
   * look up constants there.
   */
  readonly origin?: Origin | undefined;
}

interface Origin {
  readonly plan: UserFunction;
  readonly params: unknown;
  /** Whether `plan` is the function that a job of chains exports, whose only argument is the parameters. */
  readonly isExported: boolean;
}

/** The default export of each job of chains, by the `plan` function that wraps it. */
export const chainExports: WeakMap<object, unknown> = new WeakMap();

/** For a schedule's job of chains: returns the sources that its code makes for a run, by the number of their input. */
export const chainSources: WeakMap<object, (params: unknown) => readonly (InputSpec | undefined)[]> =
  new WeakMap();

export function originOf(plan: UserFunction, params: unknown): Origin {
  const exported = chainExports.get(plan);
  const isExported = typeof exported === "function";
  return { plan: isExported ? (exported as UserFunction) : plan, params, isExported };
}

export function nameOf(step: Step): string | undefined {
  return "name" in step ? step.name : undefined;
}

/** Returns the name of a step within a round, such as `ranks/shares#3`. */
export function nameIn(round: Round | undefined, name: string): string {
  return round === undefined ? name : `${round.loop}/${name}#${round.number}`;
}

export function isPersisted(step: Step | undefined): boolean {
  return step?.type === "hint" && step.hint === "persist";
}
