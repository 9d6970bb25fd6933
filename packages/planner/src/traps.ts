/**
 * Finds the mistakes in users' functions that JavaScript accepts in silence, from what the analysis says each function does
 * with a field, and from the type that the field has there.
 */
import {
  decimalDigitsMax,
  guessCall,
  isDateType,
  type Warning,
  type WarningCode,
  withGuessCalls,
} from "@fanfold/job";
import { cannot } from "./effects/effects.js";
import { type FieldUse, type FieldUses, rightField } from "./effects/field-uses.js";
import { allowsAbsence, fieldAdvice, missingFields } from "./missing-fields.js";
import type { PipelineSteps, Step, StepOutput } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";
import {
  hasOwnSchemas,
  rowFunctionsOf,
  type TracedRows,
  type TracedType,
  tracedRows,
} from "./traced-rows.js";
import { type UserFunction, unwrapped } from "./user-function.js";

export interface Trap {
  readonly step: number;
  readonly field?: string;
  readonly warning: Warning;
  /**
   * `probed`: only if a task finds that the type of the field has dropped a row.
   * `absent`: only if no file of the input `source` has the field. `objects`: only if a task finds objects in both fields.
   */
  readonly when: "always" | "probed" | "absent" | "objects";
  readonly source?: number | undefined;
  readonly other?: string | undefined;
  /** For `absent`: returns the code that is due, if any, given the columns of a file. */
  readonly codeAmong?: (names: readonly string[]) => WarningCode | undefined;
}

interface Found {
  readonly use: FieldUse;
  readonly type: TracedType;
  readonly rows: TracedRows;
  /** All uses of this field in the function. */
  readonly all: readonly FieldUse[];
  /** Those of all fields. */
  readonly uses: readonly FieldUse[];
}

interface Rule {
  readonly code: WarningCode;
  when(found: Found): Trap["when"] | false;
  /** Continues a sentence whose subject is the step. */
  text(field: string, found: Found): string;
}

const isBigint = (type: TracedType | undefined): boolean =>
  type?.type === "bigint" && type.origin !== undefined && type.elements === undefined;
const isObject = (type: TracedType | undefined): boolean =>
  type !== undefined &&
  type.nested?.kind !== "json" &&
  Boolean(isDateType(type.type) || type.isDecimal || type.elements || type.nested);
const mayBeObject = (type: TracedType | undefined): boolean =>
  (type?.type ?? "any") === "any" || isObject(type);
const asksValue =
  /^(?:convert|call|-|\.(?:getTime|valueOf|equals|compare|to(?:ISOString|JSON|String)|every|join))$/;
/** The comparisons with a text that are false in silence. For a Temporal value the others throw, and a day is `==` to its text. */
const missesText = ({ type, isTemporal }: TracedType): RegExp =>
  isTemporal ? /^===$/ : type === "date" ? /^(?:===|<)$/ : /^(?:===?|<)$/;
const bigintAdvice = ({ type }: Found): string =>
  type.origin?.reader === "parquet" && type.origin.guess
    ? ", or read the file with from(path, parquet()), which gives numbers"
    : "";

const rules: readonly Rule[] = [
  {
    code: "BIGINT_AS_NUMBER",
    when: ({ use: { operation, operand }, type, all }) =>
      isBigint(type) &&
      operation === "===" &&
      !all.some((other) => other.operand === "bigint") &&
      (operand === "number" ? "always" : operand === "outer" && "probed"),
    text: (field, found) =>
      `compares ${field} with a number, but it is a bigint, which is never equal to one. Write 2024n for 2024, use Number()${bigintAdvice(found)}.`,
  },
  {
    code: "BIGINT_AS_NUMBER",
    when: ({ use: { operation, operand }, type, rows }) =>
      isBigint(type) &&
      operation === "/" &&
      typeof operand === "object" &&
      isBigint(rows.types.get(operand.field)) &&
      "always",
    text: (_field, found) => {
      const fields = [found.use.field, (found.use.operand as { field: string }).field].sort().map(shown);
      return `divides the bigints ${fields.join(" and ")}, which drops the fraction. Use Number() on both${bigintAdvice(found)}.`;
    },
  },
  {
    code: "DATE_AS_TEXT",
    when: ({ use: { operation, operand }, type }) =>
      isDateType(type.type) &&
      type.elements === undefined &&
      missesText(type).test(operation) &&
      (operand === "date" ? "always" : operand === "outer" && "probed"),
    text(field, { type: { type, isTemporal, origin } }) {
      if (isTemporal)
        return `compares ${field} with a text, but it is a Temporal.${type === "date" ? "PlainDate" : "Instant"}, which is never identical to one. Use equals(), which takes a text too.`;
      const call =
        origin?.guess &&
        withGuessCalls(guessCall({ fields: { [origin.field]: "string?" } }), origin.guess.given);
      return `compares ${field} with a text, but it is a Date, which is never equal to, before or after one. Compare it with a Date, as in >= new Date("2024-02-01")${call ? `, or read it as text with ${call}` : ""}`;
    },
  },
  {
    code: "OBJECTS_COMPARED",
    when({ use: { field, operation, operand }, type, rows, uses }) {
      const fields = [field, typeof operand === "object" && operand.field];
      // A function that also asks for the value uses `===` as a shortcut, or for missing values.
      const isAsked = uses.some((use) => fields.includes(use.field) && asksValue.test(use.operation));
      if (!/^===?$/.test(operation) || isAsked) return false;
      const types = typeof operand === "object" ? [type, rows.types.get(operand.field)] : [type];
      if (!types.every(isObject))
        return (
          types.every(mayBeObject) &&
          (types.length > 1 || operand === "object" || operand === "side") &&
          "objects"
        );
      if (typeof operand === "object") return "always";
      // The type of a sum includes the number 0, so TypeScript asks for that test.
      const isSum = type.type.startsWith(`decimal(${decimalDigitsMax},`);
      const isValue = (operand === "number" && !isSum) || (operand === "date" && type.isDecimal === true);
      return (operand === "object" || operand === "side" || (isValue && operation === "===")) && "always";
    },
    text(field, { use: { field: own, operand }, type }) {
      const fields =
        typeof operand === "object" ? [own, operand.field].sort().map(shown).join(" with ") : field;
      const [kind, advice] =
        (type.elements ?? type.nested)
          ? ["a list or an object", "Compare their parts"]
          : type.isDecimal || type.isTemporal
            ? [type.isDecimal ? "a Decimal" : "a Temporal value", "Use a.equals(b)"]
            : [
                isDateType(type.type) ? "a Date" : "an object, such as a Date,",
                `Compare a.getTime() with b.getTime()${isDateType(type.type) ? "" : ", or use a.equals(b) for Temporal values"}`,
              ];
      return `compares ${fields} by identity, so even equal values differ: ${kind} is equal only to itself. ${advice}.`;
    },
  },
  {
    code: "TEXT_AS_NUMBER",
    when: ({ use: { operation, operand }, type, all }) =>
      type.origin?.isText === true &&
      // A function that looks for the odd cells knows that they are text.
      !all.some((other) => other.operand === "text" || other.operation.startsWith(".")) &&
      // The other arithmetic operators convert a text.
      ((/^(?:===|\+)$/.test(operation) && operand === "number") ||
        (/^[+<]$/.test(operation) && typeof operand === "object")) &&
      "always",
    text: (field, { type }) => computesWithText(field, type),
  },
];

function computesWithText(field: string, { origin }: TracedType): string {
  return `computes with ${field}, which is read as text, so "980" is above "5440", and + joins its values. Convert it, or declare it with ${guessCall({ fields: { [origin!.field]: "number?" } })} and list its other cells in nulls.`;
}

const found = new WeakMap<PipelineSteps, readonly Trap[]>();

export function trapsOf(pipeline: PipelineSteps): readonly Trap[] {
  return found.getOrInsertComputed(pipeline, search);
}

/** Spares most steps the analysis. */
function mayCompare(f: UserFunction): boolean {
  return /[=!]=/.test(String(f));
}

/** Returns the comparisons in a step's functions that are mistakes if their values are objects. */
export function comparedFields(pipeline: PipelineSteps, id: number): readonly Trap[] {
  if (!functionsOf(pipeline.steps[id]!).flatMap(unwrapped).some(mayCompare)) return [];
  return trapsOf(pipeline).filter(({ step, when }) => step === id && when === "objects");
}

/** Tells a task what it means if its files lack a column. The functions are analyzed only when it asks. */
export interface ColumnNeeds {
  /** Returns the reads of undeclared fields. */
  reads(): readonly Trap[];
  /** Whether a declared field is read only by functions that test it or give it a default, and no output has it. */
  allowsAbsence(field: string): boolean;
}

export function columnNeeds(pipeline: PipelineSteps, source: number): ColumnNeeds {
  return {
    reads: () =>
      hasOwnSchemas(pipeline.sources[source]!.reader)
        ? trapsOf(pipeline).filter((trap) => trap.when === "absent" && trap.source === source)
        : [],
    allowsAbsence: (field) => allowsAbsence(pipeline, field),
  };
}

function search(pipeline: PipelineSteps): readonly Trap[] {
  const traced = tracedRows(pipeline);
  const ofSteps = pipeline.steps.flatMap((step, id) => {
    const rows = traced[kindOf(step).inputs(step)[0] ?? -1];
    if (rows === undefined) return [];
    const trap = (code: WarningCode, text: string, more?: Partial<Trap>): Trap => ({
      step: id,
      when: "always",
      warning: { code, text: `${subjectOf(step)} ${text}` },
      ...more,
    });
    const ofFunctions = rowFunctionsOf(step).flatMap((f) => {
      const uses =
        rows.types.size > 0 || rows.names || f.length > 1 || mayCompare(f)
          ? pipeline.code.usesOf(f)
          : undefined;
      if (uses === undefined) return [];
      const mayProbe = (): boolean =>
        step.type === "filter" && cannot(pipeline.code.effectsOf(f, "all"), "acts", "modifies");
      const ofTypes = trapsOfTypes(uses, rows).filter(({ when }) => when !== "probed" || mayProbe());
      const hasSides = "side" in step && Object.keys(Object(step.side)).length > 0;
      return [
        ...ofTypes.map(({ code, text, ...more }) => trap(code, text, more)),
        ...missingFields(uses, rows, (field) => isGivenElsewhere(f, field, pipeline, traced)).map(
          ({ code, text, ...more }) => trap(code, text, more),
        ),
        ...(uses.countsSecond && !hasSides ? [trap("ARGUMENT_MISREAD", secondIsNoIndex)] : []),
      ];
    });
    return [
      ...ofFunctions,
      ...trapsOfCondition(step, pipeline, traced).map(({ code, text, ...more }) => trap(code, text, more)),
      ...orderedTexts(step, pipeline, traced).map((text) => trap("TEXT_AS_NUMBER", text)),
    ];
  });
  return [...ofSteps, ...pipeline.outputs.flatMap((output) => unusedTypes(output, traced[output.of]!))];
}

/** Judges the `where` of a join like a function of one row that has the fields of both sides. */
function trapsOfCondition(
  step: Step,
  { code }: PipelineSteps,
  traced: readonly TracedRows[],
): readonly (Partial<Trap> & Warning)[] {
  const uses = step.type === "joinOn" && step.where ? code.usesOf(step.where, true) : undefined;
  if (uses === undefined || step.type !== "joinOn") return [];
  const [left, right] = [traced[step.of]!, traced[step.other]!];
  const { fields = [], names: prefixed = [] } = step.prefixed ?? {};
  const given = (name: string): string => rightField(fields[prefixed.indexOf(name)] ?? name);
  const isListed = [left, right].every(({ names, source }) => names !== undefined && source === undefined);
  const rows: TracedRows = {
    types: new Map([...left.types, ...[...right.types].map(([name, type]) => [given(name), type] as const)]),
    names: isListed ? new Set([...left.names!, ...[...right.names!].map(given)]) : undefined,
    mayHaveLateFields: left.mayHaveLateFields || right.mayHaveLateFields,
  };
  return [
    ...trapsOfTypes(uses, rows).filter(({ when }) => when === "always" || when === "objects"),
    ...missingFields(uses, rows, () => false),
  ];
}

/** Finds the names in a writer's option `types` that its rows lack. */
function unusedTypes(
  { of, writer }: StepOutput,
  { names, mayHaveLateFields, source }: TracedRows,
): readonly Trap[] {
  if (names === undefined || mayHaveLateFields || source !== undefined || !("planned" in writer)) return [];
  return (writer.planned ?? []).flatMap(({ name }) => {
    const text = `${writer.kind}: types has the field ${shown(name)}, which the rows lack. ${fieldAdvice(name, [...names])}`;
    return names.has(name) ? [] : { step: of, when: "always", warning: { code: "OPTION_IGNORED", text } };
  });
}

const secondIsNoIndex =
  "uses the second argument of its function as an index, but that is the object of side values. To number the rows, use window() with rowNumber().";

/** The functions of aggregators may have been moved to a step of their own. */
export function subjectOf(step: Step): string {
  if (step.type === "withFields" && step.hoistedFor !== undefined) return "A function";
  return "name" in step ? `The step "${String(step.name).replace(/#\d+/g, "")}"` : `${step.type}()`;
}

function trapsOfTypes(
  { uses }: FieldUses,
  rows: TracedRows,
): readonly (Pick<Trap, "field" | "when" | "other"> & Warning)[] {
  return uses.flatMap((use) => {
    const [type = { type: "any" }, all] = [
      rows.types.get(use.field),
      uses.filter(({ field }) => field === use.field),
    ];
    // A function that asks for the type handles several.
    if (all.some(({ operation }) => /^(?:typeof|instanceof)$/.test(operation))) return [];
    return rules.flatMap((rule) => {
      const when = rule.when({ use, type, rows, all, uses });
      return when
        ? {
            code: rule.code,
            text: rule.text(shown(use.field), { use, type, rows, all, uses }),
            field: use.field,
            other: typeof use.operand === "object" ? use.operand.field : undefined,
            when,
          }
        : [];
    });
  });
}

/** One function may serve several inputs, of which only some have the field. */
function isGivenElsewhere(
  f: UserFunction,
  field: string,
  { steps }: PipelineSteps,
  traced: readonly TracedRows[],
): boolean {
  const served = steps.flatMap((step) =>
    rowFunctionsOf(step).some((other) => String(other) === String(f))
      ? traced[kindOf(step).inputs(step)[0]!]!
      : [],
  );
  const sources = new Set(served.map(({ source }) => source));
  return sources.size > 1 || served.some(({ names }) => names?.has(field) !== false);
}

function orderedTexts(
  step: Step,
  { steps }: PipelineSteps,
  traced: readonly TracedRows[],
): readonly string[] {
  const place = { steps, typedFields: () => [], typeOf: () => "any" };
  return (kindOf(step).operands?.(step, place).ordered ?? []).flatMap(([of, field]) => {
    const type = typeof field === "string" ? traced[of]!.types.get(field) : undefined;
    return type?.origin?.isText ? computesWithText(shown(field), type) : [];
  });
}
