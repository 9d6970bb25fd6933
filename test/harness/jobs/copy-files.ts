import { basename } from "node:path";
import { definePipeline, wholeFiles } from "fanfold";

export default definePipeline({
  name: "copy-files",
  inputs: { files: wholeFiles({ as: "bytes" }) },
  plan: ({ files }, { params }) => ({
    copies: files
      .map(({ path, bytes }) => ({ path: params["names"]![Number.parseInt(basename(path), 10)], bytes }))
      .write(wholeFiles()),
  }),
});
