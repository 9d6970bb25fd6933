/** The tables of db-benchmark: `grouped` for q01 to q10, and the others for the joins. */
import { parquet } from "fanfold";

export const grouped = parquet({
  fields: {
    id1: "string",
    id2: "string",
    id3: "string",
    id4: "int32",
    id5: "int32",
    id6: "int32",
    v1: "int32",
    v2: "int32",
    v3: "number",
  },
});

const keys = {
  id1: "int32",
  id2: "int32",
  id3: "int32",
  id4: "string",
  id5: "string",
  id6: "string",
} as const;

export const x = parquet({ fields: { ...keys, v1: "number" } });

export const small = parquet({ fields: { id1: "int32", id4: "string", v2: "number" } });

export const medium = parquet({
  fields: { id1: "int32", id2: "int32", id4: "string", id5: "string", v2: "number" },
});

export const big = parquet({ fields: { ...keys, v2: "number" } });
