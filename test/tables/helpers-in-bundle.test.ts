import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { definePipeline, jsonLines, runJob } from "fanfold";
import { testJob } from "fanfold/testing";
import { expect, it, onTestFinished } from "vitest";
import { compile } from "../../packages/dataflow/dist/index.js";
import { pipelinePart } from "../../packages/fanfold/dist/submission/pipeline-spec.js";

const job = `
import { definePipeline, jsonLines, list, struct } from "fanfold";
const parseFloat = (row) => (row.id += 10);
const known = [];
const isNew = (id) => !known.includes(id) && known.push(id) > 0;
const flag = (leg) => (leg.isLate = true);
const isKnown = (leg) => leg.on !== undefined;
const reader = jsonLines({ fields: { id: "int32", legs: list(struct({ on: "date" })) } });
export default definePipeline({
  name: "trips",
  inputs: { a: reader, b: reader },
  plan({ a, b }) {
    const isNaN = (row) => (row.id += 100);
    return {
      raised: a.map((row) => parseFloat(row)),
      higher: a.map((row) => isNaN(row)),
      ids: a.map((row) => row.id),
      first: b.filter((row) => isNew(row.id)).orderBy("id").map((row) => row.id),
      flagged: b.filter((row) => row.id === 1 && row.legs.every(flag)),
      dated: b.filter((row) => row.id === 1 && row.legs.every(isKnown)),
    };
  },
});`;

it("sees through helpers that have state, are passed by name, or are named like globals", async () => {
  const folder = mkdtempSync(join(tmpdir(), "fanfold-helpers-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, input, out] = [join(folder, "job.mjs"), join(folder, "in.jsonl"), join(folder, "out")];
  writeFileSync(file, job);
  writeFileSync(input, [2, 1, 2].map((id) => `{"id":${id},"legs":[{"on":"2024-05-06"}]}\n`).join(""));
  const run = await runJob(file, { inputs: { a: input, b: input }, out, workers: 1, reducers: 2 });
  await run.result();
  const textOf = (name: string): string =>
    readdirSync(join(out, name))
      .filter((part) => part.startsWith("part-"))
      .map((part) => readFileSync(join(out, name, part), "utf8"))
      .join("");
  expect(["ids", "first"].map(textOf)).toEqual(["2\n1\n2\n", "1\n2\n"]);
  expect(textOf("flagged")).toContain('"isLate":true');
  // A helper that only reads leaves the declared types to the writer.
  expect(textOf("dated")).toBe('{"id":1,"legs":[{"on":"2024-05-06"}]}\n');
});

it("stops if the sample of a plain job changes the state of its map", async () => {
  const folder = mkdtempSync(join(tmpdir(), "fanfold-helpers-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "job.mjs");
  writeFileSync(
    file,
    `import { count, defineJob, range, rangePartitioner } from "fanfold";
    let number = 0;
    export default defineJob({ name: "n", input: range(3), map: (_, emit) => emit(number++, 1), reduce: count(), partitioner: rangePartitioner() });`,
  );
  await expect(runJob(file, { out: join(folder, "out"), workers: 1 })).rejects.toThrow("more than once");
});

const met = new Set<number>();
const firsts = definePipeline({
  name: "firsts",
  inputs: { ids: jsonLines<number>() },
  plan: ({ ids }) => ({ ids: ids.filter((id) => met.size < met.add(id).size).sortBy("s", (id) => id) }),
});

it("runs a filter with state once before a sort, without a bundle", async () => {
  expect((await testJob(firsts, { records: { ids: [2, 1, 2] } })).outputs.ids).toEqual([1, 2]);
});

it.each([true, false])("keeps the stages of a resumed sort (recomputed: %s)", async (recomputesAll) => {
  const code = compile(firsts, {});
  const earlier = code.plan({ recomputesAll });
  const given = { inputs: "in", records: new Map(), params: {}, bundle: new Uint8Array() };
  const { plan } = await pipelinePart(firsts, code, {
    ...given,
    earlier,
    skipsRecords: false,
    setsPartitions: false,
    isIncremental: false,
  });
  expect(plan.stages).toEqual(earlier.stages);
});
