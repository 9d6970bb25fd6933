/** Text tables that a release before 0.4.0 wrote, with numbers and days in the forms of that time. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, outputLines, tempFolder } from "../harness/fanfold-process.js";

function store(out: string, contents: Record<string, string>, isPublished = true): void {
  const files = Object.entries(contents).map(([name, text]) => {
    mkdirSync(dirname(join(out, name)), { recursive: true });
    writeFileSync(join(out, name), text);
    const sha256 = createHash("sha256").update(text).digest("hex");
    return { name, bytes: text.length, records: 1, sha256, stage: "map", task: 0, attempt: 1, jobId: "jold" };
  });
  const head = { fanfold: "0.1.0", jobId: "jold", jobName: "nightly", createdAt: "2026-06-01T00:00:00.000Z" };
  const manifest = { ...head, mode: "append", files, counters: {}, totals: {} };
  if (isPublished) writeFileSync(join(out, "_SUCCESS"), JSON.stringify(manifest));
}

async function run(cwd: string, job: string, line: string): Promise<void> {
  const imports = 'import { csv, definePipeline, inFolders, jsonLines, values } from "fanfold";';
  writeFileSync(
    join(cwd, "job.mjs"),
    `${imports} export default definePipeline({ name: "nightly", ${job} });`,
  );
  const { exitCode, stderr } = await fanfold(["run", "job.mjs", ...line.split(" "), "--workers", "1"], {
    cwd,
  });
  expect(exitCode, stderr).toBe(0);
}

it("reads their large numbers as numbers, also after an update, and the same digits elsewhere as bigints", async () => {
  const dir = tempFolder();
  const files = {
    "stars/sky=north/part-jold-00000.jsonl": `${JSON.stringify({ far: { metres: [4.0113e18 + 512] } })}\n`,
  };
  store(join(dir, "own"), files);
  store(join(dir, "foreign"), files, false);
  const star = '{ sky: "south", far: { metres: [8.1e19 + 16384] } }';
  const append = `inputs: { stars: values([${star}]) }, plan: ({ stars }) => ({ stars: stars.write(inFolders(["sky"], jsonLines())) })`;
  const read =
    "inputs: { stars: jsonLines() }, plan: ({ stars }) => ({ types: stars.map(({ far }) => typeof far.metres[0]) })";
  await run(dir, read, "own/stars foreign/stars --out before");
  expect(outputLines(join(dir, "before/types")).sort()).toEqual(['"bigint"', '"number"']);
  await run(dir, append, "--out own --mode append");
  await run(dir, read, "own/stars --out after");
  expect(outputLines(join(dir, "after/types"))).toEqual(['"number"', '"number"']);
});

it("gives each column of days in a CSV table the form that it already has", async () => {
  const dir = tempFolder();
  store(join(dir, "out"), {
    "loans/part-jold-00000.csv": "lent;due;back\n2026-05-01T00:00:00.000Z;2026-05-29;\n",
    "loans/part-jold-00001.csv":
      "lent;due;back\n2026-05-02T00:00:00.000Z;2026-05-30;2026-05-09T00:00:00.000Z\n",
  });
  writeFileSync(join(dir, "new.csv"), "lent,due,back\n2026-06-01,2026-06-29,2026-06-03\n");
  const job = `inputs: { loans: csv({ fields: { lent: "date", due: "date", back: "date?" } }) },
    plan: ({ loans }) => ({ loans: loans.write(csv({ delimiter: ";" })), fresh: loans.write(csv()) })`;
  await run(dir, job, "new.csv --out out --mode append");
  const added = (table: string): string[] => {
    const [name] = readdirSync(join(dir, "out", table)).filter((each) => !each.includes("jold"));
    return outputLines(join(dir, "out", table), name).slice(1);
  };
  expect(added("loans")).toEqual(["2026-06-01T00:00:00.000Z;2026-06-29;2026-06-03T00:00:00.000Z"]);
  expect(added("fresh")).toEqual(["2026-06-01,2026-06-29,2026-06-03"]);
});
