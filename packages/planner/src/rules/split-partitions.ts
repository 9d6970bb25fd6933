import { isJoinable, type Stage } from "@fanfold/job";
import { allowedCut } from "../stages/combined-partitions.js";
import { type Draft, Layout } from "../stages/layout.js";
import type { StepGraph } from "../step-graph.js";
import type { Rule } from "./rule.js";

/** Allows a large partition to be split if the pieces' results, in their order, are the result of one task. */
export const splitPartitions: Rule = {
  name: "split-partitions",
  apply(graph, decided) {
    const layout = new Layout(graph, decided);
    const cuts = layout.drafts.map((draft, index) => [index, cutsOf(graph, layout, draft)] as const);
    return { split: new Map(cuts.filter(([, { cut, cutIntoFiles }]) => cut ?? cutIntoFiles)) };
  },
};

function cutsOf(
  { pipeline, steps }: StepGraph,
  layout: Layout,
  draft: Draft,
): Pick<Stage, "cut" | "cutIntoFiles"> {
  const { head, outputs } = draft;
  const cut = allowedCut(draft, layout);
  if (cut === undefined) return {};
  const written = pipeline.outputs.filter(({ name }) => outputs.includes(name));
  // As in a MapReduce job, all pairs of a key are in one file.
  const scattersPairs = steps[head]!.type === "join" && cut === "rows";
  // Each file takes its CSV header from its first row, so the pieces agree only if all rows have the same fields.
  const headersMayDiffer = written.some(
    ({ writer, of }) =>
      writer.kind === "csv" &&
      writer.columns === undefined &&
      (steps[of]!.schema === undefined || steps[of]!.mayHaveMoreFields),
  );
  return {
    ...(written.every(({ writer, sink }) => sink === undefined && isJoinable(writer)) && { cut }),
    ...(written.length > 0 && !scattersPairs && !headersMayDiffer && { cutIntoFiles: cut }),
  };
}
