/** PageRank as Spark's own example has it: the rank of pages without links is lost. Ranks are written in millionths. */
import { collect, csv, definePipeline, sum, tsv } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-pagerank",
  inputs: {
    edges: csv({ header: ["from", "to"], delimiter: " ", fields: { from: "int32", to: "int32" } }),
  },
  plan({ edges }, { repeat, params }) {
    const links = edges.keyBy("from", "to").reduce("links", collect());
    const start = links.mapValues(() => 1);
    const ranks = repeat("ranks", start, Number(params["rounds"]), (last) =>
      links
        .join("links and ranks", last)
        .flatMap(([, [to, rank]]) => to.map((page) => ({ page, share: rank / to.length })))
        .keyBy("page", "share")
        .reduce("shares", sum())
        .mapValues((share) => 0.15 + 0.85 * share),
    );
    // Some ranks end in exactly half a millionth. Rounded at 0.5, they would depend on the order of the additions.
    return { ranks: ranks.mapValues((rank) => Math.floor(rank * 1e6 + Math.SQRT1_2)).write(tsv()) };
  },
});
