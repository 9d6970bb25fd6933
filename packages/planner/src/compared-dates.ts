/** A file shows `2024-03-01`, but a guess makes it a Date, and JavaScript compares a Date with such a text as with NaN. */
import { guessCall, isDateType, withGuessCalls } from "@fanfold/job";
import { typesOfAll } from "./column-types.js";
import type { PipelineSteps } from "./pipeline-steps.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";
import { type AnyNode, assignedBy, type FunctionNode, nodesOf, sourceOf, treeOf } from "./syntax-tree.js";

export interface ComparedDate {
  readonly step: number;
  readonly field: string;
  /** Whether the other operand is a string literal. If not, it is a variable, and the function has no effects. */
  readonly isText: boolean;
  readonly warning: string;
}

const found = new WeakMap<object, readonly ComparedDate[]>();

/** Returns the guessed dates that functions compare with a text, or with what may be one. */
export function comparedDates(pipeline: PipelineSteps): readonly ComparedDate[] {
  const all = found.get(pipeline) ?? search(pipeline);
  found.set(pipeline, all);
  return all;
}

function search(pipeline: PipelineSteps): readonly ComparedDate[] {
  const guesses = pipeline.sources.flatMap(({ reader }) => ("guessed" in reader ? reader.guessed : []));
  if (guesses.length === 0) return [];
  let types: ReturnType<typeof typesOfAll> | undefined;
  return pipeline.steps.flatMap((step, id) => {
    const trees = functionsOf(step).flatMap((f) => treeOf(f) ?? []);
    return trees.flatMap(comparisonsIn).flatMap(({ field, isText }) => {
      types ??= typesOfAll(pipeline, "certain");
      if (!isDateType(types[kindOf(step).inputs(step)[0] ?? -1]?.get(field)?.type ?? "")) return [];
      const guessed = guesses.find(({ sampled }) => sampled?.some(({ name }) => name === field));
      const orText = guessed
        ? `, or read it as text with ${withGuessCalls(guessCall({ fields: { [field]: "string?" } }), guessed.given)}`
        : "";
      const warning = `${step.type}() compares ${JSON.stringify(field)} with a text, but it is a Date, which is never equal to, before or after one. Compare it with a Date, as in >= new Date("2024-02-01")${orText}`;
      return { step: id, field, isText, warning };
    });
  });
}

function comparisonsIn(tree: FunctionNode): readonly Pick<ComparedDate, "field" | "isText">[] {
  const nodes = nodesOf(tree as AnyNode);
  if (nodes.some((node) => assignedBy(node).length > 0)) return [];
  const hasCalls = nodes.some(({ type }) => /^(?:Call|New|Tagged|Import|Spread|ForOf)/.test(type));
  return nodes.flatMap((node) => {
    if (node.type !== "BinaryExpression" || !/^(?:[=!]==?|[<>]=?)$/.test(node.operator)) return [];
    return [node.left, node.right].flatMap((side, n, sides) => {
      const [field, other] = [sourceOf(side, tree.params[0]), sides[1 - n]!];
      // A test for an empty cell is harmless.
      const isText =
        other.type === "TemplateLiteral" ||
        (other.type === "Literal" && typeof other.value === "string" && /\d/.test(other.value));
      return field !== undefined && (isText || (!hasCalls && other.type !== "Literal"))
        ? { field, isText }
        : [];
    });
  });
}
