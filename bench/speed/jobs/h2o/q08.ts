/** The two largest values for each of many integers. */
import { definePipeline, parquet, topK } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q08",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped
      .keyBy("id6", "v3")
      .reduce("largest two", topK(2))
      .flatMap(([id6, largest]) => largest.map((largest2_v3) => ({ id6, largest2_v3 })));
    return { answer: answer.write(parquet()) };
  },
});
