/** A sum and a mean for each of many strings. */
import { definePipeline, mean, parquet, sum } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q03",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped.groupBy("id3", { v1: sum("v1"), v3: mean("v3") });
    return { answer: answer.write(parquet()) };
  },
});
