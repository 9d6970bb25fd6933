import { from } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { fields, summarized, upserted, written } from "./formats.mjs";

const table = "fanfold_features.result";

export const features = {
  "read-iceberg": summarized((size) => from(iceberg({ table: `fanfold_features.iceberg_${size}` })), {
    inputs: ["iceberg"],
  }),
  "write-iceberg": written("iceberg", () => iceberg({ table, fields })),
  "write-iceberg-upsert": upserted("iceberg", () => iceberg({ table, fields, upsert: ["id"] }), {
    share: 0.05,
  }),
};
