import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { install } from "../npm.js";

/** The commit of each release, oldest first. */
export const releases = Object.values<string>(
  JSON.parse(readFileSync(new URL("releases.json", import.meta.url), "utf8")),
);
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
    "npx -y pnpm@10 install --frozen-lockfile",
    "npx -y pnpm@10 build",
    "touch .built",
  ].join(" && ");
  install(`flock "${dir}.lock" sh -c '[ -e "$0/.built" ] || { ${build}; }' "${dir}"`, root);
  return dir;
}

/** Packs the commit, and installs it in a new project in `dir`. Returns the path of its command. */
export function installRelease(commit: string, dir: string): string {
  install(`npm pack --ignore-scripts --pack-destination ${dir}`, builtRelease(commit));
  install("echo {} >package.json && npm install --omit=peer ./fanfold-*.tgz", dir);
  return join(dir, "node_modules/.bin/fanfold");
}
