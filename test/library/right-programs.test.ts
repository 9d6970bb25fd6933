/** `failOnWarnings` is of use only if it lets right programs through, however they are spelled. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { type csv, from, LocalCluster, parquet, runJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { breadthIf } from "../tags.js";

type Chain = ReturnType<typeof from<unknown>>;
type PathOf = (file: string) => string;
type Format = "csv" | "jsonl" | "parquet";

interface Program {
  chain(at: PathOf): Chain;
  expected(): unknown[];
  isOrdered?: boolean;
  writes?: { format: Format; writer(): ReturnType<typeof csv> };
}

// Node loads the programs, because Vite would rewrite the text of their functions, which Fanfold reads.
const load = createRequire(import.meta.url);
const programs: Record<string, Program> = load("./right-programs/programs.mjs").programs;
const writeInputs: (at: PathOf) => Promise<void> = load("./right-programs/data.mjs").writeInputs;

const strictly = { failOnWarnings: true };
let folder: string;
let cluster: LocalCluster;
const at: PathOf = (file) => join(folder, file);
const newOutput = (): string => join(mkdtempSync(at("run-")), "out");
const jobFile = (name: string): URL => new URL(`right-programs/jobs/${name}.mjs`, import.meta.url);

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "right-programs-"));
  await writeInputs(at);
  cluster = await LocalCluster.start({ isInline: true });
});

afterAll(async () => {
  await cluster.close();
  cluster.removeFiles();
  rmSync(folder, { recursive: true });
});

async function writtenRows(out: string, format: Format): Promise<unknown[]> {
  if (format === "parquet") return from(out, parquet()).toArray();
  return readdirSync(out)
    .filter((name) => name.startsWith("part-"))
    .sort()
    .flatMap((name): unknown[] => {
      const text = readFileSync(join(out, name), "utf8");
      if (format === "csv") return parse(text, { columns: true });
      return text.split("\n").flatMap((line) => (line ? [JSON.parse(line)] : []));
    });
}

async function runAsScript(name: string): Promise<unknown[]> {
  const { chain, writes } = programs[name]!;
  if (!writes) return chain(at).toArray(strictly);
  const out = newOutput();
  await chain(at).save(out, writes.writer(), strictly);
  return writtenRows(out, writes.format);
}

async function runAsJob(name: string): Promise<unknown[]> {
  const { writes } = programs[name]!;
  const out = newOutput();
  const run = await runJob(jobFile("program"), {
    cluster,
    params: { name, folder },
    ...(writes && { out }),
    ...strictly,
  });
  try {
    await run.result();
    if (writes) return await writtenRows(join(out, "result"), writes.format);
    const rows: unknown[] = [];
    for await (const row of run.output("result")) rows.push(row);
    return rows;
  } finally {
    run.close();
  }
}

/** Leaves out what no program defines: the order of fields, the spelling of a missing one, and rounding errors. */
function canonical(value: unknown): string {
  if (typeof value === "number") return String(Number(value.toPrecision(12)));
  if (value instanceof Date) return `Date(${value.toISOString()})`;
  if (Array.isArray(value)) return `[${value.map(canonical).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined && field !== null);
  return `{${fields
    .map(([name, field]) => `${name}: ${canonical(field)}`)
    .sort()
    .join(", ")}}`;
}

describe.each([
  ["script", runAsScript],
  ["job", runAsJob],
])("failOnWarnings does not stop a %s that", (form, run) => {
  for (const [index, [name, { expected, isOrdered }]] of Object.entries(programs).entries()) {
    it(name, breadthIf(form === "job" && index % 5 !== 0), async () => {
      const comparable = (rows: unknown[]): string[] =>
        isOrdered ? rows.map(canonical) : rows.map(canonical).sort();
      const rows = await run(name);
      expect(rows).not.toEqual([]);
      expect(comparable(rows)).toEqual(comparable(expected()));
    });
  }
});

describe("the corpus", () => {
  it("has 100 programs with different names", () => {
    expect(Object.keys(programs)).toHaveLength(100);
  });

  it("is run with options that stop a wrong program", async () => {
    const script: Chain = load("./right-programs/jobs/misspelled.mjs").default({ folder });
    await expect(script.toArray(strictly)).rejects.toThrow(/prize/);
    const job = runJob(jobFile("misspelled"), { cluster, params: { folder }, ...strictly });
    await expect(job.then((run) => run.result())).rejects.toThrow(/prize/);
  });
});
