/** The orders of each customer as a list, in JSON lines. */
import { collect, jsonLines } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet")
  .groupBy("customer_id", { bought: collect(({ sku, quantity, total }) => ({ sku, quantity, total })) })
  .write(jsonLines());
