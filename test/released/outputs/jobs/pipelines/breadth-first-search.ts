/** How many edges lead from one vertex to each other one; `Infinity` where none do. */
import { definePipeline, textLines, tsv } from "fanfold";
import { leastAlongEdges, verticesOf } from "./vertices.js";

export default definePipeline({
  name: "breadth-first-search",
  inputs: { graph: textLines() },
  plan({ graph }, tools) {
    const from = Number(tools.params["from"] ?? 1);
    const vertices = verticesOf(graph);
    const edges = vertices.mapValues((links) => links.map((to) => ({ to, length: 1 })));
    const start = vertices.keyBy(
      ([id]) => id,
      ([id]) => (id === from ? 0 : Number.POSITIVE_INFINITY),
    );
    return { steps: leastAlongEdges(tools, edges, start).write(tsv()) };
  },
});
