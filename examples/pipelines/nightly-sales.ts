import { csv, definePipeline, inFolders, parquet, sum } from "fanfold";

/**
 * Adds one day to a table of revenue per day and shop, and reads only that day's orders. Running it again for a day corrects that day.
 *
 *     fanfold run nightly-sales.ts orders/day=2026-12-21 --out lake --mode replace-partitions
 */
export default definePipeline({
  name: "nightly-sales",
  inputs: { orders: inFolders(["day"], csv({ fields: { day: "date", shop: "string", amount: "number" } })) },
  plan({ orders }) {
    const revenue = orders.groupBy(["day", "shop"], { revenue: sum("amount") });
    const table = inFolders(["day"], parquet({ fields: { day: "date", shop: "string", revenue: "number" } }));
    return { revenue: revenue.write(table) };
  },
});
