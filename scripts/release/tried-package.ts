/** Packs the built checkout, and uses the package as a new user would. It needs no POSIX shell, so that it also runs on Windows. */
import { strictEqual } from "node:assert";
import { execSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

const program = `import { from, isMain, sum } from "fanfold";
const totals = from("sales.csv").groupBy("shop", { total: sum("amount") }).orderBy("shop");
export default totals;
if (isMain(import.meta)) for await (const row of totals) console.log(JSON.stringify(row));
`;
const totals = '{"shop":"north","total":4}\n{"shop":"south","total":2}';

/** Returns the standard output of a command. @throws if it fails */
export function run(command: string, cwd = "."): string {
  console.error(`$ ${command}`);
  return execSync(command, { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }).trim();
}

export function currentVersion(): string {
  return JSON.parse(readFileSync("package.json", "utf8")).version;
}

/** Returns the path of the package. */
export function triedPackage(): string {
  const [version, dir] = [currentVersion(), mkdtempSync(join(tmpdir(), "fanfold-smoke-"))];
  const packed = resolve(".fanfold", `fanfold-${version}.tgz`);
  try {
    mkdirSync(".fanfold", { recursive: true });
    run("npm pack --silent --ignore-scripts --pack-destination .fanfold");
    const files = {
      "package.json": JSON.stringify({ dependencies: { fanfold: `file:${packed}` } }),
      "sales.csv": "shop,amount\nnorth,1\nsouth,2\nnorth,3\n",
      "totals.mjs": program,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
    run("npm install --omit=peer --no-audit", dir);
    strictEqual(run("npx fanfold --version", dir), version);
    strictEqual(run("node totals.mjs", dir), totals);
    strictEqual(run("npx fanfold run totals.mjs --out - --quiet", dir), totals);
    return packed;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
