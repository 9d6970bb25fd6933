/** Fifty rounds over the same rows. Counters say what the processes and the folder `dir` take in each round. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { definePipeline, sum, textLines, tsv } from "fanfold";
import { filesBelow } from "../files-below.js";

export default definePipeline({
  name: "many-rounds",
  inputs: { lines: textLines() },
  plan({ lines }, { repeat, params }) {
    const start = lines.keyBy(
      (line) => Number(line),
      (line) => Number(line),
    );
    let rounds = 0;
    const last = repeat("rounds", start, 50, (rows) => {
      rounds += 1;
      const round = rounds;
      return rows
        .map(([key, value], _side, { counters }) => {
          if (key === 0) {
            counters.add(`executor ${round}`, process.memoryUsage().rss);
            counters.add(`parent ${round}`, rssOf(process.ppid));
            counters.add(`disk ${round}`, bytesIn(String(params["dir"])));
          }
          return [key, value + 1] as const;
        })
        .keyBy(
          ([key]) => key,
          ([, value]) => value,
        )
        .reduce("sum", sum());
    });
    return { last: last.write(tsv()) };
  },
});

function rssOf(pid: number): number {
  const kibibytes = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return Number(kibibytes) * 1024;
}

/**
 * The worker renames the folders of a finished round before the next one starts, and removes them in the background. If
 * that removal never ends, neither does this call.
 */
function bytesIn(dir: string): number {
  let names = filesBelow(dir);
  while (names.some((name) => name.includes("discarded-"))) names = filesBelow(dir);
  return names.reduce((total, name) => {
    const stats = statSync(join(dir, name), { throwIfNoEntry: false });
    return total + (stats?.isFile() === true ? stats.size : 0);
  }, 0);
}
