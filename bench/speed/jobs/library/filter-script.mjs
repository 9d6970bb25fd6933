import { createReadStream } from "node:fs";
import { parse } from "csv-parse";

const banned = new Set(["user 7", "user 8"]);
const shops = new Map();
for await (const sale of createReadStream("large.csv").pipe(parse({ columns: true }))) {
  if (Number(sale.cents) < 500 || banned.has(sale.user)) continue;
  if (!shops.has(sale.shop)) shops.set(sale.shop, { shop: Number(sale.shop), sales: 0, cents: 0 });
  const shop = shops.get(sale.shop);
  shop.sales += 1;
  shop.cents += Number(sale.cents);
}
for (const row of shops.values()) console.log(JSON.stringify(row));
