/** Each order with the customer's running total and previous price. */
import { lag, parquet, running, sum } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet")
  .window(
    { by: "customer_id", order: "ordered_at" },
    { spent: running(sum("total")), previous: lag("price") },
  )
  .write(parquet());
