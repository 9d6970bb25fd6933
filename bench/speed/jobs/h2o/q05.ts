/** Three sums for each of many integers. */
import { definePipeline, parquet, sum } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q05",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped.groupBy("id6", { v1: sum("v1"), v2: sum("v2"), v3: sum("v3") });
    return { answer: answer.write(parquet()) };
  },
});
