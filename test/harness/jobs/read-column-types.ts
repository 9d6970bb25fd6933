import { arrow, definePipeline, parquet } from "fanfold";
import { fields } from "./write-column-types.js";

export default definePipeline({
  name: "read-column-types",
  inputs: { arrow: arrow({ fields }), parquet: parquet({ fields }) },
  plan: (tables) => ({
    arrow: tables.arrow.map((row) => ({ ...row, vector: [...row.vector] })),
    parquet: tables.parquet.map((row) => ({ ...row, vector: [...row.vector] })),
  }),
});
