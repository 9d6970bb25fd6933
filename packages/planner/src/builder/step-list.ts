/** The steps that `plan` has made so far, and their names. */

import {
  atSite,
  CallSite,
  FanfoldError,
  hasLateFields,
  isSwitchedOff,
  type Warning,
  WarningList,
} from "@fanfold/job";
import { typesOfAll } from "../column-types.js";
import { cannot, joinedEffects } from "../effects/effects.js";
import { nameIn, type PipelineSteps, type Step } from "../pipeline-steps.js";
import { shown } from "../schema.js";
import { mayAddFields } from "../source/function-fields.js";
import type { Round } from "../step-kind.js";
import { siteOfStepIn } from "../step-lines.js";
import { functionsOf, type KindOfStep, kindOf, shapingFunctionsOf, sidesOf } from "../steps/known-steps.js";
import { listedFieldsOf } from "./listed-fields.js";
import { withReadingAggregators } from "./reading-aggregators.js";

/** The maximum number of steps. It is large because a loop adds a few steps per round. */
export const stepsMax = 20_000;
const nameCharsMax = 100;
/** More than the builder has between a call in `plan` and the list. */
const builderFramesMax = 12;

export interface BuildOptions {
  /** Whether a `countDistinct` of all rows becomes two groupings. Default: true. */
  readonly splitsDistinct?: boolean;
  /** Whether the job is already submitted. It is not judged again, because an earlier release may have accepted it. */
  readonly isAccepted?: boolean;
  /** See `PipelineSteps.runsOnce`. */
  readonly runsOnce?: boolean;
}

export class StepList {
  readonly steps: Step[] = [];
  readonly sites: (CallSite | undefined)[] = [];
  readonly rounds: number[] = [];
  readonly verdicts: number[] = [];
  readonly prefixes: string[] = [];
  /** Each warning gets the line of the call that is being planned. */
  readonly warnings: { add(warning: Warning): void; readonly stored: readonly Warning[] } = linedWarnings(
    (text) => this.#withLine(text),
  );
  /** The loop round that is being planned, and the condition for skipping its steps (see `Step.unless`). */
  scope: { readonly round?: Round | undefined; readonly unless?: number | undefined } = {};
  readonly options: BuildOptions;
  /** The results of `write()`. */
  readonly written: Set<object> = new Set();
  readonly #pipeline: Pick<PipelineSteps, "name" | "sources" | "code">;
  readonly #names = new Set<string>();
  #isOver = false;
  #site: CallSite | "stack" | undefined;

  constructor(pipeline: Pick<PipelineSteps, "name" | "sources" | "code">, options: BuildOptions) {
    this.#pipeline = pipeline;
    this.options = options;
  }

  /** Returns the number of the new step. */
  add(step: KindOfStep, isSparse = false): number {
    if (this.#isOver)
      throw this.invalid(
        "a step was added while rows were being processed; steps can be added only in plan(), not in a step's function",
      );
    if (this.steps.length >= stepsMax) throw this.invalid(`it has more than ${stepsMax} steps`);
    const kind = kindOf(step);
    const inputs = kind.inputs(step).map((id) => this.steps[id]!);
    const schema = kind.schema?.(
      step,
      inputs.map((input) => input.schema),
      this.#pipeline.sources,
    );
    const isOpen =
      step.type === "input"
        ? hasLateFields(this.#pipeline.sources[step.source]!.reader)
        : kind.rows?.fields !== "listed" && inputs.some((input) => input.mayHaveLateFields);
    const id =
      this.steps.push({
        ...withReadingAggregators(step, inputs, this.#pipeline.code),
        ...this.scope,
        schema,
        ...(schema && isOpen && { mayHaveLateFields: true }),
        listed: schema === undefined ? listedFieldsOf(step, inputs, this.#pipeline.sources) : undefined,
        isSparse: isSparse || inputs.some((input) => input.isSparse),
        hasVaryingFields:
          schema === undefined &&
          (isSparse || (kind.schema !== undefined && inputs.some((input) => input.hasVaryingFields))),
        ...(this.#isPipelined(step, inputs) && { isPipelined: true as const }),
        ...this.#effectsOf(step, inputs),
      }) - 1;
    this.sites[id] = this.site;
    return id;
  }

  get sources(): PipelineSteps["sources"] {
    return this.#pipeline.sources;
  }

  /** The user's call that is being planned. */
  get site(): CallSite | undefined {
    return this.#site === "stack" ? new CallSite(builderFramesMax) : this.#site;
  }

  /**
   * Runs `build`, whose steps, refusals and warnings belong to a call.
   * @param site a call that was recorded earlier, or `stack` if `build` is the user's code and makes the calls itself
   */
  at<T>(site: CallSite | "stack" | undefined, build: () => T): T {
    const outer = this.#site;
    this.#site = site;
    try {
      return build();
    } finally {
      this.#site = outer;
    }
  }

  /** @param whole the text that gets the line, if it has more than `message` */
  #withLine(message: string, whole = message): string {
    return atSite(this.site ?? siteOfStepIn(this, message), whole);
  }

  #isPipelined(step: KindOfStep, inputs: readonly Step[]): boolean {
    const isMark = step.type === "hint" && step.hint === "pipelined";
    return this.options.runsOnce === true && (isMark || inputs.some(({ isPipelined }) => isPipelined));
  }

  #effectsOf(
    step: KindOfStep,
    inputs: readonly Step[],
  ): Pick<Step, "mayHaveMoreFields" | "isPlain" | "isHarmless" | "isPure" | "effects" | "mayModify"> {
    const { rows, dropsChanges } = kindOf(step);
    const functions = functionsOf(step);
    const getsPlain = inputs.every(({ isPlain }) => isPlain);
    const reader = step.type === "input" ? this.#pipeline.sources[step.source]!.reader : undefined;
    // A step without inputs gives the user's objects, unless it reads a built-in format.
    const isUsers =
      inputs.length === 0 && (reader === undefined || reader.kind === "source" || reader.kind === "own");
    const hasPlainSides = Object.values(sidesOf(step)).every((id) => this.steps[id]!.isPlain);
    const plain = !getsPlain ? "none" : hasPlainSides ? "all" : "row";
    const effects = joinedEffects(functions.map((f) => this.#pipeline.code.effectsOf(f, plain)));
    const keepsObjects =
      step.type === "orderBy" ? step.isRestoring : step.type === "limit" && inputs[0]!.isPipelined;
    const isDecoded = rows?.isDecoded === true && !keepsObjects;
    const isTrusted = functions.length === 0 || !isSwitchedOff("analysis");
    const sparesParts = isTrusted && cannot(effects, "modifiesParts", "keeps");
    const isHarmless = sparesParts && cannot(effects, "modifies", "acts");
    return {
      effects,
      mayModify: !sparesParts ? "parts" : cannot(effects, "modifies") ? undefined : "row",
      mayHaveMoreFields:
        rows?.fields !== "listed" &&
        (inputs.some((input) => input.mayHaveMoreFields) || shapingFunctionsOf(step).some(mayAddFields)),
      isPlain: !isUsers && (getsPlain || isDecoded) && (dropsChanges || cannot(effects, "leaks")),
      isHarmless,
      isPure: isHarmless && cannot(effects, "hasState", "draws"),
    };
  }

  /** Returns the fields that a step is known to have, with their types where those are known too. */
  fieldsOf(id: number): ReadonlyMap<string, string | undefined> {
    const types = typesOfAll({ ...this.#pipeline, steps: this.steps })[id]!;
    const names = [...(this.steps[id]!.schema?.keys() ?? []), ...types.keys()];
    return new Map(
      names.map((name) => [name, types.get(name)?.elements ? undefined : types.get(name)?.type]),
    );
  }

  /**
   * Registers a step's name and returns it, qualified by its loop round. It must be unique in the pipeline.
   */
  name(name: unknown): string {
    if (typeof name !== "string" || name.trim() === "" || name.length > nameCharsMax)
      throw this.invalid(
        `a step's name must be a string of 1 to ${nameCharsMax} characters, not ${shown(name)}`,
      );
    const whole = nameIn(this.scope.round, name);
    if (this.#names.has(whole))
      throw this.invalid(`two steps are named "${whole}"; step names must be unique`);
    this.#names.add(whole);
    return whole;
  }

  /** Returns the wanted name, with a number appended if another step already has that name. */
  freeName(wanted: string): string {
    const stem = wanted.slice(0, nameCharsMax - 10);
    let name = stem;
    for (let number = 2; this.#names.has(nameIn(this.scope.round, name)); number += 1)
      name = `${stem} (${number})`;
    return this.name(name);
  }

  end(): void {
    this.#isOver = true;
  }

  /** Refuses a plan that could run, but is probably a mistake. It does nothing after submission. */
  refuse(message: string): void {
    if (this.options.isAccepted !== true) throw this.invalid(message);
  }

  /** Returns the error for arguments from which no step can be built. For any other check, use `refuse`. */
  invalid(message: string): FanfoldError {
    const whole = `${this.options.runsOnce ? "" : `Pipeline ${this.#pipeline.name}: `}${message}${/[.?\u2026]$/.test(message) ? "" : "."}`;
    return new FanfoldError("JOB_INVALID", this.#withLine(message, whole));
  }
}

function linedWarnings(withLine: (text: string) => string): StepList["warnings"] {
  const list = new WarningList();
  return {
    add: (warning) => void list.add({ ...warning, text: withLine(warning.text) }),
    get stored() {
      return list.stored;
    },
  };
}
