/**
 * A pipeline as data: the steps that `plan` has made, in order. A step refers to earlier ones by number, so the same plan gives the same
 * numbers on every machine, and the log can name steps by them.
 */
import type { InputSpec, TransactionalSink, WriterSpec } from "@fanfold/job";
import type { Schema } from "./schema.js";
import type { UserFunction } from "./step-kind.js";
import type { KindOfStep } from "./steps/known-steps.js";

/** The round of a loop in which a step was made. */
export interface Round {
  /** The loop's whole name, such as `outer/inner#2`. */
  readonly loop: string;
  readonly number: number;
}

export type Step = KindOfStep & {
  readonly round?: Round | undefined;
  /**
   * The number of the `kept` step that decides whether the loop ends early. The step that has this field is
   * skipped if the `kept` step has ended the loop, or was skipped itself.
   */
  readonly unless?: number | undefined;
  readonly schema?: Schema | undefined;
  /**
   * Whether the step's rows come from an outer join. If so, it is not an error if all of them lack a field.
   */
  readonly isSparse?: boolean;
  /**
   * Whether the step's rows come from an outer join whose sides have unknown fields. A row without a match
   * then has fewer fields than the others.
   */
  readonly hasVaryingFields?: boolean;
  /** Whether a function may have added fields to the step's rows that `schema` does not list. */
  readonly mayHaveMoreFields?: boolean;
  /**
   * Whether the step's rows are known to be plain data, without class instances or objects from a function's
   * closure.
   */
  readonly isPlain?: boolean;
  /** Whether the step's functions are known to neither modify nor keep their arguments. */
  readonly isHarmless?: boolean;
  /** Whether the step's functions neither modify nor keep their arguments, and are known to have no state. */
  readonly isPure?: boolean;
  /** The arguments of the `versioned()` calls on the step's rows. */
  readonly versions?: readonly string[];
};

export interface StepOutput {
  readonly name: string;
  /** The step whose rows or value are written. */
  readonly of: number;
  readonly writer: WriterSpec;
  /** If set, the rows go to this sink instead of to files. */
  readonly sink?: TransactionalSink;
}

export interface PipelineSteps {
  readonly name: string;
  readonly sources: readonly { readonly name: string; readonly reader: InputSpec }[];
  readonly steps: readonly Step[];
  readonly outputs: readonly StepOutput[];
  /** The steps whose results one round of a loop passes to the next. */
  readonly rounds: readonly number[];
  /** Warnings about the plan, which are shown when it is submitted. */
  readonly warnings: readonly string[];
  /**
   * The `plan` function and its parameters; undefined if `plan` has modified the parameters. Optimizer rules
   * look up constants there.
   */
  readonly origin?: { readonly plan: UserFunction; readonly params: unknown } | undefined;
}

export function nameOf(step: Step): string | undefined {
  return "name" in step ? step.name : undefined;
}

/** Returns the name of a step within a round, such as `ranks/shares#3`. */
export function nameIn(round: Round | undefined, name: string): string {
  return round === undefined ? name : `${round.loop}/${name}#${round.number}`;
}
