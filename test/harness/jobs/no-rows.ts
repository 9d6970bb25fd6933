import { arrow, csv, definePipeline, inFolders, parquet } from "fanfold";

const fields = { day: "string", amount: "number" } as const;

/** Writes the large amounts in each kind of table. */
export default definePipeline({
  name: "no-rows",
  inputs: { sales: csv({ fields }) },
  plan({ sales }) {
    const large = sales.filter(({ amount }) => amount > 100);
    return {
      text: large.select("day", "amount").write(csv()),
      days: large.write(inFolders(["day"], parquet({ fields }))),
      feather: large.write(arrow({ fields, compression: "zstd" })),
      unknown: large.map((row) => ({ ...row })).write(csv()),
    };
  },
});
