import { appendFileSync } from "node:fs";
import { type AnyPipeline, definePipeline, textLines } from "fanfold";

const job: AnyPipeline = definePipeline({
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
export default job;
