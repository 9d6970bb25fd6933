/** Rows without their duplicates. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet").distinct().write(parquet());
