import type { StepGraph } from "../step-graph.js";
import type { Rule } from "./rule.js";

/**
 * Runs a `reduce` inside the join that is its only reader, with any `mapValues` between them. That saves a
 * shuffle.
 */
export const reduceInJoin: Rule = {
  name: "reduce-in-join",
  apply(graph, { folded }) {
    const chains = graph.needed.flatMap((id) =>
      graph.steps[id]!.type === "reduce" ? chainToJoin(graph, id) : [],
    );
    return { folded: new Map([...folded, ...chains.map((chain) => [chain.at(-1)!, chain] as const)]) };
  },
};

function chainToJoin(graph: StepGraph, reducer: number): readonly (readonly number[])[] {
  const chain = [reducer];
  for (let id = graph.onlyReaderOf(reducer); id !== undefined; id = graph.onlyReaderOf(id)) {
    const step = graph.steps[id]!;
    if (step.type === "join") return [chain];
    // Stop at a step that uses side values, because it may have to wait for them.
    if (step.type !== "mapValues" || Object.keys(step.side).length > 0) break;
    chain.push(id);
  }
  return [];
}
