/** A sort by time. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet").orderBy("ordered_at").write(parquet());
