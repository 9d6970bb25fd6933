/** CSV to Parquet. */
import { parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("exported.csv").write(parquet());
