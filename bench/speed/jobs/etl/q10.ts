/** Parquet to JSON lines, where a bigint is a string. */
import { jsonLines } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet").write(jsonLines());
