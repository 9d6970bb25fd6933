import { appendFileSync } from "node:fs";
import { definePipeline, jsonLines } from "fanfold";

/** Squares numbers, and notes each call in the file `calls`. */
export default definePipeline({
  name: "noted-calls",
  inputs: { numbers: jsonLines<number>() },
  plan: ({ numbers }, { params }) => ({
    squares: numbers.mapAsync(
      "square",
      async (n) => {
        appendFileSync(params["calls"]!, `${n}\n`);
        return n * n;
      },
      { concurrency: 8, cache: { version: "1" } },
    ),
  }),
});
