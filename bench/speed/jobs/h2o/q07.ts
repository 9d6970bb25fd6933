/** A maximum minus a minimum for each of many strings. */
import { definePipeline, max, min, parquet } from "fanfold";
import { grouped } from "./tables.js";

export default definePipeline({
  name: "h2o-q07",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped
      .groupBy("id3", { high: max("v1"), low: min("v2") })
      .map(({ id3, high, low }) => ({ id3, range_v1_v2: high - low }));
    return { answer: answer.write(parquet()) };
  },
});
