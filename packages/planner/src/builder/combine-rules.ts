/**
 * Decides whether the totals of `combine` are the same however a load's rows are divided among its runs. A run's `groupBy` gives only
 * partial results, so each must reach its column unchanged, and nothing else may depend on it.
 */
import { type Aggregator, type CombineRule, type CombineRules, isComposition, partsOf } from "@fanfold/job";
import { nameOf, type Step } from "../pipeline-steps.js";
import { fieldsNamedIn, objectReturnedBy } from "../source/function-fields.js";
import { functionsOf, kindOf } from "../steps/known-steps.js";

/** Maps each field with a partial result to the rule that completes it. `last` needs none, and `undefined` has none. */
type Partials = ReadonlyMap<string, CombineRule | "last" | undefined>;

export interface CombinedLoad {
  readonly steps: readonly Step[];
  /** The steps whose rows are made of new rows, and make those of the output. They are in order, and end with the output's. */
  readonly path: readonly number[];
  /** The steps that compute a result from several new rows, except those that only pick a row. */
  readonly aggregates: ReadonlySet<number>;
  readonly combine: CombineRules;
}

const rules: Readonly<Record<string, CombineRule | "last">> = {
  count: "sum",
  countWhere: "sum",
  countPresent: "sum",
  sum: "sum",
  min: "min",
  max: "max",
  last: "last",
};
const wholeGroups = "If no group spans two runs, give the output wholeGroups: true";

/** Whether a row that comes twice changes the totals. */
export function addsUp(combine: CombineRules | undefined): boolean {
  return Object.values(combine ?? {}).includes("sum");
}

/** Returns the step that makes the totals depend on the runs, and the reason. */
export function combineProblem(load: CombinedLoad): readonly [number, string] | undefined {
  const { steps, path, aggregates, combine } = load;
  const at = (id: number, text: string) =>
    [id, `the step "${nameOf(steps[id]!) ?? steps[id]!.type}" ${text}`] as const;
  const grouping = path.find((id) => steps[id]!.type === "groupBy" && aggregates.has(id));
  const other = [...aggregates].find((id) => id !== grouping);
  if (other !== undefined)
    return at(
      other,
      `aggregates only the new rows of one run, and combine can add up only the results of a single groupBy(). ${wholeGroups}`,
    );
  const partials = new Map<number, Partials>();
  for (const id of path) {
    const step = steps[id]!;
    const inputs = kindOf(step).inputs(step);
    const [given, ...more] = inputs.flatMap((each) => partials.get(each) ?? []);
    if (given !== undefined) {
      const kept = more.length === 0 ? passedOn(step, given) : undefined;
      if (kept === undefined)
        return at(
          id,
          `uses results that cover only the new rows of one run. Do that before the groupBy(), or when you read the table. To change a key, use withFields() or rename(). ${wholeGroups}`,
        );
      partials.set(id, kept);
    } else if (step.type === "groupBy" && (id === grouping || step.results.some((name) => name in combine)))
      partials.set(id, new Map(step.results.map((name, index) => [name, ruleOf(step.aggregators[index]!)])));
    else if (comparesRows(step) && addsUp(combine))
      return at(
        id,
        `compares only the new rows of one run, so combine would add a row again that another run also has. Load the rows into a table with upsert, and aggregate that in another job. ${wholeGroups}`,
      );
  }
  for (const [name, rule] of partials.get(path.at(-1)!) ?? []) {
    const problem = columnProblem(name, rule, combine[name]);
    if (problem !== undefined) return at([...partials.keys()][0]!, problem);
  }
  return undefined;
}

function columnProblem(
  name: string,
  rule: CombineRule | "last" | undefined,
  given: CombineRule | undefined,
): string | undefined {
  if (rule === (given ?? "last")) return undefined;
  return rule === undefined || rule === "last"
    ? `computes "${name}" from the new rows of one run, which cannot be combined with the stored value. Store counts, sums, minima and maxima, and compute the rest when you read, as a mean from a sum and a count`
    : `computes "${name}" from the new rows of one run, so its output needs that column, with combine: { ${JSON.stringify(name)}: "${rule}" }`;
}

function ruleOf(by: Aggregator<unknown, unknown>): CombineRule | "last" | undefined {
  const [part, ...others] = partsOf(by);
  // Even `all()` of one aggregator puts its result into an object.
  const isSingle = others.length === 0 && (!isComposition(by) || by.resultOf([0]) === 0);
  return isSingle ? rules[part?.by.kind ?? ""] : undefined;
}

/** Whether a step drops or numbers a row because of other rows. */
function comparesRows(step: Step): boolean {
  return kindOf(step).aggregators !== undefined || ["distinct", "distinctOn", "window"].includes(step.type);
}

/** Returns the partial results in the rows of a step; undefined unless it is known to leave them alone. */
function passedOn(step: Step, given: Partials): Partials | undefined {
  const named = (newName: (name: string) => string | undefined): Partials =>
    new Map(
      [...given].flatMap(([name, rule]) => (newName(name) === undefined ? [] : [[newName(name)!, rule]])),
    );
  const isUnused = (fields: Iterable<string> | undefined): boolean =>
    fields !== undefined && [...fields].every((field) => !given.has(field));
  const isUnread = functionsOf(step).every((each) => isUnused(fieldsNamedIn(each)));
  switch (step.type) {
    case "select":
      return named((name) => (step.fields.includes(name) ? name : undefined));
    case "rename":
    case "drop":
      return named((name) => (step.fields.includes(name) ? step.names[step.fields.indexOf(name)] : name));
    case "withFields":
      return isUnread && isUnused(step.fields) ? given : undefined;
    case "filter":
      return isUnread ? given : undefined;
    case "map": {
      const { fields, hasOthers = true } = objectReturnedBy(step.run) ?? {};
      if (hasOthers || [...fields!.values()].includes(undefined)) return undefined;
      return new Map(
        [...fields!].flatMap(([name, old]) => (given.has(old!) ? [[name, given.get(old!)]] : [])),
      );
    }
    case "joinOn":
      return step.where === undefined && isUnused([...step.left, ...step.right]) ? given : undefined;
    default:
      return keepingAll.has(step.type) ? given : undefined;
  }
}

const keepingAll: ReadonlySet<Step["type"]> = new Set([
  "check",
  "hint",
  "orderBy",
  "repartition",
  "shuffle",
  "union",
]);
