/** Parquet to JSON lines. */
import { jsonLines } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet").write(jsonLines());
