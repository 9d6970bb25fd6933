/** In a real run, the aggregators are those of the job's bundle, which has its own copy of Fanfold's classes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

it("names the field, the file and the line of a value that an aggregator refuses", async () => {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "in.jsonl"), '{"shop":1,"net":2,"tax":3}\n{"shop":1,"net":2,"tax":"none"}\n');
  writeFileSync(
    join(cwd, "job.js"),
    `import { definePipeline, jsonLines, sum } from "fanfold";
    export default definePipeline({ name: "taxes", inputs: { sales: jsonLines() },
      plan: ({ sales }) => ({ totals: sales.groupBy("shop", { net: sum("net"), tax: sum("tax") }) }) });`,
  );
  const { stderr } = await fanfold(["run", "job.js", "in.jsonl", "--out", "out", "--max-attempts", "1"], {
    cwd,
  });
  expect(stderr).toMatch(/USER_CODE_FAILED: .*sum\(\) takes numbers.*, in the field "tax", at .*in\.jsonl/);
  expect(stderr).toMatch(/line 2|in\.jsonl:2/);
});
