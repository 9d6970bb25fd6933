import { collect, count, csv, defineAggregator, definePipeline, jsonLines, parquet } from "fanfold";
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

const people = csv({ fields: { id: "int32", zip: "int32", name: "string" } });

export const polygons = definePipeline({
  name: "polygons",
  inputs: { points: csv({ fields: { x: "number", y: "number" } }), zones: jsonLines() },
  plan: ({ points, zones }) => ({
    result: points
      .withFields({ cell: ({ x, y }) => cellOf(x, y) })
      .joinOn(
        zones.flatMap(({ zone, ring }) => cellsOf(ring).map((cell) => ({ cell, zone, ring }))),
        "cell",
      )
      .filter(({ ring, x, y }) => contains(ring, x, y))
      .groupBy("zone", { points: count() }),
  }),
});

export const duplicates = definePipeline({
  name: "duplicates",
  inputs: { people },
  plan({ people }) {
    const rows = people.map(({ id, zip, name }) => ({ id, zip, grams: bigrams(name) }));
    return {
      result: rows
        .joinOn(rows.rename({ id: "other", grams: "others" }), "zip")
        .filter((row) => row.id < row.other && jaccard(row.grams, row.others) > 0.5)
        .select("id", "other"),
    };
  },
});

const centroid = defineAggregator({
  initial: () => ({ count: 0, sums: new Float64Array(32) }),
  add: ({ count, sums }, { vector }) => ({ count: count + 1, sums: addTo(sums, vector) }),
  merge: (a, b) => ({ count: a.count + b.count, sums: addTo(a.sums, b.sums) }),
  finish: ({ count, sums }) => Array.from(sums, (sum) => sum / count),
});

export const kmeans = definePipeline({
  name: "kmeans",
  inputs: { vectors: jsonLines() },
  plan: ({ vectors }, { repeat, value }) => ({
    result: repeat("centres", value(firstCentres), 10, (centres) =>
      vectors
        .map(({ vector }, { centres }) => ({ cluster: nearest(centres, vector), vector }), { centres })
        .groupBy("cluster", { centre: centroid })
        .total("all", collect())
        .map((rows) => rows.toSorted((a, b) => a.cluster - b.cluster).map(({ centre }) => centre)),
    ),
  }),
});

const moment = defineAggregator({
  initial: newSketch,
  add: (sketch, { items }) => addToSketch(sketch, items),
  merge: addTo,
  finish: secondMoment,
});

export const sketches = definePipeline({
  name: "sketches",
  inputs: { baskets: jsonLines() },
  plan: ({ baskets }) => ({ result: baskets.groupBy("shop", { moment }) }),
});

export const pairs = definePipeline({
  name: "pairs",
  inputs: { purchases: csv({ fields: { user: "int32", item: "string" } }) },
  plan: ({ purchases }) => ({
    result: purchases
      .groupBy("user", { items: collect("item") })
      .flatMap(({ items }) => pairsOf(items))
      .groupBy(["a", "b"], { users: count() })
      .filter(({ users }) => users >= 100),
  }),
});

export const embeddings = definePipeline({
  name: "embeddings",
  inputs: { people },
  plan: ({ people }) => ({
    result: people
      .map(({ id, zip, name }) => ({ id, zip, vector: embed(name) }))
      .orderBy(["zip", "id"])
      .write(parquet()),
  }),
});
