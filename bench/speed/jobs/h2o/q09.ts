/** The squared correlation of two columns for each of 10,000 pairs of a string and an integer. */
import { count, definePipeline, parquet, sum } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q09",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped
      .groupBy(["id2", "id4"], {
        n: count(),
        a: sum("v1"),
        b: sum("v2"),
        aa: sum(({ v1 }) => v1 * v1),
        bb: sum(({ v2 }) => v2 * v2),
        ab: sum(({ v1, v2 }) => v1 * v2),
      })
      .map(({ id2, id4, n, a, b, aa, bb, ab }) => ({
        id2,
        id4,
        r2: (n * ab - a * b) ** 2 / ((n * aa - a * a) * (n * bb - b * b)),
      }));
    return { answer: answer.write(parquet()) };
  },
});
