/** Moves all rows to other keys in each of 50 rounds, and notes the disk and memory that are in use meanwhile. */
import { spawnSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { definePipeline, first, textLines, tsv } from "fanfold";

function noteUse(dir: string): void {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
  const disk = 1024 * Number.parseInt(spawnSync("du", ["-sk", `${dir}/temp`]).stdout.toString(), 10);
  appendFileSync(`${dir}/use`, `${JSON.stringify({ disk, heap: process.memoryUsage().heapUsed })}\n`);
}

export default definePipeline({
  name: "long-loop",
  inputs: { lines: textLines() },
  plan({ lines }, { repeat, params }) {
    const start = lines
      .map((text) => ({ id: Number(text), text }))
      .keyBy("id", "text")
      .reduce("start", first());
    const moved = repeat("moved", start, 50, (last) =>
      last
        .map(([id, text]) => {
          if (Number(text) === 0) noteUse(String(params["dir"]));
          return { id: id + 1, text };
        })
        .keyBy("id", "text")
        .reduce("by id", first()),
    );
    return { moved: moved.write(tsv()) };
  },
});
