/** Each order with its customer. */
import { from, parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet")
  .joinOn(from<{ customer_id: number }>("data/customers.parquet"), "customer_id")
  .write(parquet());
