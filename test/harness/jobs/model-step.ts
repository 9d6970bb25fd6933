import { appendFileSync } from "node:fs";
import { definePipeline, textLines } from "fanfold";

export default definePipeline({
  name: "model-step",
  inputs: { texts: textLines() },
  plan: ({ texts }, { params }) => ({
    loud: texts.mapAsync("embed", (text) => text.toUpperCase(), {
      concurrency: Number(params["concurrency"]),
      cache: { version: "1" },
      open: () => appendFileSync(params["log"]!, "open\n"),
    }),
  }),
});
