import { expect, it } from "vitest";
import { outputLines } from "../harness/fanfold-process.js";
import { Project } from "./project.js";

it("reads only the changed file again, and counts the words of all files", async () => {
  const project = new Project({
    "job.ts": `import { count, definePipeline, textLines } from "fanfold";
      export default definePipeline({ name: "words", inputs: { words: textLines() },
        plan: ({ words }) => ({ counts: words.map((word) => ({ word })).groupBy("word", { n: count() }) }) });`,
    "in/a": "elm\noak\n",
    "in/b": "fir\n",
  });
  await project.run({ workers: 1 });
  project.write({ "in/b": "oak\noak\n" });
  expect((await project.run({ workers: 1 })).tasks["words"]).toEqual({ reused: 1, "file changed": 1 });
  expect(outputLines(project.at("out/counts")).sort()).toEqual([
    '{"word":"elm","n":1}',
    '{"word":"oak","n":3}',
  ]);
});
