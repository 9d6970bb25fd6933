/** The length of the shortest path from one vertex to each other one; `Infinity` where there is none. Lines are `from to length`. */
import { collect, definePipeline, min, splitFields, tsv } from "fanfold";
import { leastAlongEdges } from "./vertices.js";

export default definePipeline({
  name: "shortest-paths",
  inputs: { edges: splitFields({ delimiter: " ", fields: [0, 1, 2] }) },
  plan(inputs, tools) {
    const source = Number(tools.params["from"] ?? 1);
    const all = inputs.edges.map(([from, to, length]) => ({
      from: Number(from),
      to: Number(to),
      length: Number(length),
    }));
    const edges = all.keyBy("from").reduce("edges of a vertex", collect());
    const start = all
      .flatMap(({ from, to }) => [from, to])
      .keyBy(
        (id) => id,
        (id) => (id === source ? 0 : Number.POSITIVE_INFINITY),
      )
      .reduce("vertices", min());
    return { lengths: leastAlongEdges(tools, edges, start).write(tsv()) };
  },
});
