/** Which vertices hang together, whatever the direction of their edges: each with the least vertex of its component. */
import { collect, definePipeline, textLines, tsv } from "fanfold";
import { leastAlongEdges, verticesOf } from "./vertices.js";

export default definePipeline({
  name: "connected-components",
  inputs: { graph: textLines() },
  plan({ graph }, tools) {
    const edges = verticesOf(graph)
      .flatMap(([from, links]) => [
        { from, to: from },
        ...links.flatMap((to) => [
          { from, to },
          { from: to, to: from },
        ]),
      ])
      .keyBy("from", "to")
      .reduce("both ways", collect())
      .mapValues((links) => links.map((to) => ({ to, length: 0 })));
    const start = edges.keyBy(
      ([id]) => id,
      ([id]) => id,
    );
    return { components: leastAlongEdges(tools, edges, start).write(tsv()) };
  },
});
