/** `fanfold init`: a project with a job that runs, its test, and what editors and `tsc` need. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { shellWord } from "@fanfold/storage";
import { FanfoldError } from "fanfold";
import { printJson } from "../json-answer.js";
import { ownDependency, projectPackage } from "../project-package.js";

const templates = fileURLToPath(new URL("../../templates/", import.meta.url));
/** The root of the installed package, or of a checkout. */
const ownRoot = fileURLToPath(new URL("../../../../", import.meta.url));

/** Files of any project: one that is there stays as it is. npm leaves files named `.gitignore` out of packages. */
const projectFiles: Readonly<Record<string, string>> = {
  gitignore: ".gitignore",
  "tsconfig.json": "tsconfig.json",
};

/** @throws `OUTPUT_EXISTS` rather than overwrite anything; `OUTPUT_UNWRITABLE`. */
export function init(dir: string, options: { readonly json: boolean }): void {
  const target = resolve(dir);
  const files = filesBelow(templates).map((from) => ({ from, to: projectFiles[from] ?? from }));
  const isThere = (file: string): boolean => existsSync(join(target, file));
  const taken = files.filter(({ from, to }) => !(from in projectFiles) && isThere(to)).map(({ to }) => to);
  if (taken.length > 0) {
    throw new FanfoldError(
      "OUTPUT_EXISTS",
      `${target} already has ${taken.join(", ")}; nothing was written.`,
    );
  }
  const missing = files.filter(({ to }) => !isThere(to));
  const written = missing.map(({ to }) => to);
  try {
    for (const { from, to } of missing) {
      mkdirSync(dirname(join(target, to)), { recursive: true });
      copyFileSync(join(templates, from), join(target, to));
    }
    if (!isThere("package.json")) {
      const content = projectPackage(basename(target), ownDependency(ownRoot, target));
      writeFileSync(join(target, "package.json"), content);
      written.push("package.json");
    }
  } catch (cause) {
    throw new FanfoldError("OUTPUT_UNWRITABLE", `${target} cannot be written: ${(cause as Error).message}.`, {
      cause,
    });
  }
  written.sort();
  if (options.json) {
    printJson({ dir: target, files: written });
    return;
  }
  process.stdout.write(nextSteps(target, written));
}

/** Where the project's own `package.json` was kept, whose test command is for other tests. */
function testByHand(fanfold: string): string {
  const place = shellWord(fanfold.startsWith("^") ? `fanfold@${fanfold}` : fanfold);
  return `npm install --save-dev ${place} tsx typescript @types/node && npx tsx --test word-count.test.ts`;
}

function nextSteps(target: string, written: readonly string[]): string {
  const at = relative(process.cwd(), target);
  const command = process.env["npm_lifecycle_event"] === "npx" ? "npx fanfold" : "fanfold";
  const inDir = (file: string): string => (at === "" ? file : join(at, file));
  const [job, input, out] = ["word-count.ts", "input", "counts"].map((name) => shellWord(inDir(name)));
  return (
    `Wrote ${written.map(inDir).join(", ")}. Run the job:\n  ${command} run ${job} ${input} --out ` +
`${out}\nTo run its test and get types in your editor${at === "" ? "" : `, in ${at}`}:\n  ` +
`${written.includes("package.json") ? "npm install && npm test" : testByHand(ownDependency(ownRoot, target))}\n`
  );
}

function filesBelow(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(dir, join(entry.parentPath ?? entry.path, entry.name)))
    .sort();
}
