/**
 * PageRank: what a random walk that follows links, and now and then begins anew, comes past (Page, Brin, Motwani and Winograd, 1999). The
 * rank of pages without links is shared out among all.
 */
import { count, definePipeline, sum, textLines, tsv } from "fanfold";
import { verticesOf } from "./vertices.js";

const damping = 0.85;

export default definePipeline({
  name: "pagerank",
  inputs: { graph: textLines() },
  plan({ graph }, { repeat, params }) {
    const links = verticesOf(graph);
    const n = links.total("pages", count());
    const start = links.mapValues((_links, { n }) => 1 / n, { n });
    const ranks = repeat("ranks", start, Number(params["rounds"] ?? 10), (last) => {
      const state = links.join("links and ranks", last);
      const lost = state
        .filter(([, [to]]) => to.length === 0)
        .map(([, [, rank]]) => rank)
        .total("lost", sum());
      const shares = state
        .flatMap(([, [to, rank]]) => to.map((page) => ({ page, share: rank / to.length })))
        .keyBy("page", "share")
        .reduce("shares", sum());
      return last
        .join("new ranks", shares, "left")
        .mapValues(([, share = 0], { n, lost }) => (1 - damping) / n + damping * (share + lost / n), {
          n,
          lost,
        });
    });
    return { ranks: ranks.write(tsv()) };
  },
});
