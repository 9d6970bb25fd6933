import { csv, definePipeline, inFolders, parquet } from "fanfold";

/** Sales as Parquet, in folders by day. */
export default definePipeline({
  name: "sales-in-folders",
  inputs: { sales: csv({ fields: { day: "string", shop: "string", id: "bigint" } }) },
  plan({ sales }) {
    return { sales: sales.write(inFolders(["day"], parquet())) };
  },
});
