/** A sum for each of 10,000 pairs of strings. */
import { definePipeline, parquet, sum } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q02",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped.groupBy(["id1", "id2"], { v1: sum("v1") });
    return { answer: answer.write(parquet()) };
  },
});
