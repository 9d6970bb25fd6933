/** A sum for each of 100 strings. */
import { definePipeline, parquet, sum } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q01",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped.groupBy("id1", { v1: sum("v1") });
    return { answer: answer.write(parquet()) };
  },
});
