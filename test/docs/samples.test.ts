/** Every sample in the documentation compiles under the strict settings and runs. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fanfold from "fanfold";
import { type AnyJob, errorCodes, runJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { describedElsewhere } from "../../scripts/api-reference/called-names.js";
import { examplesOf } from "../../scripts/api-reference/docstring.js";
import { publicNames } from "../../scripts/api-reference/public-names.js";
import { referencePage } from "../../scripts/api-reference/reference-page.js";
import { sectionsOf, stepInterfaces } from "../../scripts/api-reference/sections.js";
import { docstringSamples } from "./docstring-samples.js";
import { blocksOf, guideText } from "./guide-reader.js";
import { dimensionScript, recipeCode } from "./recipe-code.js";
import { inputs, sources } from "./sample-inputs.js";
import { tableCode } from "./table-code.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
/** Inside the checkout, so that `fanfold` resolves as it does for any package here; ignored by git. */
const dir = join(root, ".fanfold", `samples-${process.pid}`);
/** The first job of the first page is the `word-count.ts` that the programs and checks import. */
const pages = [
  "docs/job-api.md",
  "README.md",
  "docs/async-steps.md",
  "docs/cli.md",
  "docs/csv.md",
  "docs/databases.md",
  "docs/duckdb.md",
  "docs/extending.md",
  "docs/files.md",
  "docs/library.md",
  "docs/parquet.md",
  "docs/partitioned-tables.md",
  "docs/pipelines.md",
  "docs/programs.md",
  "docs/testing-jobs.md",
  "docs/times.md",
  "docs/tutorial.md",
  "docs/types.md",
];
/** The "page" of the docstrings' samples. They are small, so their checks run in one process. */
const docstrings = "docstrings";
const exported = publicNames(join(root, "packages"));

interface Sample {
  readonly page: string;
  /** A `check` runs, and ends with 0. */
  readonly kind: "job" | "program" | "check";
  readonly text: string;
}

const pageSamples = pages.flatMap((page) => {
  const text = readFileSync(join(root, page), "utf8");
  return [...text.matchAll(/^```ts (job|program|check)\n([\s\S]*?)^```$/gm)].map(
    ([, kind, body = ""]): Sample => ({ page, kind: kind as Sample["kind"], text: body }),
  );
});

const samples: readonly Sample[] = [
  ...pageSamples,
  ...docstringSamples(exported).map(
    (text): Sample => ({ page: docstrings, kind: text.includes("export default") ? "job" : "check", text }),
  ),
];

/** These are only compiled here: guides.test.ts runs them. So are the samples that need a table as their output. */
const guidePrograms = readdirSync(join(root, "docs/guides"))
  .concat("../tutorial.md", "../../README.md")
  .flatMap((name) => blocksOf(guideText(name)))
  .filter(({ language }) => language === "ts")
  .concat(
    blocksOf(readFileSync(join(root, "docs/loading.md"), "utf8")).filter(
      ({ language }) => language === "ts job",
    ),
  );

beforeAll(() => {
  for (const folder of ["books", "input"]) {
    mkdirSync(join(dir, folder), { recursive: true });
    writeFileSync(join(dir, folder, "book.txt"), "a b\na\n");
  }
  const config = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions: {
      composite: false,
      types: ["node"],
      isolatedDeclarations: false,
      declaration: false,
      declarationMap: false,
    },
    include: ["*.ts"],
  };
  writeFileSync(join(dir, "tsconfig.json"), JSON.stringify(config));
  for (const [index, sample] of samples.entries()) writeFileSync(fileOf(index, sample), sample.text);
  const tables = readFileSync(join(root, "docs/coming-from.md"), "utf8");
  writeFileSync(join(dir, "tables.ts"), tableCode(tables, Object.keys(fanfold)));
  writeFileSync(join(dir, "recipes.ts"), recipeCode(Object.keys(fanfold)));
  writeFileSync(join(dir, "dimension.ts"), dimensionScript);
  for (const [index, { text, file = "" }] of guidePrograms.entries()) {
    const imported = `"./${file.replace(/\.ts$/, ".js")}"`;
    const isImported = guidePrograms.some((other) => other.text.includes(imported));
    writeFileSync(join(dir, isImported ? file : `guide-${index}.ts`), text);
  }
  const wordCount = samples.find((sample) => sample.kind === "job");
  writeFileSync(join(dir, "word-count.ts"), wordCount?.text ?? "");
});

afterAll(() => {
  rmSync(dir, { recursive: true, force: true });
});

function fileOf(index: number, sample: Sample): string {
  return join(dir, `${sample.kind}-${index}.ts`);
}

const docstringChecks: readonly string[] = [...samples.entries()]
  .filter(([, { kind, page }]) => kind === "check" && page === docstrings)
  .map(([index, sample]) => fileOf(index, sample).replace(/\.ts$/, ".js"));

describe("the reference of the job API", () => {
  it("says what the docstrings say: pnpm docs:api writes it anew", () => {
    const written = readFileSync(join(root, "docs/api-reference.md"), "utf8");
    expect(written === referencePage(join(root, "packages"))).toBe(true);
    for (const name of ["defineJob", "runJob", "submitJob", "checkLaws", "textLines", "Rows.joinOn"])
      expect(written).toContain(`### ${name}\n`);
    expect(written).toContain("Throws `LAW_BROKEN`");
  });

  it("has an example for every step, aggregator, window function and reader", () => {
    const entries = sectionsOf(exported).flatMap(({ entries, needsExamples }) =>
      needsExamples ? entries : [],
    );
    const names = entries.map(({ name }) => name);
    expect(names).toEqual(
      expect.arrayContaining(["Rows.map", "Keyed.join", "sum", "pivot", "lag", "inFolders"]),
    );
    const without = entries.filter(
      ({ declarations }) => examplesOf(declarations[0]?.docs ?? "").length === 0,
    );
    expect(without.map(({ name }) => name)).toEqual([]);
  });

  it.each(stepInterfaces)("lists every method of %s", (type) => {
    const written = readFileSync(join(root, "docs/api-reference.md"), "utf8");
    const members = exported.find(({ name }) => name === type)?.declarations[0]?.members ?? [];
    const owners = type === "Keyed" ? ["Keyed", "Rows"] : [type];
    const isListed = (name: string): boolean =>
      owners.some((owner) => written.includes(`### ${owner}.${name}\n`));
    expect(members.filter(({ name, method }) => method !== undefined && !isListed(name))).toEqual([]);
  });

  it.each([...describedElsewhere])("leaves %s to %s, which names each member", (type, link) => {
    const words = new Set(readFileSync(join(root, "docs", link.replace(/#.*/, "")), "utf8").match(/\w+/g));
    const members = exported.find(({ name }) => name === type)?.declarations[0]?.members ?? [];
    expect(members).not.toEqual([]);
    expect(members.filter(({ name }) => name !== "" && !words.has(name))).toEqual([]);
  });
});

describe("the documentation's samples", () => {
  it("are found", () => {
    expect(samples.filter((sample) => sample.kind === "job").length).toBeGreaterThanOrEqual(5);
    expect(samples.filter((sample) => sample.kind === "program")).toHaveLength(3);
    expect(samples.filter(({ kind, page }) => kind === "check" && page !== docstrings)).toHaveLength(19);
    expect(guidePrograms.length).toBeGreaterThanOrEqual(7);
    expect(docstringChecks.length).toBeGreaterThanOrEqual(80);
  });

  it("compile, those of tables and guides too", () => {
    expect(readFileSync(join(dir, "tables.ts"), "utf8").match(/^export const/gm)?.length).toBeGreaterThan(25);
    const tsc = join(root, "node_modules", ".bin", "tsc");
    const { status, stdout } = spawnSync(tsc, ["-p", dir], { encoding: "utf8" });
    expect(stdout).toBe("");
    expect(status).toBe(0);
  });

  it("run: all checks of the docstrings", () => {
    const script = join(dir, "reference.mjs");
    const imports = docstringChecks.map((file) => `await import(${JSON.stringify(file)});`);
    writeFileSync(script, imports.join("\n"));
    const { status, stderr } = spawnSync(process.execPath, [script], { cwd: dir, encoding: "utf8" });
    expect(stderr).toBe("");
    expect(status).toBe(0);
  });

  for (const [index, sample] of samples.entries()) {
    if (sample.kind === "check" && sample.page === docstrings) continue;
    it(`run: ${sample.page}, ${sample.kind} ${index}`, async () => {
      if (sample.kind === "program") await runProgram(index, sample);
      else if (sample.kind === "check") runCheck(index, sample);
      else await runSample(index, sample);
    });
  }
});

async function runSample(index: number, sample: Sample): Promise<void> {
  const name = /name: "([^"]+)"/.exec(sample.text)?.[1] ?? "label-reviews";
  const given = inputs[name] ?? "";
  const fileFor = (text: string | Buffer, input = ""): string => {
    const path = join(dir, `${name}${input}.input`);
    writeFileSync(path, text);
    return path;
  };
  const files =
    typeof given === "string" || Buffer.isBuffer(given)
      ? fileFor(given)
      : Object.fromEntries(Object.entries(given).map(([input, text]) => [input, fileFor(text, input)]));
  const paths =
    name === "latest-messages"
      ? { params: { file: fileFor("customer,sent,text\na,1,hello\n") } }
      : { inputs: files };
  const run = await runJob<AnyJob>(fileOf(index, sample), {
    ...(sources.has(name) ? {} : paths),
    ...(name === "label-reviews" ? { params: { url: "data:,good" }, cacheDir: dir } : {}),
    workers: 1,
  });
  let pairs = 0;
  for await (const _pair of run.output()) pairs += 1;
  run.close();
  expect(pairs, `${sample.page}: ${name}`).toBeGreaterThan(0);
}

function runCheck(index: number, sample: Sample): void {
  const script = fileOf(index, sample).replace(/\.ts$/, ".js");
  const { status, stderr } = spawnSync(process.execPath, [script], { cwd: dir, encoding: "utf8" });
  expect(stderr).toBe("");
  expect(status).toBe(0);
}

async function runProgram(index: number, sample: Sample): Promise<void> {
  const manifests = (): string[] =>
    readdirSync(dir, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith("_SUCCESS"));
  for (const name of manifests()) rmSync(join(dir, dirname(name)), { recursive: true });
  const script = fileOf(index, sample).replace(/\.ts$/, ".js");
  const { status, stdout, stderr } = spawnSync(process.execPath, [script], { cwd: dir, encoding: "utf8" });
  expect(stderr).toBe("");
  expect(status).toBe(0);
  expect(stdout).toContain("a 2");
  expect(manifests()).toHaveLength(1);
}

describe("docs/errors.md", () => {
  it("has a heading for every code, and no other", () => {
    const text = readFileSync(join(root, "docs", "errors.md"), "utf8");
    const headings = [...text.matchAll(/^## (.+)$/gm)].map(([, code]) => code);
    expect(headings.sort()).toEqual([...errorCodes].sort());
  });
});
