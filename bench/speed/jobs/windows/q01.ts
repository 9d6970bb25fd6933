/** A running total and the previous value, for each symbol. */
import { definePipeline, lag, parquet, running, sum } from "fanfold";
import { trades } from "./tables.js";

export default definePipeline({
  name: "windows-q01",
  inputs: { trades },
  plan({ trades }) {
    const answer = trades.window(
      { by: "symbol_id", order: "tick_id" },
      { total: running(sum("amount")), previous: lag("amount") },
    );
    return { answer: answer.write(parquet()) };
  },
});
