/** A loop of 20 rounds that notes each row that it moves. In round 10, one task waits for the file `go`. */
import { appendFileSync, existsSync, writeSync } from "node:fs";
import { definePipeline, first, textLines, tsv } from "fanfold";

export default definePipeline({
  name: "noted-rounds",
  inputs: { lines: textLines() },
  plan({ lines }, { repeat, params }) {
    const dir = String(params["dir"]);
    const start = lines
      .map((text) => ({ id: Number(text), round: 0 }))
      .keyBy("id", "round")
      .reduce("start", first());
    const moved = repeat("moved", start, 20, (last) =>
      last
        .map(([id, before]) => {
          const round = before + 1;
          appendFileSync(`${dir}/notes`, `${round} ${id}\n`);
          if (round === 10 && id === 9) {
            writeSync(1, "waiting in round 10\n");
            while (!existsSync(`${dir}/go`)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
          }
          return { id: id + 1, round };
        })
        .keyBy("id", "round")
        .reduce("by id", first()),
    );
    return { moved: moved.write(tsv()) };
  },
});
