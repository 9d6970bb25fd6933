/** Each trade with the latest quote of its symbol. */
import { definePipeline, parquet } from "fanfold";
import { quotes, trades } from "./tables.js";

export default definePipeline({
  name: "windows-q02",
  inputs: { trades, quotes },
  plan: ({ trades, quotes }) => ({
    answer: trades.joinAsOf(quotes, { by: "symbol_id", on: "tick_id" }).write(parquet()),
  }),
});
