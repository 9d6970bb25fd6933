/** A custom aggregator gets a copy of each value, or is watched for changes. One that can only read its values needs neither. */
import { type Aggregator, composed, isComposition, isSwitchedOff } from "@fanfold/job";
import { cannot } from "../effects/effects.js";
import type { JobCode } from "../effects/job-code.js";
import type { Step } from "../pipeline-steps.js";
import { reachesOutside } from "../source/function-source.js";
import type { KindOfStep } from "../steps/known-steps.js";
import type { UserFunction } from "../user-function.js";

type AnyAggregator = Aggregator<unknown, unknown>;

/** Returns the step with such aggregators unguarded. A window is left out, because its `add` gets states that `merge` or `finish` has had. */
export function withReadingAggregators(step: KindOfStep, inputs: readonly Step[], code: JobCode): KindOfStep {
  const change = (by: AnyAggregator): AnyAggregator => unguarded(by, inputs[0]!.isPlain === true, code);
  if (step.type === "groupBy") return { ...step, aggregators: step.aggregators.map(change) };
  return step.type === "reduce" || step.type === "total" ? { ...step, by: change(step.by) } : step;
}

function unguarded(by: AnyAggregator, isPlain: boolean, code: JobCode): AnyAggregator {
  if (isComposition(by)) {
    const parts = by.parts.map((part) => ({ ...part, by: unguarded(part.by, isPlain && !part.of, code) }));
    const isSame = parts.every((part, n) => part.by === by.parts[n]!.by);
    return isSame ? by : { ...by, ...composed(parts, by.resultOf) };
  }
  if (by.kind !== "own" || isSwitchedOff("analysis")) return by;
  const { addUncopied, ...rest } = by as AnyAggregator & { readonly addUncopied?: AnyAggregator["add"] };
  if (addUncopied === undefined) return by;
  const [initial, add] = by.args as readonly [UserFunction, UserFunction];
  // A copy of other than plain data can differ from it. A function that reaches outside gets the originals in any case.
  const onlyReads =
    (isPlain || reachesOutside(add)) &&
    cannot(code.effectsOf(initial), "leaks") &&
    cannot(
      code.effectsOfAdd(add, isPlain ? "all" : "none"),
      "modifies",
      "keeps",
      "hasState",
      "comparesParts",
      "leaks",
    );
  return onlyReads ? { ...rest, add: addUncopied } : by;
}
