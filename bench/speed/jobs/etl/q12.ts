/** A sort of a fifth as many rows, with 101 fields. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("wide.parquet").orderBy("ordered_at").write(parquet());
