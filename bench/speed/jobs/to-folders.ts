/** Writes each number to a folder of its own, all in one parent. */
import { csv, definePipeline, inFolders, textLines } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a job is its file's default export.
export default definePipeline({
  name: "to-folders",
  inputs: { numbers: textLines() },
  plan: ({ numbers }) => ({
    table: numbers
      .map((line) => ({ id: Number(line), twice: 2 * Number(line) }))
      .write(inFolders(["id"], csv())),
  }),
});
