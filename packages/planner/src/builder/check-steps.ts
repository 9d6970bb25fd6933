/** Validates the arguments of `check()`, and adds its steps. */
import { type CheckRules, isAsyncFunction } from "@fanfold/job";
import { checkFields, fieldList, StepMistake, shown } from "../schema.js";
import type { SideSteps } from "../step-kind.js";
import { fieldsOf, whole } from "../step-options.js";
import type { CheckStep, VerdictStep } from "../steps/check.js";
import type { Planned } from "./planned.js";
import type { StepList } from "./step-list.js";

const optionNames = {
  rows: ["count"],
  unique: ["key"],
  every: ["all"],
  most: ["mostly"],
  onFailure: ["severity"],
};
/** Each rule has a counter, whose name includes those of the check and the rule. */
const [rulesMax, nameCharsMax] = [100, 80];

/** @throws {StepMistake} if the arguments are invalid */
export function addCheck({ list, step, schema }: Planned, given: unknown, rulesGiven: unknown): void {
  const label = nameOf("its name", given);
  const options = fieldsOf<CheckRules<unknown>>("the second argument", rulesGiven, optionNames);
  const { onFailure = "fail" } = options;
  if (onFailure !== "fail" && onFailure !== "warn")
    throw new StepMistake(`onFailure must be "fail" or "warn", not ${shown(onFailure)}`);
  if (list.scope.round !== undefined)
    throw new StepMistake("it cannot be inside repeat(); check the result of the loop");
  if (onFailure === "fail" && list.steps.some((each) => each.type === "mapAsync" && each.policy.isWrite))
    throw new StepMistake("call it before writeBatches(), which can wait only for earlier checks");
  const unique = options.unique === undefined ? [] : fieldList(options.unique);
  checkFields(schema, unique);
  const tests = [
    ...entriesOf("every", options.every).map(([name, test]) => ruleOf(name, { share: 1, test })),
    ...entriesOf("most", options.most).map(([name, rule]) => ruleOf(name, rule)),
  ];
  const all = [
    ...tests,
    ...(unique.length === 0
      ? []
      : [{ name: `unique ${unique.join(", ")}`.slice(0, nameCharsMax), share: 1 }]),
  ];
  const rules = all.map(({ name }) => name);
  if (rules.length > rulesMax || (rules.length === 0 && options.rows === undefined))
    throw new StepMistake(`it needs 1 to ${rulesMax} rules`);
  if (new Set([...rules, "rows", "broken rules"]).size < rules.length + 2)
    throw new StepMistake('each rule needs a name of its own, other than "rows" and "broken rules"');
  const of = list.add({
    type: "check",
    name: list.name(`check ${label}`),
    of: step,
    rules,
    runs: tests.map(({ run }) => run),
    unique,
  });
  const judged = {
    label,
    rules,
    shares: all.map(({ share }) => share),
    ...boundsOf(options.rows),
    warns: onFailure === "warn",
  };
  list.verdicts.push(list.add({ type: "verdict", name: list.freeName(`verdict ${label}`), of, ...judged }));
}

/** Returns the checks that can fail the job as side values, so that a step whose writes cannot be undone waits for them. */
export function verdictSides({ steps, verdicts }: StepList): SideSteps {
  return Object.fromEntries(
    verdicts.flatMap((id) => {
      const { name, warns } = steps[id] as VerdictStep;
      return warns ? [] : [[name, id]];
    }),
  );
}

function nameOf(what: string, name: unknown): string {
  if (typeof name === "string" && name.trim() !== "" && name.length <= nameCharsMax) return name;
  throw new StepMistake(`${what} must be a string of 1 to ${nameCharsMax} characters, not ${shown(name)}`);
}

function entriesOf(option: string, given: unknown = {}): readonly (readonly [string, unknown])[] {
  if (Object.prototype.toString.call(given) === "[object Object]") return Object.entries(given as object);
  throw new StepMistake(
    `${option} must be an object of named rules, as in { "has a price": … }, not ${shown(given)}`,
  );
}

function ruleOf(
  name: string,
  given: unknown,
): { name: string; share: number; run: CheckStep["runs"][number] } {
  const what = `the rule "${nameOf("the name of a rule", name)}"`;
  const { share, test } = fieldsOf<Record<"share" | "test", unknown>>(what, given, { share: [], test: [] });
  if (typeof test !== "function" || isAsyncFunction(test))
    throw new StepMistake(`${what} needs a function that is not async`);
  if (typeof share !== "number" || !(share >= 0 && share <= 1))
    throw new StepMistake(`${what} needs a share from 0 to 1, not ${shown(share)}`);
  return { name, share, run: test as CheckStep["runs"][number] };
}

function boundsOf(given: unknown = {}): Pick<VerdictStep, "min" | "max"> {
  const most = Number.MAX_SAFE_INTEGER;
  const bounds = fieldsOf<Record<"min" | "max", unknown>>("rows", given, { min: [], max: [] });
  const min = whole("rows.min", bounds.min ?? 0, 0, most);
  return { min, max: whole("rows.max", bounds.max ?? most, min, most) };
}
