/** PageRank in 25 rounds. The fourth waits while the file `hold` exists, so that the loop can be seen under way. */
import { existsSync } from "node:fs";
import { count, definePipeline, sum, textLines, tsv } from "fanfold";

const damping = 0.85;
const heldRound = 4;

function waitWhile(path: string): void {
  while (existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
}

export default definePipeline({
  name: "pagerank",
  inputs: { graph: textLines() },
  plan({ graph }, { repeat, params: { rounds = "25", hold = "" } }) {
    const links = graph
      .map((line) => line.split(" ").map(Number))
      .map(([page = 0, ...to]) => ({ page, to }))
      .keyBy("page", "to");
    const pages = links.total("pages", count());
    const start = links.mapValues((_to, { pages }) => 1 / pages, { pages });
    const ranks = repeat("ranks", start, Number(rounds), (last, round) => {
      const shares = links
        .join("follow links", last)
        .flatMap(([page, [to, rank]]) => {
          if (round === heldRound && page === 0) waitWhile(hold);
          return to.map((target) => ({ target, share: rank / to.length }));
        })
        .keyBy("target", "share")
        .reduce("sum shares", sum());
      return last
        .join("new ranks", shares, "left")
        .mapValues(([, share = 0], { pages }) => (1 - damping) / pages + damping * share, { pages });
    });
    return { ranks: ranks.sortBy("highest first", ([, rank]) => rank, "descending").write(tsv()) };
  },
});
