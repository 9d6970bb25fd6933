/** `node scripts.mjs NAME OUT`: each job as a plain script that keeps everything in memory. */
import { readFileSync, writeFileSync } from "node:fs";
import {
  addTo,
  addToSketch,
  bigrams,
  cellOf,
  cellsOf,
  contains,
  embed,
  firstCentres,
  jaccard,
  nearest,
  newSketch,
  pairsOf,
  secondMoment,
} from "./functions.mjs";

const lines = (path) => readFileSync(path, "utf8").trimEnd().split("\n");

function* csv(path) {
  for (const line of lines(path).slice(1)) yield line.split(",");
}

function* json(path) {
  for (const line of lines(path)) yield JSON.parse(line);
}

const entry = (map, key, make = () => []) => map.get(key) ?? map.set(key, make()).get(key);

const scripts = {
  polygons() {
    const [grid, counts] = [new Map(), new Map()];
    for (const zone of json("zones.jsonl"))
      for (const cell of cellsOf(zone.ring)) entry(grid, cell).push(zone);
    for (const cells of csv("points.csv")) {
      const x = Number(cells[0]);
      const y = Number(cells[1]);
      for (const { zone, ring } of grid.get(cellOf(x, y)) ?? [])
        if (contains(ring, x, y)) counts.set(zone, (counts.get(zone) ?? 0) + 1);
    }
    return [...counts].map(([zone, points]) => ({ zone, points }));
  },
  duplicates() {
    const [blocks, found] = [new Map(), []];
    for (const [id, zip, name] of csv("people.csv"))
      entry(blocks, zip).push({ id: Number(id), grams: bigrams(name) });
    for (const block of blocks.values())
      for (const a of block)
        for (const b of block)
          if (a.id < b.id && jaccard(a.grams, b.grams) > 0.5) found.push({ id: a.id, other: b.id });
    return found;
  },
  kmeans() {
    const rows = [...json("vectors.jsonl")];
    let centres = firstCentres;
    for (let round = 0; round < 10; round++) {
      const states = centres.map(() => ({ count: 0, sums: new Float64Array(32) }));
      for (const { vector } of rows) {
        const state = states[nearest(centres, vector)];
        state.count++;
        addTo(state.sums, vector);
      }
      centres = states
        .filter(({ count }) => count > 0)
        .map(({ count, sums }) => Array.from(sums, (sum) => sum / count));
    }
    return [centres];
  },
  sketches() {
    const shops = new Map();
    for (const { shop, items } of json("baskets.jsonl")) addToSketch(entry(shops, shop, newSketch), items);
    return [...shops].map(([shop, sketch]) => ({ shop, moment: secondMoment(sketch) }));
  },
  pairs() {
    const [users, counts] = [new Map(), new Map()];
    for (const [user, item] of csv("purchases.csv")) entry(users, user).push(item);
    for (const items of users.values())
      for (const { a, b } of pairsOf(items)) entry(counts, `${a} ${b}`, () => ({ a, b, users: 0 })).users++;
    return [...counts.values()].filter(({ users }) => users >= 100);
  },
  /** Writes raw floats, which is less work than the job's Parquet. */
  embeddings() {
    const rows = Array.from(csv("people.csv"), ([id, zip, name]) => ({
      id: Number(id),
      zip: Number(zip),
      vector: embed(name),
    }));
    return Buffer.concat(
      rows.sort((a, b) => a.zip - b.zip || a.id - b.id).map(({ vector }) => Buffer.from(vector.buffer)),
    );
  },
};

const result = scripts[process.argv[2]]();
writeFileSync(
  process.argv[3],
  Array.isArray(result) ? result.map((row) => `${JSON.stringify(row)}\n`).join("") : result,
);
