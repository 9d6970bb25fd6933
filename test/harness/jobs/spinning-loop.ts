import { writeFileSync } from "node:fs";
import { definePipeline, max, sum, textLines, tsv } from "fanfold";
import { spinUntilOpen } from "./spin.js";

/** A loop of up to 25 rounds that spins in its fourth, and ends after its fifth. */
export default definePipeline({
  name: "spinning-loop",
  inputs: { lines: textLines() },
  plan({ lines }, { repeat, params }) {
    const start = lines.map((line) => ({ line, n: 0 })).keyBy("line", "n");
    const grown = repeat("grow", start, 25, (last, round) => {
      const next = last.reduce("<b>add", sum()).mapValues((n) => {
        if (round === 4) {
          writeFileSync(`${params["gate"]}.reached`, "");
          spinUntilOpen(String(params["gate"]));
        }
        return n + 1;
      });
      const largest = next.map(([, n]) => n).total("largest", max());
      return { next, done: largest.map((n) => n === 5) };
    });
    return { grown: grown.write(tsv()) };
  },
});
