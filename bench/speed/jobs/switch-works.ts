/** Work for the switches that no query of db-benchmark or TPC-H is made for. The parameter `work` chooses one. */
import { count, definePipeline, max, parquet, running, sum } from "fanfold";
import { grouped, x } from "./h2o/tables.js";

const lineitem = parquet({ fields: { l_orderkey: "number", l_quantity: "number", l_comment: "string" } });

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "switch-works",
  inputs: { grouped, x, lineitem },
  plan({ grouped, x, lineitem }, { params }) {
    const byTime = { by: "id6", order: "v3" } as const;
    const works = {
      top: () => grouped.orderBy(["-v3"]).limit(100),
      regroup: () =>
        grouped
          .window(byTime, { total: running(sum("v1")) })
          .window(byTime, { highest: running(max("v2")) })
          .write(parquet()),
      summed: () =>
        x
          .keyBy(
            (row) => row.id3 % 500_000,
            (row) => row.id2,
          )
          .reduce("sums", sum()),
      range: () => lineitem.filter((row) => row.l_orderkey < 1000).select("l_quantity", "l_comment"),
      "reduced-sides": () =>
        x
          .keyBy("id3", "v1")
          .reduce("sums", sum())
          .join("both", x.keyBy("id3", "id2").reduce("highest", max<number>())),
      // Nine in ten rows have one key.
      skewed: () =>
        x
          .keyBy((row) => (row.id2 % 10 === 0 ? row.id3 : 0))
          .join(
            "skewed",
            grouped.groupBy(["id6"], { rows: count() }).keyBy((row) => row.id6 - 1),
          ),
    };
    return { answer: works[params["work"] as keyof typeof works]() };
  },
});
