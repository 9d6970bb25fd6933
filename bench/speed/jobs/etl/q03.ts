/** A folder for each country. */
import { inFolders, parquet } from "fanfold";
import { ordersIn } from "./tables.js";

export default ordersIn("orders.parquet").write(inFolders(["country"], parquet()));
