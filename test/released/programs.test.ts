/** Programs of one release that a later release broke. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { fanfold } from "../cluster/fanfold-process.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
/** Inside the checkout, so that `fanfold` resolves; ignored by git. */
const dir = join(root, ".fanfold", `programs-${process.pid}`);
beforeAll(() => void mkdirSync(dir, { recursive: true }));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

it("aggregators that are chosen from a table compile, and so do results that are extended, or have no warnings", () => {
  const tables = ["sum, mean", "sum, count", "min, max", "max, count", "mean, count"];
  const program = `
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
