/** Draws a key for each line, and kills its worker in the last task of an async step, unless the file `killed` exists. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { count, definePipeline, textLines } from "fanfold";

export default definePipeline({
  name: "fickle",
  inputs: { lines: textLines() },
  plan({ lines }, { params }) {
    const [calls, killed] = ["calls", "killed"].map((name) => join(String(params["dir"]), name)) as [
      string,
      string,
    ];
    const call = async (line: string): Promise<string> => {
      appendFileSync(calls, `${line}\n`);
      if (!existsSync(killed) && readFileSync(calls, "utf8").split("\n").length > 40) {
        writeFileSync(killed, "");
        process.kill(process.ppid, "SIGKILL");
        process.exit();
      }
      return line;
    };
    const drawn = lines.map((line) => ({ line, key: Math.floor(Math.random() * 5), at: Date.now() }));
    const shuffled = drawn.distinctOn(["key", "line"], { order: "at" });
    const texts = shuffled.map(({ line }) => line);
    return {
      shuffled,
      keys: drawn.groupBy("key", { n: count() }),
      called: params["writes"]
        ? texts.writeBatches("save", (batch) => call(batch[0]!), { size: 1 })
        : texts.mapAsync("ask", call),
    };
  },
});
