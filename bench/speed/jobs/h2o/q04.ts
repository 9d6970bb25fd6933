/** Three means for each of 100 integers. */
import { definePipeline, mean, parquet } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q04",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped.groupBy("id4", { v1: mean("v1"), v2: mean("v2"), v3: mean("v3") });
    return { answer: answer.write(parquet()) };
  },
});
