/**
 * Jobs written for the released version publish the same bytes: see `README.md` beside this file. With FANFOLD_RELEASED, the folder of a
 * built checkout of that version, its functions run the jobs, and what they publish is written down.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { LocalCluster, SubmitOptions } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Digests, digestsOf } from "./outputs/digests.js";
import { writeInputs } from "./outputs/inputs.js";

const source = process.env["FANFOLD_RELEASED"];
const checkout: string = fileURLToPath(new URL("../../", import.meta.url));
const digestsFile: string = fileURLToPath(new URL("e699c5b/outputs.json", import.meta.url));
/** Outside of the checkout, where `import "fanfold"` is the copy that runs the job. */
const dir: string = mkdtempSync(join(tmpdir(), "fanfold-outputs-"));

/** What each job reads. */
const runs: Readonly<Record<string, SubmitOptions>> = {
  "word-count": { inputs: "text" },
  "count-words": { inputs: "text" },
  "count-matches": { inputs: "text" },
  "mean-of-fields": { inputs: "access.log" },
  "count-fields": { inputs: "access.log" },
  dearest: { inputs: "sales.jsonl" },
  "top-sales": { inputs: "sales.jsonl" },
  cheapest: { inputs: "sales.csv" },
  // The job names a column "item" that its rows lack, so the release wrote it empty.
  "latest-price": { inputs: "lines.csv", ignoreWarnings: ["FIELD_MISSING"] },
  "inverted-index": { inputs: "text" },
  "sort-records": { inputs: "records.bin" },
  "sort-lines": { inputs: "odd.txt" },
  "keys-and-values": { inputs: "odd.txt" },
  "own-functions": { inputs: "sales.jsonl" },
  "named-outputs": { inputs: "text", params: { least: "60" } },
  "without-reduce": { inputs: "text" },
  "skipped-records": { inputs: "broken.jsonl", skipBadRecords: 40 },
};

let api: Pick<typeof import("fanfold"), "LocalCluster" | "submitJob">;
let cluster: LocalCluster;

beforeAll(async () => {
  cpSync(fileURLToPath(new URL("outputs/jobs", import.meta.url)), join(dir, "jobs"), { recursive: true });
  mkdirSync(join(dir, "out"));
  writeInputs(join(dir, "in"));
  // What users install, which the test runner loads in a third of the time that the packages take.
  const entry =
    source === undefined ? join(checkout, "dist/index.js") : join(source, "packages/fanfold/dist/index.js");
  api = (await import(pathToFileURL(entry).href)) as typeof api;
  cluster = await api.LocalCluster.start({ workers: 2, reuseProcesses: true, tempDir: dir });
});

afterAll(async () => {
  await cluster.close();
  rmSync(dir, { recursive: true, force: true });
});

async function publish(name: string, options: SubmitOptions): Promise<Digests> {
  const out = join(dir, "out", name);
  const run = await api.submitJob(join(dir, "jobs", `${name}.ts`), {
    reducers: 3,
    splitBytes: 3_000,
    ...options,
    inputs: join(dir, "in", String(options.inputs)),
    out,
    coordinators: [cluster.url],
    token: cluster.token,
  });
  await run.result();
  run.close();
  return digestsOf(out, dir);
}

if (source === undefined) {
  const released = JSON.parse(readFileSync(digestsFile, "utf8")) as Readonly<Record<string, Digests>>;
  it.each(Object.entries(runs))("%s publishes what it did", async (name, options) => {
    expect(await publish(name, options)).toEqual(released[name]);
  });
} else {
  it("writes down what is published", async () => {
    const published: Record<string, Digests> = {};
    for (const [name, options] of Object.entries(runs)) published[name] = await publish(name, options);
    writeFileSync(digestsFile, `${JSON.stringify(published, undefined, 2)}\n`);
  });
}
