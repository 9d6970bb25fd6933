import { count, from, sum } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";
import { written } from "./formats.mjs";

const share = 0.2;
const read = (chain) => ({
  rows: (size) => chain(from(postgres({ table: `fanfold_features.postgres_${size}` }))),
  inputs: ["postgres"],
  writes: "array",
  share,
});
const loaded = (onto, options) =>
  written("postgres", () => postgresSink({ table: "fanfold_features.result", ...options }), {
    sql: undefined,
    onto,
    share,
  });

export const features = {
  "read-postgres": read((rows) => rows.groupBy("kind", { n: count(), v: sum("cents") })),
  "read-postgres-filter": read((rows) => rows.filter(({ id }) => id < 10).select("id", "note")),
  "write-postgres": loaded("nothing"),
  "write-postgres-upsert": loaded("changes", { upsert: ["id"] }),
};
