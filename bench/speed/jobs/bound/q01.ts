/** Reads all columns of a wide table. */
import { definePipeline, parquet } from "fanfold";

export default definePipeline({
  name: "bound-q01",
  inputs: { wide: parquet<{ readonly number0: number }>() },
  plan: ({ wide }) => ({ answer: wide.filter(({ number0 }) => number0 < 100_000).write(parquet()) }),
});
