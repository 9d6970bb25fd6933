import { appendFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { definePipeline, textLines, wholeFiles } from "fanfold";

/** A file's text says how it harms its decoder. Each call is noted in `params.calls`. */
export default definePipeline({
  name: "decode-files",
  inputs: { pages: wholeFiles() },
  plan: ({ pages }, { params }) => ({
    texts: pages
      .mapAsync(
        "decode",
        async ({ text }) => {
          appendFileSync(params["calls"]!, `${text}\n`);
          if (text.startsWith("crash")) process.kill(process.pid, "SIGKILL");
          if (text.startsWith("loop")) for (;;);
          // Nobody writes to this pipe, so opening it blocks a thread of the pool.
          if (text.startsWith("block")) await readFile(params["pipe"]!);
          // A death loses the last 20 ms of a journal. How many instant calls those hold would depend on the machine.
          await setTimeout(10);
          return text;
        },
        { concurrency: 8, timeout: "500ms" },
      )
      .write(textLines()),
  }),
});
