/** Jobs whose functions the planner cannot prove deterministic, and whose rows two stages need. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runJob } from "fanfold";
import { afterAll, expect, it } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "fanfold-unproven-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules/tickets"), { recursive: true });
writeFileSync(
  join(folder, "node_modules/tickets/index.js"),
  "exports.issue = () => String(Math.random()); exports.same = (x) => x; exports.link = (n) => new URL('https://a.example/' + n);",
);
const input = join(folder, "seats.jsonl");
writeFileSync(input, Array.from({ length: 1_500 }, (_, seat) => `{"seat":${seat},"meals":[]}\n`).join(""));

let jobs = 0;
async function run(plan: string, options = {}) {
  const [file, out] = [join(folder, `${++jobs}.mjs`), join(folder, `out-${jobs}`)];
  writeFileSync(
    file,
    `import { count, definePipeline, jsonLines } from "fanfold";
    import { issue, link, same } from "tickets";
    const own = () => crypto.randomUUID(), classes = { first: { fare: 2 } };
    export default definePipeline({ name: "seats", inputs: { seats: jsonLines() }, plan({ seats }, { params }) { ${plan} } });`,
  );
  const { warnings = [] } = await (
    await runJob(file, { inputs: input, out, workers: 1, failOnWarnings: false, ...options })
  ).result();
  const parts = readdirSync(join(out, "n")).filter((name) => name.startsWith("part-"));
  return { n: Number(parts.map((name) => readFileSync(join(out, "n", name), "utf8")).join("")), warnings };
}

const joined = (code: string, extra = "0", test = "true") => `
  const rows = seats.withFields({ code: ({ seat }) => (seat === 1301 ? ${code} : "none"), extra: ({ seat }) => ${extra} });
  return { n: rows.joinOn(rows.groupBy("code", { sold: count() }).broadcast(), "code").filter((row) => ${test}).select("seat").total("n", count()) };`;

it.each([
  ["ids of a helper", joined("own()")],
  ["ids of a package", joined("issue()")],
  ["ids that a package inspects", joined("issue()", "0", "same(row)")],
  ["one object twice", joined("issue() && 'a'", "Array(2).fill({})", "row.extra[0] === row.extra[1]")],
  ["a getter", joined("'a'", "({ n: 0, get next() { return this.n; } })", "++row.extra.n && row.extra.next")],
  [
    "one object twice, beside a helper that draws",
    joined("own() && 'a'", "Array(2).fill({})", "row.extra[0] === row.extra[1]"),
  ],
  ["instances", joined("'a'", "link(seat)", "row.extra.pathname.length > 1")],
  ["the groups of a match", joined("'a'", "same('ab').match(/(?<head>a)/)", "row.extra.groups.head")],
  ["constants", joined("'a'", "same(classes.first)", "row.extra === classes.first")],
])("a join keeps all rows that have %s, and does not warn", async (_what, plan) => {
  expect(await run(plan)).toEqual({ n: 1_500, warnings: [] });
});

it("warns of one differing row among rows that cannot be stored", async () => {
  expect((await run(joined("issue()", "link(seat)"))).warnings).toEqual([
    expect.stringContaining("Add persist()"),
  ]);
});

it("warns of a value that each task draws anew, unless a parameter gives it", async () => {
  const plan = `const trip = params.trip ?? own(); return { n: seats.map(() => trip).total("n", count()) };`;
  expect((await run(plan)).warnings).toEqual([expect.stringContaining("--set trip=")]);
  expect((await run(plan, { params: { trip: "a" } })).warnings).toEqual([]);
});
