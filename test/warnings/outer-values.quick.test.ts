/** A job stops for a value that differs between its processes only if that value can reach the rows. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { explainJob } from "../../packages/fanfold/dist/index.js";
import { folderOf } from "../formats/guessed-files.js";

/** Returns the code with which planning the job stops. */
function stopOf(steps: string): Promise<unknown> {
  const dir = folderOf({
    "job.mjs": `import { count, from, range } from "fanfold";
      let n = 0;
      const stats = { bad: 0 };
      const rows = from(range(3));
      const stamped = rows.total("all", count()).map((all) => all + Date.now());
      export default ${steps};`,
  });
  return explainJob(join(dir, "job.mjs"), { failOnWarnings: true } as never).then(
    () => undefined,
    (error) => error.details?.warningCode ?? error,
  );
}

it.each([
  ["rows.map((row) => { if (++n % 1000 === 0) console.log(n); return row; })", undefined],
  ["rows.map((row) => { n += 1; stats.bad++; console.error(n, stats); return row; })", undefined],
  ["rows.map((row) => { n++; return { row, n }; })", "OUTER_STATE"],
  ["rows.filter(() => { if (n++ > 1) return false; return true; })", "OUTER_STATE"],
  ["rows.map((row) => { const own = {}; stats.bad = own.id = stats.bad + 1; return own; })", "OUTER_STATE"],
  ["{ stamped }", undefined],
  ["rows.map((row, { stamped }) => row + stamped, { stamped })", "NOT_DETERMINISTIC"],
])("%s stops with %s", async (steps, code) => {
  expect(await stopOf(steps)).toBe(code);
});
