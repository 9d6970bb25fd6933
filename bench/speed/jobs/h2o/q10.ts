/** A sum and a count by six columns, which makes almost every row a group of its own. */
import { count, definePipeline, parquet, sum } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q10",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped.groupBy(["id1", "id2", "id3", "id4", "id5", "id6"], {
      v3: sum("v3"),
      count: count(),
    });
    return { answer: answer.write(parquet()) };
  },
});
