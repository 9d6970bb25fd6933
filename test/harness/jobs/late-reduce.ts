/** Its second stage waits for a worker that has `last`, so its map outputs stay needed until then. */
import { count, definePipeline, textLines } from "fanfold";

export default definePipeline({
  name: "late-reduce",
  inputs: { lines: textLines() },
  plan({ lines }) {
    const counts = lines.map((line) => ({ line })).groupBy("line", { times: count() });
    return { counts: counts.map(({ line, times }) => [line, times]).needs({ last: 1 }) };
  },
});
