/** Programs of one release that a later release broke. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { fanfold } from "../harness/fanfold-process.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
/** Inside the checkout, so that `fanfold` resolves; ignored by git. */
const dir = join(root, ".fanfold", `programs-${process.pid}`);
beforeAll(() => void mkdirSync(dir, { recursive: true }));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

it("helpers that are generic in aggregators, results, join fields and async options compile", () => {
  const tables = ["sum, mean", "sum, count", "min, max", "max, count", "mean, count"];
  const program = `
    import type { AsyncOptions, BatchOptions, CsvRow, Rows } from "fanfold";
    export const byName = (a: Rows<CsvRow>, b: Rows<CsvRow>, name: string) => a.joinOn(b, { [name]: "code" });
    export const byNames = (a: Rows<CsvRow>, b: Rows<CsvRow>, names: Record<string, string>) => a.joinOn(b, names, "anti");
    export const byTyped = (a: Rows<{ id: string; n: number }>, b: Rows<{ code: string }>, name: "id") => a.joinOn(b, { [name]: "code" });
    export const byGiven = <T, U>(a: Rows<T>, b: Rows<U>, on: Parameters<typeof a.joinOn<U>>[1]) => a.joinOn(b, on);
    export const version = ({ cache }: BatchOptions<number>): string => (cache ? (cache.version ?? "") : "");
    export const keyed: AsyncOptions<string> = { cache: { key: (text) => text.trim() } };
    export const passed = (rows: Rows<string>) => rows.mapAsync("a", (text) => text, keyed);
    // @ts-expect-error
    export const numbered = (rows: Rows<string>) => rows.mapAsync("a", (text) => text, { cache: { version: 1, key: (text) => text } });
    import { count, type JobResult, type Keyed, max, mean, min, sum } from "fanfold";
    ${tables.map((names, n) => `export const by${n} = (rows: Keyed<string, number>, how: "${names.replace(", ", '" | "')}") => rows.reduce("r", { ${names} }[how]());`).join("\n")}
    export const byField = (rows: Keyed<string, { n: number }>, how: "sum" | "mean") => rows.reduce("r", { sum, mean }[how]("n"));
    export const stub = ({ warnings: _left, ...rest }: JobResult): JobResult => rest;
    export const lengths = (result: JobResult): number[] => result.warnings.map((text) => text.length);
    export interface Timed extends JobResult { readonly seconds: number }
    export const timed = (result: JobResult): Timed => ({ ...result, seconds: result.warnings.length });
    export const warned = (result: Timed, warnings: string[]): JobResult => ({ ...result, warnings });
    export const texts = ({ warnings }: Timed): readonly string[] => warnings;`;
  writeFileSync(join(dir, "types.ts"), program);
  const compilerOptions = {
    composite: false,
    isolatedDeclarations: false,
    declaration: false,
    declarationMap: false,
    noEmit: true,
  };
  const config = { extends: join(root, "tsconfig.base.json"), compilerOptions, include: ["types.ts"] };
  writeFileSync(join(dir, "tsconfig.json"), JSON.stringify(config));
  const compiled = spawnSync(join(root, "node_modules", ".bin", "tsc"), ["-p", dir], { encoding: "utf8" });
  expect([compiled.stdout, compiled.status]).toEqual(["", 0]);
});

it("rows of a function that reads the clock are computed again if they cannot be stored", async () => {
  const job = `
    import { count, definePipeline, range } from "fanfold";
    class Square { constructor(side) { this.area = side * side; } }
    export default definePipeline({
      name: "squares",
      inputs: { sides: range(1, 4) },
      plan({ sides }) {
        const squares = sides.map((side) => (Date.now() > 0 ? new Square(side) : undefined));
        const all = squares.map(() => 1).total("all", count());
        return { shares: squares.map(({ area }, { all }) => area / all, { all }) };
      },
    });`;
  writeFileSync(join(dir, "squares.mjs"), job);
  const { exitCode, stderr } = await fanfold([
    "run",
    join(dir, "squares.mjs"),
    "--out",
    join(dir, "out"),
    "--quiet",
  ]);
  expect([exitCode, stderr]).toEqual([
    0,
    expect.stringMatching(/warning: .*instance of Square.*computes them again/),
  ]);
  const shares = join(dir, "out", "shares");
  const lines = readdirSync(shares)
    .sort()
    .map((name) => readFileSync(join(shares, name), "utf8"));
  expect(lines.join("").trim().split("\n").map(Number)).toEqual([1 / 3, 4 / 3, 3]);
});
