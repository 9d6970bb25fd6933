import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { install } from "../npm.js";

/** The commit of each released version, oldest first. */
const commits: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(new URL("releases.json", import.meta.url), "utf8"),
);
export const releases = Object.values(commits);
export const lastVersion = Object.keys(commits).at(-1)!;
export const lastRelease = releases.at(-1)!;
export const root: string = fileURLToPath(new URL("../../", import.meta.url));

/** Returns a folder with the commit's files and their build. A commit never changes, so all test files and later runs share it. */
export function builtRelease(commit: string): string {
  if (!/^[0-9a-f]{7,40}$/.test(commit)) throw new Error(`"${commit}" is not the id of a commit`);
  const dir = join(tmpdir(), `fanfold-release-${commit}`);
  const build = [
    'rm -rf "$0"',
    'mkdir "$0"',
    `git archive ${commit} | tar -x -C "$0"`,
    'cd "$0"',
    "npx -y pnpm@12 install --frozen-lockfile",
    // The build of a release since 0.10.0 is these two steps, and its types have been checked before.
    "node_modules/.bin/tsc -b --noCheck",
    "node scripts/dist/bundle-main.js",
    "touch .built",
  ].join(" && ");
  install(`flock "${dir}.lock" sh -c '[ -e "$0/.built" ] || { ${build}; }' "${dir}"`, root);
  return dir;
}

/** Makes `dir` a project that has a released version as its package. Returns the path of its command. */
export function installRelease(version: string, dir: string): string {
  mkdirSync(join(dir, "node_modules/.bin"), { recursive: true });
  symlinkSync(builtRelease(commits[version]!), join(dir, "node_modules/fanfold"));
  const command = join(dir, "node_modules/.bin/fanfold");
  symlinkSync("../fanfold/packages/cli/bin/fanfold.js", command);
  return command;
}

/** Returns whether the coordinators of a released version replicate their log with those of this build. */
export function hasThisTableFormat(version: string): boolean {
  const [released, own] = [builtRelease(commits[version]!), root].map(
    (dir) =>
      /tableFormat = (\d+)/.exec(
        readFileSync(join(dir, "packages/scheduler/src/table/table-snapshot.ts"), "utf8"),
      )![1],
  );
  return released === own;
}
