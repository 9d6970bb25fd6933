import { defineJob, type Emit, inFolders, parquet } from "fanfold";

const fields = { day: "string", shop: "string", id: "bigint" } as const;

/** What the pipeline of `sales-in-folders.ts` has written of one day. */
export default defineJob({
  name: "shops-of-a-day",
  input: inFolders(["day"], parquet({ fields }), { only: { day: [new Date("2026-12-21")] } }),
  map({ day, shop, id }, emit: Emit<string, string>) {
    emit(`${day} ${shop}`, String(id));
  },
  output: parquet({ fields: { key: "string", id: "string" } }),
});
