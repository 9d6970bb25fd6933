/** All rows are one group, and most of them tie. Each function has to remember a large part of it. */
import { count, definePipeline, lead, max, median, parquet, rolling, sum } from "fanfold";

export default definePipeline({
  name: "huge-group",
  inputs: { rows: parquet({ fields: { id: "int32", step: "int32", x: "number", text: "string" } }) },
  plan: ({ rows }) => ({
    totals: rows
      .window(
        { order: "step" },
        {
          later: lead("id", 200_000),
          last: rolling(
            max(({ id }) => id % 99_991),
            { rows: 50_000 },
          ),
          near: rolling(count(), { range: 2 }),
        },
      )
      .groupBy([], {
        later: sum(({ x, later }) => x * (later ?? 0)),
        last: sum(({ x, last }) => x * last),
        near: sum("near"),
        below: median("x"),
        above: median(({ x }) => -x),
      })
      .write(parquet()),
  }),
});
