/** JSON lines to Parquet. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("logged.jsonl").write(parquet());
