/**
 * Holds the rules of the house that no compiler or linter knows: which package may import which, what a pure core may
 * not touch, names that say nothing, files that have grown too long. Prints each breach, and exits with 1.
 */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { blockingBreaches } from "./blocking-calls.js";
import { formatBreaches } from "./format-imports.js";
import { circlesIn, importsOf } from "./import-circles.js";
import { packageCircles, packagesNamedIn } from "./package-circles.js";
import { releaseBreaches } from "./release-numbers.js";

const fileLinesMax = 500;
const bannedNames: ReadonlySet<string> = new Set([
  "utils",
  "util",
  "common",
  "helpers",
  "helper",
  "misc",
  "shared",
  "base",
  "manager",
]);

const engine: readonly string[] = ["records", "stores", "formats", "tables", "dataflow", "reuse"];
/** The layer table of ARCHITECTURE.md: a package may import those listed, and nothing else of ours. */
const arrows: Readonly<Record<string, readonly string[]>> = {
  job: [],
  planner: ["job"],
  paxos: [],
  placement: [],
  snapshot: [],
  scheduler: ["job", "placement"],
  history: ["job", "scheduler"],
  monitor: ["job", "scheduler", "protocol", "history", "transport", "coordinator", "worker"],
  protocol: ["job", "scheduler", "snapshot"],
  transport: ["job", "protocol", "snapshot"],
  records: ["job", "placement"],
  stores: ["job", "records"],
  formats: ["job", "records", "stores"],
  tables: ["job", "records", "stores", "formats"],
  dataflow: ["job", "planner", "placement", "records"],
  reuse: ["job", "planner", "placement", "scheduler", "records", "stores", "tables", "dataflow"],
  coordinator: [
    "job",
    "paxos",
    "placement",
    "snapshot",
    "scheduler",
    "protocol",
    "transport",
    "records",
    "stores",
  ],
  worker: ["job", "placement", "snapshot", "scheduler", "protocol", "history", "transport", ...engine],
  postgres: ["job"],
  kafka: ["job"],
  delta: ["job", "records", "stores", "formats", "tables"],
  iceberg: ["job", "records", "stores", "formats", "tables"],
  fanfold: [
    "job",
    "planner",
    "scheduler",
    "protocol",
    "transport",
    ...engine,
    "coordinator",
    "worker",
    "postgres",
    "kafka",
  ],
  simulation: [
    "job",
    "placement",
    "scheduler",
    "protocol",
    "transport",
    ...engine,
    "coordinator",
    "worker",
    "fanfold",
  ],
  runners: ["job", "placement", "scheduler", ...engine, "worker", "fanfold"],
  dashboard: ["job", "scheduler", "protocol", "history"],
  cli: [
    "job",
    "scheduler",
    "protocol",
    "history",
    "transport",
    "stores",
    "formats",
    "tables",
    "reuse",
    "coordinator",
    "monitor",
    "worker",
    "fanfold",
    "dashboard",
    "simulation",
    "runners",
  ],
};

/** The packages of these kinds are built on `tables`. Only their registry may name them, which loads them on demand. */
const tableKinds: readonly string[] = ["delta", "iceberg"];
const tableRegistry = "packages/worker/src/table-kinds.ts";
/**
 * The folders of large packages, from top to bottom: a file imports from its own folder, from those below, and from the
 * root, which belongs to all. That holds for types too.
 */
const floors: Readonly<Record<string, readonly string[]>> = {
  job: ["pipeline", "formats", "aggregators", "errors", "values"],
  protocol: ["messages", "schemas", "frames"],
  simulation: ["rehearsal", "actors", "machines", "world"],
  cli: [
    "verbs",
    "admin",
    "commands",
    "settings",
    "joining",
    "running",
    "scaffold",
    "connection",
    "local-cluster",
    "display",
    "files",
  ],
  planner: ["chain", "builder", "rules", "stages", "steps", "effects", "source"],
  records: ["rows", "scan", "hash", "kernel", "codec"],
  stores: ["objects", "services", "requests", "places", "bytes", "disk"],
  tables: ["survey", "merge", "kinds", "output", "input"],
  dataflow: [
    "runs",
    "feeds",
    "task",
    "stage",
    "join",
    "steps",
    "codegen",
    "program",
    "calls",
    "shuffle",
    "aggregate",
    "sharing",
    "checks",
    "group",
    "segment",
  ],
  reuse: ["tasks", "journals", "tracking", "cache"],
  scheduler: ["leader", "health", "view", "attempts", "messages", "table"],
  coordinator: ["admin", "clients", "schedules", "view", "workers", "log", "bundles", "peers", "disk"],
  paxos: ["leadership", "recovery", "log", "protocol"],
  transport: ["links", "access"],
  monitor: ["http", "metrics"],
  delta: ["commit", "upkeep", "merge", "read", "schema", "log"],
  iceberg: ["write", "upkeep", "read", "catalog", "format"],
  postgres: ["sink", "source", "values", "server"],
  worker: ["daemon", "storage", "pool", "executor", "shuffle", "disk", "sent"],
  fanfold: ["workbench", "client", "library", "submission", "testing", "laws"],
};
/** Packages whose code decides and does nothing else. */
const pure: ReadonlySet<string> = new Set([
  "job",
  "planner",
  "paxos",
  "placement",
  "snapshot",
  "scheduler",
  "protocol",
  "history",
]);

/** What a pure core may not touch: time, chance, and anything that happens later. */
const impure: readonly (readonly [RegExp, string])[] = [
  [/\bDate\.now\b|\bnew Date\(\)/, "the time"],
  [/\bMath\.random\b/, "chance"],
  [/(?<![-.])\basync\b(?!-)|\bawait\b/, "async code"],
  [/\bsetTimeout\b|\bsetInterval\b|\bsetImmediate\b/, "timers"],
  [/\bprocess\.|\bconsole\./, "the process"],
  [/from "node:/, "Node"],
];

/** The only files outside `stores` that may ask whether a path is on a disk or in a store. All others use `Files`. */
const knowsStores: ReadonlySet<string> = new Set([
  // Only objects are worth fetching ahead.
  "packages/formats/src/read-ahead.ts",
  // Listings, and limits on their cost.
  "packages/tables/src/input/input-files.ts",
  "packages/tables/src/input/managed-tables.ts",
  "packages/tables/src/input/early-listings.ts",
  "packages/tables/src/input/started-ahead.ts",
  // Publication by renames or by uploads.
  "packages/tables/src/output/destination.ts",
  "packages/tables/src/output/disk/staging.ts",
  "packages/tables/src/output/file-committer.ts",
  "packages/tables/src/output/pending-folder.ts",
  "packages/tables/src/output/publish-request.ts",
  "packages/tables/src/output/single-file.ts",
  // Appending to a journal, and combining notes.
  "packages/reuse/src/cache/task-cache.ts",
  "packages/reuse/src/journals/journal-places.ts",
]);

/** A call of `copy` with arguments, except on the engine's two objects that are no buffers. */
const bufferCopy = /(?<!\bruns|#copier)\.copy\((?!\))/;
const safeCopy = "packages/records/src/codec/small-buffers.ts";

/** Shells that a simulation runs whole: they have the time and the network from their surroundings. */
const simulated: ReadonlySet<string> = new Set(["coordinator", "worker"]);
/** Real processes, and what an executor has around it when it is one. */
const outsideSimulation: ReadonlySet<string> = new Set([
  "packages/worker/src/executor/executor-main.ts",
  "packages/worker/src/pool/executor-process.ts",
  "packages/worker/src/executor/executor.ts",
  "packages/worker/src/executor/profiler-thread.ts",
  "packages/worker/src/hang-reports.ts",
  "packages/worker/src/executor/task-measures.ts",
  "packages/reuse/src/tasks/task-input.ts",
  "packages/reuse/src/tracking/watcher-proof.ts",
]);
const around: readonly (readonly [RegExp, string])[] = [
  [/\bDate\.now\b|\bnew Date\(\)|\bperformance\.now\b/, "the time"],
  [/\bsetTimeout\(|\bsetInterval\(|\bsetImmediate\(/, "timers"],
  [/\bMath\.random\b|\brandomInt\b|\brandomUUID\b/, "chance"],
  [/import \{[^}]*\b(dial|listen|lockFolder)\b[^}]*\} from "@fanfold\/transport"/, "the network"],
];

const breaches: string[] = [];
const imports = new Map<string, readonly string[]>();
const packageImports = new Map<string, string[]>();
const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { readonly version: string };

for (const file of trackedFiles()) {
  const text = readFileSync(file, "utf8");
  checkNames(file);
  checkSizes(file, text);
  const [, packageName, folder] = file.split("/");
  if (!file.startsWith("packages/") || folder !== "src" || packageName === undefined) continue;
  checkArrows(file, text, packageName);
  packageImports.getOrInsert(packageName, []).push(...packagesNamedIn(withoutComments(text)));
  breaches.push(...releaseBreaches(file, text, version));
  checkWarnings(file, text);
  const imported = importsOf(file, withoutComments(text));
  imports.set(file.replace(/\.tsx?$/, ""), imported);
  checkFloors(file, imported, packageName);
  breaches.push(...blockingBreaches(file, withoutComments(text)));
  breaches.push(...formatBreaches(file, withoutComments(text)));
  if (packageName !== "stores" && !knowsStores.has(file) && /\bisInStore\b/.test(withoutComments(text)))
    breaches.push(`${file}: may not ask whether a path is on a disk or in a store; use \`Files\``);
  if (engine.includes(packageName) && file !== safeCopy && bufferCopy.test(withoutComments(text)))
    breaches.push(`${file}: \`Buffer#copy\` can crash Node 26; use \`copyBuffer\``);
  if (pure.has(packageName)) checkPurity(file, text);
  if (
    (simulated.has(packageName) || /^packages\/reuse\/src\/(tasks|tracking)\//.test(file)) &&
    !outsideSimulation.has(file)
  )
    checkSurroundings(file, text);
  if (/\bprocess\.exit\(/.test(withoutComments(text)) && !/(^|-)main\.ts$/.test(basename(file))) {
    breaches.push(`${file}: only a main file may exit the process`);
  }
}
for (const circle of circlesIn(imports)) breaches.push(`a circle of imports: ${circle.join(" → ")}`);
breaches.push(...packageCircles(packageImports));

for (const breach of breaches) console.error(breach);
console.error(breaches.length === 0 ? "tidy: all in order" : `tidy: ${breaches.length} to put right`);
process.exitCode = breaches.length === 0 ? 0 : 1;

function trackedFiles(): string[] {
  const listed = execFileSync("git", ["ls-files", "-co", "--exclude-standard", "*.ts", "*.tsx"], {
    encoding: "utf8",
  });
  return listed.split("\n").filter((file) => file !== "" && !file.endsWith(".d.ts"));
}

function checkSurroundings(file: string, text: string): void {
  const code = withoutComments(text);
  for (const [pattern, what] of around) {
    if (pattern.test(code))
      breaches.push(`${file}: has ${what} from its \`Surroundings\`, not from the system`);
  }
}

/** A warning needs a code, so only the files that print one with its code may use the usual ways. */
function checkWarnings(file: string, text: string): void {
  const printers = /\/(?:job-warnings|warning-list|process-warnings|compute-task|access-watch)\.ts$/;
  if (!printers.test(file) && /console\.warn\b|emitWarning\(|[`"']warning: /.test(withoutComments(text)))
    breaches.push(`${file}: prints a warning without a code; use warnJob or a \`warn\` function`);
}

function checkNames(file: string): void {
  const stem = basename(file).replace(/((\.quick|\.isolated)?\.test|\.config)?\.tsx?$/, "");
  if (bannedNames.has(stem)) breaches.push(`${file}: "${stem}" says nothing about what is inside`);
  if (!/^[a-z0-9]+(-[a-z0-9]+)*$/.test(stem)) breaches.push(`${file}: file names are kebab-case`);
}

function checkSizes(file: string, text: string): void {
  const lines = text.split("\n").length - 1;
  if (lines > fileLinesMax) breaches.push(`${file}: ${lines} lines, at most ${fileLinesMax}`);
}

function checkArrows(file: string, text: string, packageName: string): void {
  const allowed = file === tableRegistry ? ["tables", ...tableKinds] : arrows[packageName];
  if (allowed === undefined) {
    breaches.push(`${file}: package "${packageName}" is not in the layer table`);
    return;
  }
  for (const match of withoutComments(text).matchAll(
    /(?:from|import\()\s*"(@fanfold\/([a-z]+)|fanfold)(\/[^"]*)?"/g,
  )) {
    const target = match[2] ?? "fanfold";
    if (match[3] !== undefined && !["/local", "/internal"].includes(match[3]))
      breaches.push(`${file}: deep import of ${match[1]}`);
    if (!allowed.includes(target)) breaches.push(`${file}: ${packageName} may not import ${target}`);
  }
}

function checkFloors(file: string, imported: readonly string[], packageName: string): void {
  const folders = floors[packageName];
  const [, , , folder = "", ...rest] = file.split("/");
  if (folders === undefined || rest.length === 0) return;
  if (!folders.includes(folder)) breaches.push(`${file}: "${folder}" is not a folder of ${packageName}`);
  for (const target of imported) {
    const [, , , above = "", ...below] = target.split("/");
    if (below.length > 0 && folders.indexOf(above) < folders.indexOf(folder))
      breaches.push(`${file}: ${folder} may not import ${above}, which stands above it`);
  }
}

function checkPurity(file: string, text: string): void {
  // Messages may speak of async functions.
  const code = withoutComments(text).replace(/(?<!from )(["`])(?:\\.|(?!\1)[^\\\n])*\1/g, "");
  for (const [pattern, what] of impure) {
    if (pattern.test(code)) breaches.push(`${file}: a pure core does not touch ${what}`);
  }
}

function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, "").replace(/^\s*\/\/.*$/gm, "");
}
