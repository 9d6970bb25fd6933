import { parquet } from "fanfold";
import { worksOn } from "./works.mjs";

export default ({ work, form }) => {
  const [rows, writer = parquet()] = worksOn(form)[work]();
  return { rows: rows.write(writer) };
};
