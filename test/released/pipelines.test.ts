/**
 * Pipelines written for 0f7a39b publish the same rows in the same order, both by today's plan and by the plan that the release
 * stored in its log. See `README.md` beside this file.
 */
import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { gunzipSync, gzipSync } from "node:zlib";
import type { LocalCluster, Plan, SubmitOptions } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";
import { sweep } from "../sweeps.js";
import { type Digests, digestsOf } from "./outputs/digests.js";
import { writePipelineInputs } from "./outputs/inputs.js";

const source = process.env["FANFOLD_RELEASED"];
const recordsFile: string = fileURLToPath(new URL("0f7a39b/pipelines.json.gz", import.meta.url));
const dir: string = mkdtempSync(join(tmpdir(), "fanfold-pipelines-"));

/** The outputs of the sample have every kind of step. Seed 13 sorts the rows of a function that may be costly. */
const seeds = sweep({
  sample: [0, 1, 13, 15, 16, 17, 18, 36, 38],
  full: Array.from({ length: 40 }, (_, seed) => seed),
});

/** The inputs of each pipeline. A number after the name is the seed. */
const runs: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "breadth-first-search": { graph: "graph.txt" },
  "connected-components": { graph: "graph.txt" },
  pagerank: { graph: "graph.txt" },
  "shortest-paths": { edges: "edges.txt" },
  "k-means": { points: "points.csv" },
  "linear-regression": { points: "points.csv" },
  "orders-with-customers": { orders: "orders.jsonl", customers: "customers.csv" },
  "shop-figures": { sales: "shops.csv" },
  "tf-idf": { texts: "books" },
  "top-words": { books: "books" },
  ...Object.fromEntries(seeds.map((seed) => [`random ${seed}`, { a: "a", b: "b" }])),
};

/** These seeds collect lists after a lost sort, and use up the rounds of a loop. */
const confirmed: Readonly<Record<string, Pick<SubmitOptions, "ignoreWarnings">>> = {
  "random 35": { ignoreWarnings: ["ORDER_LOST"] },
  "random 38": { ignoreWarnings: ["LOOP_UNFINISHED"] },
};

interface Published {
  readonly plan: Plan;
  readonly files: Digests;
}

let api: typeof import("fanfold") & typeof import("fanfold/internal");
let cluster: LocalCluster;
let submitted = 0;

beforeAll(async () => {
  cpSync(fileURLToPath(new URL("outputs/jobs/pipelines", import.meta.url)), join(dir, "jobs"), {
    recursive: true,
  });
  writePipelineInputs(join(dir, "in"));
  api =
    source === undefined
      ? { ...(await import("fanfold")), ...(await import("fanfold/internal")) }
      : await import(pathToFileURL(join(source, "dist/index.js")).href);
  cluster = await api.LocalCluster.start({ workers: 2, reuseProcesses: true, tempDir: dir });
});

afterAll(async () => {
  await cluster.close();
  rmSync(dir, { recursive: true, force: true });
});

/** Where a part file ends is not promised. This moves the border between the two of an output to the recorded one, if any line is that. */
function cutAsRecorded(out: string, recorded: Digests): void {
  for (const [name, digest] of Object.entries(recorded)) {
    if (!/part-00000\.(?:tsv|jsonl)$/.test(name)) continue;
    const [first, second] = [join(out, name), join(out, name.replace("part-00000", "part-00001"))];
    if (!existsSync(second)) continue;
    const lines = (readFileSync(first, "utf8") + readFileSync(second, "utf8")).split(/(?<=\n)/);
    const hash = createHash("sha256");
    let count = 0;
    while (count < lines.length && hash.copy().digest("hex") !== digest) hash.update(lines[count++]!);
    writeFileSync(first, lines.slice(0, count).join(""));
    writeFileSync(second, lines.slice(count).join(""));
  }
}

async function publish(name: string, recorded: Digests = {}, stored?: Plan): Promise<Published> {
  const [file, seed = "0"] = name.split(" ");
  submitted += 1;
  const out = join(dir, `out-${submitted}`);
  const inputs = Object.fromEntries(
    Object.entries(runs[name]!).map(([input, path]) => [input, join(dir, "in", path)]),
  );
  const options = { inputs, out, params: { seed }, reducers: 2, splitBytes: 3_000, ...confirmed[name] };
  const bundle = await api.bundleJob(join(dir, "jobs", `${file}.ts`));
  const { spec } = await api.prepareRun(bundle, options, { dir, collectRecords: false });
  const plan = stored ?? spec.plan;
  const target = { coordinators: [cluster.url], token: cluster.token };
  const client = await api.CoordinatorClient.connect(target);
  await client.request({ type: "putBundle", digest: bundle.digest, code: bundle.code });
  const answer = await client.request({ type: "submit", key: `run-${submitted}`, spec: { ...spec, plan } });
  client.close();
  if (answer.type !== "accepted") throw new Error(`unexpected answer ${answer.type}`);
  const run = new api.JobRun({ ...target, jobId: answer.jobId });
  await run.follow();
  await run.result();
  cutAsRecorded(out, recorded);
  return { plan, files: digestsOf(out, dir) };
}

if (source === undefined) {
  const released = JSON.parse(gunzipSync(readFileSync(recordsFile)).toString()) as Record<string, Published>;
  it.each(Object.keys(runs))("%s publishes what it did", async (name) => {
    const { plan, files } = released[name]!;
    const today = await publish(name, files);
    expect(today.files).toEqual(files);
    expect((await publish(name, files, plan)).files).toEqual(files);
  });
} else {
  it("records the plans and what they publish", async () => {
    expect(seeds, "set FANFOLD_SWEEPS=full").toHaveLength(40);
    const published: Record<string, Published> = {};
    for (const name of Object.keys(runs)) published[name] = await publish(name);
    writeFileSync(recordsFile, gzipSync(JSON.stringify(published)));
  });
}
