/** Sums both columns of the table that `to-folders.ts` writes. */
import { csv, defineJob, inFolders, sum, tsv } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a job is its file's default export.
export default defineJob({
  name: "from-all-folders",
  input: inFolders(["id"], csv({ fields: { id: "number", twice: "number" } })),
  map(row, emit: (key: string, value: number) => void) {
    emit("id", row.id);
    emit("twice", row.twice);
  },
  reduce: sum(),
  output: tsv(),
});
