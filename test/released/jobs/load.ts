import { definePipeline, delta, newFiles, textLines } from "fanfold";

export default definePipeline({
  name: "load",
  inputs: { lines: newFiles(textLines()) },
  plan: ({ lines }) => ({
    lines: lines
      .mapAsync("wrap", async (line) => ({ line }), { cache: { version: "1" } })
      .write(delta({ fields: { line: "string" } })),
  }),
});
