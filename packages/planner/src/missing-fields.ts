/** Judges a function's reads of fields that its rows lack. A warning that stops a run needs evidence of a mistake. */
import { fieldsShownMax, fieldsTakenBy, nearestField, type Warning, type WarningCode } from "@fanfold/job";
import { noDecisions } from "./decisions.js";
import { type FieldUse, type FieldUses, rightField } from "./effects/field-uses.js";
import type { PipelineSteps } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { TopFunctions } from "./source/syntax-tree.js";
import { kindOf } from "./steps/known-steps.js";
import { rowFunctionsOf, type TracedRows, tracedRows } from "./traced-rows.js";

interface MissingField extends Warning {
  readonly field?: string;
  readonly source?: number;
  readonly when?: "absent";
  readonly codeAmong?: (names: readonly string[]) => WarningCode | undefined;
}

/** The uses that turn a missing value into a wrong one. */
const needsValue = /^(?:[-+*/%<&|^]|\*\*|<<|>>>?|===?|convert|result)$/;

/** Compilers turn a default into a comparison with undefined. */
const isTest = ({ operation, operand }: FieldUse): boolean =>
  /^(?:typeof|instanceof|\?\?)$/.test(operation) || (operation.startsWith("==") && !operand);

const plain = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

export function missingFields(
  { reads, uses, row }: FieldUses,
  { names, mayHaveLateFields, source }: TracedRows,
  isShared: (field: string) => boolean,
): readonly MissingField[] {
  if (names === undefined || !row.isComplete) return [];
  return [...reads].flatMap((field) => {
    if (names.has(field) || field.replace(rightField(""), "") in {} || field === "toJSON") return [];
    const own = uses.filter((use) => use.field === field);
    const codeAmong = (all: readonly string[]): WarningCode | undefined => {
      const near = nearestField(field, all);
      if (near !== undefined && reads.has(near)) return undefined;
      if (near !== undefined && plain(near) === plain(field)) return "FIELD_MISSING";
      if (mayHaveLateFields || own.some(isTest) || isShared(field)) return undefined;
      if (near !== undefined) return "FIELD_MISSING";
      const operations = own.map(({ operation }) => operation);
      if (operations.includes("tested result") || String(operations) === "omit") return undefined;
      return operations.some((each) => needsValue.test(each)) ? "FIELD_MISSING" : "FIELD_UNCHECKED";
    };
    const text = `reads the field ${shown(field)}, which its rows lack.`;
    if (source !== undefined)
      return { code: "FIELD_MISSING", text, field, source, when: "absent", codeAmong };
    const code = codeAmong([...names]);
    return code === undefined ? [] : { code, text: `${text} ${fieldAdvice(field, [...names])}` };
  });
}

/** See `ColumnNeeds`. */
export function allowsAbsence(pipeline: PipelineSteps, field: string): boolean {
  const traced = tracedRows(pipeline);
  const namesAt = (id: number): readonly string[] =>
    [...(traced[id]?.types ?? [])].flatMap(([name, { origin }]) => (origin?.field === field ? name : []));
  const place = {
    steps: pipeline.steps,
    decided: noDecisions,
    top: new TopFunctions(""),
    isInInputOrder: () => true,
  };
  // For each step or function that reads the field, whether it tests it.
  const tests = pipeline.steps.flatMap((step, id) => {
    const [kind, functions] = [kindOf(step), rowFunctionsOf(step)];
    const names = kind.inputs(step).flatMap(namesAt);
    const read =
      functions.length === 0
        ? kind.uses?.(step, new Set(), { ...place, id })
        : kind.aggregators?.(step).flatMap(fieldsTakenBy);
    return [
      ...[...(read ?? [])].filter((name) => names.includes(name)).map(() => false),
      ...functions
        .flatMap((f) => pipeline.code.usesOf(f) ?? [])
        .filter(({ reads }) => names.some((name) => reads.has(name)))
        .map(({ uses }) => uses.some((use) => isTest(use) && names.includes(use.field))),
    ];
  });
  return (
    tests.length > 0 && !tests.includes(false) && pipeline.outputs.every(({ of }) => namesAt(of).length === 0)
  );
}

export function fieldAdvice(field: string, names: readonly string[]): string {
  const near = nearestField(field, names);
  if (near !== undefined) return `Did you mean ${shown(near)}?`;
  return `They have ${names.slice(0, fieldsShownMax).map(shown).join(", ")}${names.length > fieldsShownMax ? ", …" : "."}`;
}
