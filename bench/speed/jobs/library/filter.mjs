import { count, from, sum } from "fanfold";

const banned = new Set(["user 7", "user 8"]);
const shops = from("large.csv")
  .filter((sale) => sale.cents >= 500 && !banned.has(sale.user))
  .groupBy("shop", { sales: count(), cents: sum("cents") });
for await (const row of shops) console.log(JSON.stringify(row));
