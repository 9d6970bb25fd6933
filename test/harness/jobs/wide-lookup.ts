import { appendFileSync } from "node:fs";
import { count, definePipeline, jsonLines, range, sum } from "fanfold";

/** Joins with a table of 4 MB, behind an async step that notes its calls. */
export default definePipeline({
  name: "wide-lookup",
  inputs: { sales: range(30_000), items: range(2_000) },
  plan({ sales, items }) {
    const table = items
      .mapAsync("describe", (item) => {
        appendFileSync(process.env["CALLS"]!, `${item}\n`);
        return { item, text: String(item % 7).padEnd(2_000) };
      })
      .broadcast();
    const totals = sales
      .map((amount) => ({ amount, item: amount % 2_500 }))
      .joinOn(table, "item", "left")
      .map(({ amount, text }) => ({ amount, kind: text?.trim() ?? "none" }))
      .groupBy("kind", { n: count(), amount: sum("amount") })
      .orderBy("kind");
    return { totals: totals.write(jsonLines()) };
  },
});
