/** The latest order of each customer. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet")
  .distinctOn("customer_id", { order: "-ordered_at" })
  .write(parquet());
