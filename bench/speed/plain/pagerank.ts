/** PageRank in a plain program that holds the graph in memory: `node pagerank.js INPUT OUTPUT ROUNDS` */
import { readFileSync } from "node:fs";
import { writePairs } from "./write-pairs.js";

const [input = "", output = "", rounds = ""] = process.argv.slice(2);
const links = new Map<string, string[]>();
for (const line of readFileSync(input, "latin1").split("\n")) {
  const [from = "", to] = line.split(" ");
  if (to === undefined) continue;
  const known = links.get(from);
  if (known === undefined) links.set(from, [to]);
  else known.push(to);
}
let ranks = new Map([...links.keys()].map((page) => [page, 1]));
for (let round = 0; round < Number(rounds); round += 1) {
  const shares = new Map<string, number>();
  for (const [page, to] of links) {
    const rank = ranks.get(page);
    if (rank === undefined) continue;
    const share = rank / to.length;
    for (const each of to) shares.set(each, (shares.get(each) ?? 0) + share);
  }
  ranks = new Map([...shares].map(([page, share]) => [page, 0.15 + 0.85 * share]));
}
writePairs(
  output,
  [...ranks].map(([page, rank]) => [page, Math.floor(rank * 1e6 + Math.SQRT1_2)]),
);
