import { join } from "node:path";
import { programs } from "../programs.mjs";

export default ({ name, folder }) => {
  const { chain, writes } = programs[name];
  const rows = chain((file) => join(folder, file));
  return writes ? rows.write(writes.writer()) : rows;
};
