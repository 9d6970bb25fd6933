/** Warnings about state that only the submitting script has, found in real bundles. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { scriptWarnings } from "@fanfold/planner";
import { afterAll, expect, it } from "vitest";
import { bundleJob } from "../src/submission/bundle-job.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-scripts-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));
writeFileSync(join(dir, "settings.ts"), "export const rate = process.argv.at(-1);");

async function warningsOf(top: string, used: string, main: string): Promise<readonly string[]> {
  writeFileSync(
    join(dir, "script.ts"),
    `import { definePipeline, isMain, range, runJob } from "fanfold";
    ${top};
    export default definePipeline({ name: "n", inputs: { n: range(3) }, plan: ({ n }) => ({ n: n.map((x) => ${used}) }) });
    if (isMain(import.meta)) { ${main}; await runJob(import.meta.url, {}); }`,
  );
  return scriptWarnings(Buffer.from((await bundleJob(join(dir, "script.ts"))).code).toString(), true);
}

it.each([
  ["", "process.argv[2]"],
  ["const [, , given] = process.argv; const scaled = (x) => x * given", "scaled(x)"],
  ['import { argv } from "node:process"', "argv[2]"],
  ["const { argv } = process", "argv[2]"],
  ['import { parseArgs } from "node:util"; const { values } = parseArgs({})', "values.rate"],
  ["let rate = 1; if (process.argv.includes('-d')) rate = 2", "rate"],
  ["const program = new Command(); program.parse(); const given = program.opts()", "given.rate"],
  ["const program = new Command(); program.option('-r').parse(); const given = program.opts()", "given.rate"],
  ['import { rate } from "./settings.ts"', "rate"],
])("warns of the command line: %s; %s", async (top, used) => {
  expect(await warningsOf(top, used, "")).toEqual([expect.stringContaining("process.argv")]);
});

it.each([
  ["let rates", "rates", "({ rates } = await load())"],
  ["const rates = {}", "rates[x]", "for (const k of [1]) rates[k] = 2"],
  ["const rates = { a: 1 }", "rates.a", "Object.assign(rates, load())"],
  ["const rates = new Map(); async function main() { rates.set(1, 2); }", "rates.get(x)", "await main()"],
  ["const rates = []; const fill = (list) => list.push(1)", "rates[x]", "fill(rates)"],
  ["class Rates { load() { this.a = 1; } }; const rates = new Rates()", "rates.a", "rates.load()"],
  ["", "globalThis.rates", "globalThis.rates = 1"],
  ["let rates; const isScript = import.meta.main; isScript && (rates = 1)", "rates", ""],
])("warns of a variable that is filled too late: %s; %s; %s", async (top, used, main) => {
  expect(await warningsOf(top, used, main)).toEqual([expect.stringContaining("uses rates, which")]);
});

it.each([
  ["const [input] = process.argv.slice(2)", "((input) => input)(x)", "console.log(input)"],
  ["const config = { out: process.argv[2], rate: 2 }", "config.rate", "config.out ??= 'out'"],
  ["let pool; const poolOf = () => (pool ??= connect())", "poolOf()", "poolOf()"],
  ["const rates = [2]; rates.push(1)", "rates[x]", "console.log(rates.slice().sort(), [...rates].sort())"],
  ["let model; if (!isMain(import.meta)) model = load()", "model", "let x = 0; x += 1"],
  ["", "process.env.RATE", "process.env.RATE = process.argv[2]"],
  ["const argv = ['-q']", "spawn('tool', argv)", ""],
])("does not warn: %s; %s; %s", async (top, used, main) => {
  expect(await warningsOf(top, used, main)).toEqual([]);
});
