/** Makes a release in this checkout, as CONTRIBUTING.md describes. It neither pushes nor publishes. */
import { readFileSync, writeFileSync } from "node:fs";
import { flagsOf } from "../command-line.js";
import { surface } from "./surface.js";
import { currentVersion, run, triedPackage } from "./tried-package.js";

const before = currentVersion();
const { version } = flagsOf(`pnpm release [--version ${before}]`, { version: before });
const unreleased = /^## .*\(unreleased\)$/m;

function edit(path: string, change: (text: string) => string): void {
  writeFileSync(path, change(readFileSync(path, "utf8")));
}

function obstacle(): string | undefined {
  if (!/^\d+\.\d+\.\d+$/.test(version)) return `--version takes a version such as ${before}`;
  if (version.localeCompare(before, "en", { numeric: true }) < 0)
    return `${version} is lower than the current version, ${before}`;
  if (run("git status --porcelain") !== "") return "the checkout has changes: commit or remove them";
  if (run(`git tag --list v${version}`) !== "")
    return `v${version} is already released: choose another --version`;
  return unreleased.test(readFileSync("CHANGELOG.md", "utf8"))
    ? undefined
    : `CHANGELOG.md needs a section "## ${version} (unreleased)"`;
}

function setVersions(): void {
  const paths = run("git ls-files '*package.json' README.md 'docs/*.md' docker 'packages/*/src/*.ts'").split(
    "\n",
  );
  // Other mentions name the release in which something began, or the version of a dependency.
  const own = new RegExp(
    `(?<=(?:[vV]ersion"?:|[vV]ersion =|tag:) "?|fanfold-)${before.replaceAll(".", "\\.")}(?!\\d)`,
    "g",
  );
  for (const path of paths)
    if (readFileSync(path, "utf8").includes(before)) edit(path, (text) => text.replace(own, version));
  edit("CHANGELOG.md", (text) => text.replace(unreleased, `## ${version}`));
}

async function record(commit: string): Promise<void> {
  // Only the last release's surface is promised.
  run("git rm -q 'test/released/*/surface.json'");
  run(`bash test/released/store.sh ${commit}`);
  writeFileSync(`test/released/${commit}/surface.json`, `${JSON.stringify(await surface(), null, 2)}\n`);
  edit(
    "test/released/releases.json",
    (text) => `${JSON.stringify({ ...JSON.parse(text), [version]: commit }, null, 2)}\n`,
  );
  run("npx biome format --write test/released");
  run(`npx vitest run test/released/surface test/released/stored-folders -t ${commit} >&2`);
}

const problem = obstacle();
if (problem !== undefined) {
  console.error(`error USAGE: ${problem}.`);
  process.exit(2);
}
const start = run("git rev-parse HEAD");
try {
  setVersions();
  run("npx -y pnpm@12 --silent build >&2");
  const packed = triedPackage();
  run(`git commit -qam "release: set the version to ${version}" -m "The package is built from this commit."`);
  const commit = run("git rev-parse --short=8 HEAD");
  await record(commit);
  run(
    `git add test/released && git commit -qm "release: record ${version}" -m "Later versions must keep its surface, and open its data."`,
  );
  run(`git tag --annotate -m "Fanfold ${version}" v${version} ${commit}`);
  console.log(`Tagged ${commit} as v${version}. Nothing was pushed or published. The package is ${packed}.`);
} catch (error) {
  console.error(
    `${(error as Error).message}\nTo start again: git reset --hard ${start} && git clean -fd test/released`,
  );
  process.exitCode = 1;
}
