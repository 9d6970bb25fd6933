/** The exact median and the standard deviation for each of 10,000 pairs of integers. `quantiles()` would be approximate. */
import { collect, definePipeline, parquet } from "fanfold";
import { grouped } from "./tables.js";

function median(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

function deviation(values: readonly number[]): number {
  const mean = values.reduce((total, value) => total + value, 0) / values.length;
  return Math.sqrt(values.reduce((total, value) => total + (value - mean) ** 2, 0) / (values.length - 1));
}

export default definePipeline({
  name: "h2o-q06",
  inputs: { grouped },
  plan({ grouped }) {
    const answer = grouped
      .groupBy(["id4", "id5"], { values: collect("v3") })
      .map(({ id4, id5, values }) => ({ id4, id5, median_v3: median(values), sd_v3: deviation(values) }));
    return { answer: answer.write(parquet()) };
  },
});
