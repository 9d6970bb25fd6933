/**
 * Follows the fields of the inputs through all steps, by the analysis of their functions. The result is likely, but not certain,
 * so it serves only warnings.
 */
import { type GuessedSpec, type GuessOptions, isComposition, partsOf, partsWithin } from "@fanfold/job";
import type { Origins } from "./effects/field-uses.js";
import { type FieldType, sameTypes } from "./field-types.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";
import { type UserFunction, unwrapped } from "./user-function.js";

export interface TracedType extends FieldType {
  /** Set if the values are those of a field of an input. */
  readonly origin?: {
    readonly field: string;
    readonly reader: string;
    /** Set if the type of the field is guessed. */
    readonly guess: GuessedSpec | undefined;
  };
}

export interface TracedRows {
  readonly types: ReadonlyMap<string, TracedType>;
  /** All fields, if they are known. */
  readonly names: ReadonlySet<string> | undefined;
  readonly mayHaveLateFields: boolean;
}

const takingRows: readonly Step["type"][] = [
  "map",
  "flatMap",
  "filter",
  "withFields",
  "check",
  "split",
  "keyBy",
  "sortBy",
];

/** The functions of aggregators that a `map` of the builder calls, by the fields that get their results. */
export const hoistingMaps: WeakMap<UserFunction, Readonly<Record<string, UserFunction>>> = new WeakMap();

/** Returns the functions that a step calls for the aggregators of the next one, by their fields. */
export function hoistedIn(step: Step): Readonly<Record<string, UserFunction>> | undefined {
  if (step.type === "map") return hoistingMaps.get(step.run);
  if (step.type !== "withFields" || step.hoistedFor === undefined) return undefined;
  return Object.fromEntries(step.fields.map((field, n) => [field, step.runs[n]!]));
}

/** Returns the functions whose first argument is a row of the step's input. */
export function rowFunctionsOf(step: Step): readonly UserFunction[] {
  if (step.type === "mapAsync") return step.policy.size === undefined ? [step.run] : [];
  const hoisted = hoistedIn(step);
  if (hoisted !== undefined) return Object.values(hoisted).flatMap(unwrapped);
  const aggregators =
    step.type === "groupBy" ? step.aggregators : step.type === "total" ? [step.by] : undefined;
  if (aggregators === undefined)
    return takingRows.includes(step.type) ? functionsOf(step).flatMap(unwrapped) : [];
  return aggregators
    .flatMap((by) => partsWithin(by))
    .flatMap(({ field, of, by }) => [field ?? of ?? by.rank].filter((f) => typeof f === "function"));
}

export function tracedRows(pipeline: PipelineSteps): readonly TracedRows[] {
  const all: TracedRows[] = [];
  for (const step of pipeline.steps) {
    const given = kindOf(step)
      .inputs(step)
      .map((input) => all[input]!);
    all.push(rowsOf(step, given, pipeline));
  }
  return all;
}

const unknown: TracedRows = { types: new Map(), names: undefined, mayHaveLateFields: false };

function rowsOf(step: Step, given: readonly TracedRows[], pipeline: PipelineSteps): TracedRows {
  const [kind, { steps, sources, code }] = [kindOf(step), pipeline];
  if (step.type === "map" && hoistingMaps.has(step.run)) return unknown;
  const isKnown = given.some(({ types, names }) => types.size > 0 || names !== undefined);
  const uses = isKnown ? rowFunctionsOf(step).map((f) => code.checked(f).usesOf(f)) : [];
  const changed = given.map((rows) => uses.reduce((before, each) => after(before, each?.row), rows));
  if (step.type === "map" || (step.type === "mapAsync" && step.policy.onError === undefined))
    return after(changed[0]!, uses[0]?.result);
  if (step.type === "results") return given[0]!;
  const place = { schema: step.schema, inputs: kind.inputs(step).map((input) => steps[input]!), sources };
  const entries = new Map(
    kind.types?.(
      step,
      changed.map(({ types }) => types),
      place,
    ),
  );
  const types = new Map<string, TracedType>();
  for (const [field, type] of entries)
    if (type !== undefined)
      types.set(
        field,
        step.type === "input" ? { ...type, origin: originOf(step.source, field, pipeline) } : type,
      );
  if (step.type === "groupBy")
    for (const [n, by] of step.aggregators.entries()) {
      // Unlike other results, a sum has no planned type, because that of no values is the number 0.
      const [part, ...others] = partsOf(by);
      const isSum =
        part!.by.kind === "sum" && others.length === 0 && isComposition(by) && by.resultOf([0]) === 0;
      const taken = isSum ? changed[0]!.types.get(part!.field ?? "") : undefined;
      if (taken?.type === "bigint") types.set(step.results[n]!, taken);
    }
  if (kind.types === sameTypes) return { ...changed[0]!, types };
  const added = step.type === "withFields" && changed[0]!.names && [...changed[0]!.names, ...step.fields];
  const names = added || (step.mayHaveMoreFields || step.hasVaryingFields ? undefined : step.schema?.keys());
  return {
    types,
    names: names && new Set(names),
    mayHaveLateFields: step.mayHaveLateFields === true || (Boolean(added) && changed[0]!.mayHaveLateFields),
  };
}

function originOf(
  source: number,
  field: string,
  { sources }: PipelineSteps,
): NonNullable<TracedType["origin"]> {
  const { reader } = sources[source]!;
  const guess = "guessed" in reader ? reader.guessed : undefined;
  const isDeclared = Object.hasOwn((guess?.given as GuessOptions | undefined)?.fields ?? {}, field);
  return { field, reader: reader.kind, guess: isDeclared ? undefined : guess };
}

function after(rows: TracedRows, origins: Origins | undefined): TracedRows {
  if (origins === undefined) return unknown;
  const { fields, keepsOthers, isComplete } = origins;
  const types = new Map(keepsOthers ? rows.types : []);
  for (const [name, origin] of fields) {
    const type = origin === undefined ? undefined : rows.types.get(origin);
    if (type === undefined) types.delete(name);
    else types.set(name, type);
  }
  const kept = keepsOthers ? rows.names : [];
  return {
    types,
    names: isComplete && kept ? new Set([...kept, ...fields.keys()]) : undefined,
    mayHaveLateFields: keepsOthers && rows.mayHaveLateFields,
  };
}
