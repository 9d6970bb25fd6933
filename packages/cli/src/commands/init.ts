/**
 * `fanfold init`: creates a project with a runnable job, its test, and the configuration for editors and
 * `tsc`.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { locationFrom, resolveLocation, shellWord } from "@fanfold/stores";
import { surveyInput } from "@fanfold/tables";
import { FanfoldError } from "fanfold";
import { printJson } from "../display/json-answer.js";
import { firstPipeline } from "../scaffold/first-pipeline.js";
import { ownDependency, projectPackage } from "../scaffold/project-package.js";
import {
  type ProjectTemplate,
  projectTemplates,
  runArguments,
  type TemplateName,
} from "../scaffold/project-templates.js";

const templates = fileURLToPath(new URL("../../templates/", import.meta.url));
/** The root of the installed package, or of a checkout. */
const ownRoot = fileURLToPath(new URL("../../../../", import.meta.url));

/** Files that a project may already have. They are kept. */
const projectFiles: ReadonlySet<string> = new Set([".gitignore", "tsconfig.json"]);

interface InitOptions {
  readonly template: TemplateName;
  readonly from?: string;
  readonly json: boolean;
}

interface Project {
  readonly template: ProjectTemplate;
  /** The content of each file, by its path in the project. */
  readonly files: ReadonlyMap<string, string | Buffer>;
}

/** @throws `OUTPUT_EXISTS` if a file would be overwritten; `OUTPUT_UNWRITABLE` */
export async function init(dir: string, options: InitOptions): Promise<void> {
  const target = resolve(dir);
  const { template, files: own } =
    options.from === undefined
      ? projectOf(options.template)
      : await projectFor(resolveLocation(options.from), target);
  const files = new Map([...own, ["tsconfig.json", readFileSync(join(templates, "tsconfig.json"))]]);
  const isThere = (file: string): boolean => existsSync(join(target, file));
  const taken = [...files.keys()].filter((to) => !projectFiles.has(to) && isThere(to));
  if (taken.length > 0) {
    throw new FanfoldError(
      "OUTPUT_EXISTS",
      `${target} already has ${taken.join(", ")}; nothing was written.`,
    );
  }
  const written = [...files.keys()].filter((to) => !isThere(to));
  try {
    for (const to of written) {
      mkdirSync(dirname(join(target, to)), { recursive: true });
      writeFileSync(join(target, to), files.get(to)!);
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
  const toChain =
    template === projectTemplates["word-count"]
      ? "This job has map and reduce functions. Most jobs are simpler as a chain: use --template chain for one.\n"
      : "";
  process.stdout.write(nextSteps(target, written, template) + toChain);
}

/**
 * Returns the command that runs the new test. It is for a project that already had a `package.json`, whose test
 * script runs other tests.
 */
function testByHand(fanfold: string, { job }: ProjectTemplate): string {
  const place = shellWord(fanfold.startsWith("^") ? `fanfold@${fanfold}` : fanfold);
  return `npm install --save-dev ${place} tsx typescript @types/node && npx tsx --test ${job}.test.ts`;
}

function nextSteps(target: string, written: readonly string[], template: ProjectTemplate): string {
  const at = relative(process.cwd(), target);
  const command = process.env["npm_lifecycle_event"] === "npx" ? "npx fanfold" : "fanfold";
  const inDir = (file: string): string => locationFrom(process.cwd(), file, target);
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

function projectOf(name: TemplateName): Project {
  // The template stores `.gitignore` without its dot, because npm leaves files of that name out of packages.
  const files = filesBelow(join(templates, name)).map(
    (file) =>
      [file === "gitignore" ? ".gitignore" : file, readFileSync(join(templates, name, file))] as const,
  );
  return { template: projectTemplates[name], files: new Map(files) };
}

async function projectFor(location: string, target: string): Promise<Project> {
  const files = await firstPipeline(await surveyInput([location], { keepsDocs: true }));
  // A path that begins with a dash would be read as an option.
  const input = locationFrom(target, location).replace(/^-/, "./-");
  return { template: { job: "summary", input, out: "report", results: "report/summary" }, files };
}

function filesBelow(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(dir, join(entry.parentPath, entry.name)))
    .sort();
}
