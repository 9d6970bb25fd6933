/** Whole rows of generated tables, with malformed lines, give the files, skipped records and errors of the last release. */
// @module-tag breadth
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { Draws } from "../../scripts/dist/sweep/draws.js";
import { store, turnOf } from "../../scripts/dist/sweep/stored-tables.js";
import { drawTable } from "../../scripts/dist/sweep/tables.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { seeds } from "../sweeps.js";
import { builtRelease, lastRelease, root } from "./built-release.js";

const head = `import { createHash } from "node:crypto";
  import { readdirSync, readFileSync, rmSync } from "node:fs";
  Object.assign(globalThis, await import(process.argv[2] + "/dist/index.js"));
  const size = (value) => String(value instanceof Date ? value.getTime() % 977 : value).length;
  async function show(code, rowsOf, writer, options) {
    const skipped = [];
    const onSkipped = ({ line, error }) => skipped.push(line + error.code);
    const save = async () => {
      await rowsOf().save("out/", writer, { ...options, ...(options.skipBadRecords && { onSkipped }), onWarning() {} });
      const hash = createHash("sha256");
      // The last release wrote an output without rows with no types and no CSV header.
      const hasRows = JSON.parse(readFileSync("out/_SUCCESS", "utf8")).files.some(({ name, records }) => !name.startsWith("_") && records !== 0);
      for (const name of readdirSync("out", { recursive: true }).filter((each) => /^[^_]*part-/.test(each)).sort())
        hash.update(name).update(hasRows ? readFileSync("out/" + name) : "");
      return "saved " + hash.digest("hex") + " " + skipped.sort();
    };
    console.log(code, await save().catch((error) => error.code ?? Promise.reject(error)));
    rmSync("out", { recursive: true, force: true });
  }`;

function stepOf(draws: Draws, names: readonly string[], flat: readonly string[]): string {
  const [any, by, order] = [draws.one(names), draws.one(flat), draws.one(["", "-"]) + draws.one(flat)].map(
    (name) => JSON.stringify(name),
  );
  return draws.one([
    ".distinct()",
    `.select(${by}).distinct()`,
    `.distinctOn(${by}, { order: ${order}, rows: ${draws.one([1, 3, 100])} })`,
    `.orderBy(${order})`,
    `.window({ by: ${by}, order: ${order} }, { n: running(count()), r: rank(), before: lag(${any}) })`,
    `.withFields({ mixed: (row) => [null, 1.5, undefined, new Date(5), "é", [1]][size(row[${any}]) % ${1 + draws.below(6)}] })`,
    `.filter((row) => { const value = row[${any}]; value?.setTime?.(0); value?.reverse?.(); return true; })`,
    `.filter((row) => row[${any}] !== undefined || JSON.parse("{"))`,
  ]);
}

function damage(dir: string, draws: Draws): void {
  for (const name of readdirSync(dir, { recursive: true }) as string[]) {
    const path = join(dir, name);
    if (!/\.(?:csv|jsonl)$/.test(name) || !statSync(path).isFile()) continue;
    const lines = readFileSync(path, "latin1").split("\n");
    const changed = (line: string) =>
      draws.one([
        line.slice(0, line.length >> 1),
        `${line},"`,
        line.replace(/\d/, "x"),
        line.replace("{", '{"late":1,'),
      ]);
    writeFileSync(
      path,
      lines.map((line, n) => (n > 80 && draws.chance(0.005) ? changed(line) : line)).join("\n"),
      "latin1",
    );
  }
}

it.each(seeds({ sample: 4, full: 60 }))("seed %i", async (seed) => {
  const [draws, dir, lines] = [new Draws(seed), tempFolder(), [] as string[]];
  for (const [n, format] of ["parquet", "csv", "jsonl", "parquet", "jsonl"].entries()) {
    const isWide = draws.chance(0.15);
    const only = format === "csv" || n === 2 ? /^"(?!json)/ : undefined;
    const table = drawTable(draws, {
      isWide,
      ...(only && { only }),
      rowsMin: !isWide && draws.chance(0.15) ? 5_000 : 400,
    });
    mkdirSync(join(dir, `${n}`));
    const input = await store(table, turnOf([format], false, draws), join(dir, `${n}`, "rows"), draws);
    const names = table.columns.map(({ name }) => name);
    const flat = table.columns.flatMap(({ name, type }) => (type.isNested ? [] : name));
    if (input === undefined || flat.length === 0) continue;
    const isDamaged = format !== "parquet" && draws.chance(0.4);
    if (isDamaged) damage(join(dir, `${n}`), draws);
    for (let question = 0; question < 8; question++) {
      const reader = draws.one([
        input.reader ?? "guess()",
        "guess()",
        format === "parquet" ? "parquet()" : "guess()",
      ]);
      const steps = Array.from({ length: draws.below(3) }, () => stepOf(draws, names, flat));
      let writer = draws.one(["parquet()", "parquet()", "jsonLines()", "csv()", "arrow()"]);
      if (draws.chance(0.3)) {
        steps.push(
          `.withFields({ folder: (row) => ["a", "b/c", 3][size(row[${JSON.stringify(draws.one(flat))}]) % 3] })`,
        );
        writer = `inFolders(["folder"], ${writer})`;
      }
      const options = `{ memoryBytes: memoryBytesMin, skipBadRecords: ${isDamaged || draws.chance(0.3) ? 10_000 : 0} }`;
      const code = `() => from(${JSON.stringify(input.path)}, ${reader})${steps.join("")}, ${writer}, ${options}`;
      lines.push(`await show(${JSON.stringify(code.replaceAll("\n", " "))}, ${code});`);
    }
  }
  writeFileSync(join(dir, "all.mjs"), [head, ...lines].join("\n"));
  const answersOf = async (checkout: string) =>
    (await promisify(execFile)(process.execPath, ["all.mjs", checkout], { cwd: dir })).stdout.split("\n");
  const released = await answersOf(builtRelease(lastRelease));
  expect(released.filter((line) => / saved (?!e3b0c442)/.test(line)).length).toBeGreaterThan(
    lines.length / 3,
  );
  expect(await answersOf(root)).toEqual(released);
});
