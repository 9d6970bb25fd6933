/** Loads events into a table by key, into a table of all events, and into plain files. `--set database=1` adds PostgreSQL. */
import { definePipeline, delta, jsonLines, newFiles } from "fanfold";
import { postgresSink } from "fanfold/postgres";

const fields = { id: "bigint", updated: "int32", title: "string", team: "string" } as const;
const merged = { upsert: ["id"], newer: "updated", deleteIf: "erased" } as const;

export default definePipeline({
  name: "load-issues",
  inputs: { events: newFiles(jsonLines({ fields: { ...fields, erased: "boolean?" } })) },
  plan({ events }, { params }) {
    const { titles, rest: erasures } = events.split({ titles: (event) => event.erased !== true });
    const partitionBy = params["partitioned"] ? (["team"] as const) : [];
    const rows = { id: "bigint PRIMARY KEY", updated: "int", title: "text", team: "text" };
    const upkeep = params["upkeep"] ? { compact: true, vacuum: "1h" } : {};
    return {
      issues: events.write(delta({ fields, ...merged, partitionBy, ...upkeep })),
      history: titles.select("title").write(delta({ fields: { title: "string" }, ...upkeep })),
      erasures: erasures.select("title"),
      ...(params["database"] && {
        current: events.write(postgresSink({ table: "issues", create: rows, ...merged })),
        log: events.select("title").write(postgresSink({ table: "log", create: { title: "text" } })),
      }),
    };
  },
});
