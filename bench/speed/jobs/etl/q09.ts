/** A sort of rows that have an object and a list. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("nested.parquet").orderBy("ordered_at").write(parquet());
