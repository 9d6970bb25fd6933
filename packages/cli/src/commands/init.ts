/** `fanfold init`: a project with a job that runs, its test, and what editors and `tsc` need. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { shellWord } from "@fanfold/storage";
import { FanfoldError } from "fanfold";
import { printJson } from "../json-answer.js";
import { ownDependency, projectPackage } from "../project-package.js";
import {
  type ProjectTemplate,
  projectTemplates,
  runArguments,
  type TemplateName,
} from "../project-templates.js";

const templates = fileURLToPath(new URL("../../templates/", import.meta.url));
/** The root of the installed package, or of a checkout. */
const ownRoot = fileURLToPath(new URL("../../../../", import.meta.url));

/** Files that a project may already have. They are kept. */
const projectFiles: ReadonlySet<string> = new Set([".gitignore", "tsconfig.json"]);

interface InitOptions {
  readonly template: TemplateName;
  readonly json: boolean;
}

/** @throws `OUTPUT_EXISTS` rather than overwrite anything; `OUTPUT_UNWRITABLE`. */
export function init(dir: string, options: InitOptions): void {
  const target = resolve(dir);
  const template = projectTemplates[options.template];
  const files = filesOf(options.template);
  const isThere = (file: string): boolean => existsSync(join(target, file));
  const taken = files.map(({ to }) => to).filter((to) => !projectFiles.has(to) && isThere(to));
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
      const content = projectPackage(basename(target), ownDependency(ownRoot, target), template);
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
  process.stdout.write(nextSteps(target, written, template));
}

/** The test command for a project that had a `package.json`, whose own test script runs other tests. */
function testByHand(fanfold: string, { job }: ProjectTemplate): string {
  const place = shellWord(fanfold.startsWith("^") ? `fanfold@${fanfold}` : fanfold);
  return `npm install --save-dev ${place} tsx typescript @types/node && npx tsx --test ${job}.test.ts`;
}

function nextSteps(target: string, written: readonly string[], template: ProjectTemplate): string {
  const at = relative(process.cwd(), target);
  const command = process.env["npm_lifecycle_event"] === "npx" ? "npx fanfold" : "fanfold";
  const inDir = (file: string): string => (at === "" ? file : join(at, file));
  const test = written.includes("package.json")
    ? "npm install && npm test"
    : testByHand(ownDependency(ownRoot, target), template);
  return (
    `Wrote ${written.map(inDir).join(", ")}. Run the job, and read its result:\n` +
    `  ${command} ${runArguments(template, (file) => shellWord(inDir(file))).join(" ")}\n` +
    `  cat ${shellWord(inDir(template.results))}/part-*\n` +
    `To run its test and get types in your editor${at === "" ? "" : `, in ${at}`}:\n` +
    `  ${test}\n`
  );
}

/** Lists the files to copy, from a path in `templates/` to a path in the project. */
function filesOf(name: TemplateName): { readonly from: string; readonly to: string }[] {
  // npm leaves files named `.gitignore` out of packages.
  const own = filesBelow(join(templates, name)).map((file) => ({
    from: join(name, file),
    to: file === "gitignore" ? ".gitignore" : file,
  }));
  return [...own, { from: "tsconfig.json", to: "tsconfig.json" }];
}

function filesBelow(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(dir, join(entry.parentPath ?? entry.path, entry.name)))
    .sort();
}
