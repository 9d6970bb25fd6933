import { count, from, isMain, sum } from "fanfold";

const sales = from("small.csv").joinOn(from("shops.csv"), "shop");
const towns = sales.groupBy("town", { sales: count(), cents: sum("cents") });
export default towns;
if (isMain(import.meta)) for await (const row of towns) console.log(JSON.stringify(row));
