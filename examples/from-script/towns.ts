/** The revenue of each town. This file is both a script and a job. */
import { count, from, isMain, sum } from "fanfold";

export default function towns({ least = "0" }: { readonly least?: string | undefined }) {
  return from("data/sales.csv")
    .filter(({ amount }) => amount >= Number(least))
    .joinOn(from("data/shops.csv"), "shop")
    .groupBy("town", { sales: count(), revenue: sum("amount") })
    .orderBy("-revenue");
}

if (isMain(import.meta)) await towns({ least: process.argv[2] }).show();
