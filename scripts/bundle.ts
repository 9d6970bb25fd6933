/**
 * The last step of a build: the two programs that start often, the command and the executor, as one file each with its
 * compiled code beside it, the library, and the page. A short job is mostly start-up, and Node takes longer to find, link and compile
 * a hundred modules than to run them.
 *
 * `--no-recording` leaves out the compiled code, which takes most of this step's time. The programs then only start more slowly.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { outerNamesIn } from "@fanfold/planner";
import { type BuildOptions, build, buildSync, type Plugin } from "esbuild";
import { build as buildPage } from "vite";
import { bundleLibrary } from "./bundle-library.js";
import { directImports } from "./direct-imports.js";
import { lazyBuiltins } from "./lazy-builtins.js";
import { lazyPackages } from "./lazy-packages.js";
import { resolverFrom } from "./published-files.js";
import { withStableShapes } from "./stable-shapes.js";
import { ThirdPartyNotices } from "./third-party-notices.js";
import { unwatchedFiles } from "./unwatched-files.js";

const root: string = fileURLToPath(new URL("../../", import.meta.url));

const isRecording = !parseArgs({ options: { "no-recording": { type: "boolean" } } }).values["no-recording"];

/** Packages with native parts, or with files of their own beside them, stay where they are. */
const external: string[] = [
  "lz4-napi",
  "esbuild",
  "bufferutil",
  "utf-8-validate",
  "msgpackr-extract",
  "@aws-sdk/credential-providers",
  "@azure/identity",
  "google-auth-library",
];

const thirdParty = new ThirdPartyNotices();

const common = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  format: "cjs",
  target: "node20",
  external,
  logLevel: "warning",
} satisfies BuildOptions;

/** Replacements for `import.meta` in a CommonJS bundle. `placeBanner` declares these variables. */
const ownPlace = { "import.meta.url": "fanfoldUrl", "import.meta.resolve": "fanfoldResolve" };

interface Program {
  readonly name: string;
  readonly entry: string;
  readonly dir: string;
  /** What starts it, in `dir`. */
  readonly starter: string;
  readonly plugins?: readonly Plugin[];
}

const programs: readonly Program[] = [
  {
    name: "executor",
    entry: "packages/worker/dist/executor/executor-main.js",
    dir: "packages/worker/dist/bundle",
    starter: "executor.bundle.cjs",
    plugins: [unwatchedFiles],
  },
  { name: "main", entry: "packages/cli/dist/main.js", dir: "packages/cli/dist/bundle", starter: "main.cjs" },
];

interface Recording {
  readonly dir: string;
  readonly recorder: string;
  /** A flag of Node for the executors. */
  readonly flag?: string;
  /** Options of `fanfold run`. */
  readonly options?: readonly string[];
}

/** The jobs that are recorded, of `bench/speed/jobs`, each with the content of a small input. */
const recordedJobs: Readonly<Record<string, string>> = {
  words: "one two two\n".repeat(2_000),
  "json-kernel": `{"path":"/","status":200,"bytes":1}\n{"path":"/\\n","status":404,"bytes":1}\n`.repeat(500),
  stations: "Oslo;-1.5\nRome;20.1\n".repeat(500),
  "sort-fixed": Array.from({ length: 500 }, (_, index) => `${index * 7 + 1_000}`.padEnd(100)).join(""),
  "table-write": Array.from(
    { length: 500 },
    (_, n) => `${n},shop ${n % 7},2024-01-1${n % 9},${n / 4}\n`,
  ).join(""),
};

await Promise.all([
  ...programs.map(bundleProgram),
  bundleRunners(),
  bundleLibrary(root, external, thirdParty.plugin),
  buildPage({
    configFile: `${root}packages/dashboard/vite.config.ts`,
    logLevel: "warn",
    plugins: [thirdParty.pagePlugin],
  }),
]);
// After the programs, whose builds empty these folders.
await bundleEarlyExecutor("packages/cli/dist/bundle");
await build({
  ...common,
  entryPoints: ["packages/worker/dist/executor/profiler-thread.js"],
  outfile: join(root, "packages/worker/dist/bundle/profiler.cjs"),
});
await build({
  ...common,
  plugins: [lazyBuiltins, directImports],
  entryPoints: ["packages/worker/dist/disk/disk-thread.js"],
  outfile: join(root, "packages/worker/dist/bundle/disk.cjs"),
  minifyWhitespace: true,
  define: ownPlace,
  banner: { js: placeBanner("packages/worker/dist/bundle") },
});
writeFileSync(
  join(root, "packages/worker/dist/bundle/outer-names.json"),
  JSON.stringify(outerNamesIn(readFileSync(join(root, "dist/job-entry.js"), "utf8"))),
);
// The kernels are compiled with parts of its standard library.
thirdParty.add(fileURLToPath(import.meta.resolve("assemblyscript")));
writeFileSync(join(root, "dist/THIRD-PARTY-NOTICES.txt"), thirdParty.text());
if (isRecording) recordCode();

function placeBanner(dir: string): string {
  return `"use strict";const fanfoldUrl=require("node:url").pathToFileURL(__filename).href,fanfoldResolve=${resolverFrom(dir, "fanfoldUrl")};`;
}

async function bundleEarlyExecutor(dir: string): Promise<void> {
  await build({
    ...common,
    plugins: [directImports],
    entryPoints: ["packages/cli/dist/early-executor.js"],
    outfile: join(root, dir, "early-executor.cjs"),
    define: ownPlace,
    banner: { js: placeBanner(dir) },
  });
}

/** Makes a program one file, named by its content, and a starter for it. */
async function bundleProgram({ name, entry, dir, starter, plugins = [] }: Program): Promise<void> {
  const { outputFiles } = await build({
    ...common,
    plugins: [lazyPackages(dir), lazyBuiltins, ...plugins, directImports, thirdParty.plugin],
    entryPoints: [entry],
    outdir: join(root, dir),
    write: false,
    // V8 reads and keeps it as bytes: without comments, and with whatever else is not ASCII escaped.
    minifyWhitespace: true,
    charset: "ascii",
    legalComments: "external",
    define: ownPlace,
    banner: { js: `${placeBanner(dir)}const fanfoldImport=require("./import.cjs");` },
  });
  const [code, notices] = ["js", "LEGAL.txt"].map((end) =>
    outputFiles.find(({ path }) => path.endsWith(end)),
  );
  // esbuild names each module's initializer by its path, which costs V8 a hidden class for each of a thousand modules.
  const text = withStableShapes(code?.text ?? "").replaceAll(/\b__esm\(\{"[^"]+"\(/g, "__esm({init(");
  const contents = Buffer.from(text.replaceAll(/\bimport\((?=")/g, "fanfoldImport("));
  if (contents.some((byte) => byte > 0x7f)) throw new Error(`${name}: the program is to be ASCII`);
  // It would fail only with recorded code, and so not in a development build.
  const unconverted = /\bimport\((?![)\\]).{0,40}/.exec(contents.toString());
  if (unconverted !== null) throw new Error(`${name}: compiled code cannot import: ${unconverted[0]}`);
  // Programs are named by their content: those of the last build would pile up.
  rmSync(join(root, dir), { recursive: true, force: true });
  mkdirSync(join(root, dir), { recursive: true });
  const program = `${name}-${createHash("sha256").update(contents).digest("hex").slice(0, 16)}.cjs`;
  writeFileSync(join(root, dir, program), contents);
  // Code that V8 has compiled earlier cannot import; this file, which it compiles each time, does it for it.
  writeFileSync(join(root, dir, "import.cjs"), "module.exports = (name) => import(name);\n");
  if (notices !== undefined) writeFileSync(join(root, dir, `${name}.LEGAL.txt`), notices.contents);
  await build({
    ...common,
    entryPoints: ["scripts/dist/program-loader.js"],
    outfile: join(root, dir, starter),
    define: { fanfoldProgram: JSON.stringify(program) },
  });
}

/** The programs for other engines, one file each: that of a task goes to machines that have nothing else of Fanfold. */
async function bundleRunners(): Promise<void> {
  await build({
    ...common,
    format: "esm",
    plugins: [thirdParty.plugin],
    entryPoints: {
      task: "packages/runners/dist/task/task-main.js",
      supervisor: "packages/runners/dist/supervisor/supervisor-main.js",
    },
    outdir: join(root, "packages/runners/dist/bundle"),
    outExtension: { ".js": ".mjs" },
    minifyWhitespace: true,
    legalComments: "eof",
    banner: {
      js: 'import { createRequire as fanfoldRequire } from "node:module";const require=fanfoldRequire(import.meta.url);',
    },
  });
}

/** Runs small jobs, so that both programs' code is there as V8 compiled it; each adds to what the one before has left. */
function recordCode(): void {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-build-"));
  try {
    const recorder = join(root, "scripts/dist/record-code.cjs");
    buildSync({
      ...common,
      entryPoints: [join(root, "scripts/dist/record-code.js")],
      outfile: recorder,
    });
    const inputOf = (name: string): string => join(dir, `${name}.input`);
    for (const [name, content] of Object.entries(recordedJobs)) {
      writeFileSync(inputOf(name), content);
      record(name, inputOf(name), { dir, recorder });
    }
    record("table-query", join(dir, "table-write", "sales"), { dir, recorder });
    // The first run fills the cache with enough files for combined splits, and the second finds one changed.
    const options = ["--incremental", "--cache-dir", join(dir, "cache")];
    mkdirSync(inputOf("logs"));
    for (const files of [32, 1]) {
      for (let file = 0; file < files; file += 1)
        writeFileSync(join(inputOf("logs"), `${file}.log`), logLines(file + files));
      record("logs-report", inputOf("logs"), { dir, recorder, options });
    }
    // The executors of a daemon get a job and a pipeline: most of their code is for starting.
    for (const name of ["words", "table-write"])
      record(name, inputOf(name), { dir, recorder, flag: "--no-flush-bytecode" });
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
  for (const program of programs) removeUnfinished(join(root, program.dir));
}

function logLines(count: number): string {
  const lineOf = (n: number): string =>
    `::1 - - [today] "GET /page-${n} HTTP/1.1" 200 ${n * 99} "-" "curl"\n`;
  return Array.from({ length: count }, (_, n) => lineOf(n)).join("");
}

function record(
  name: string,
  input: string,
  { dir, recorder, flag, options = ["--force"] }: Recording,
): void {
  const command = join(root, "packages/cli/bin/fanfold.js");
  const job = join(root, `bench/speed/jobs/${name}.ts`);
  const args = [command, "run", job, input, "--out", join(dir, name), "--workers", "1", ...options];
  const env = {
    ...process.env,
    NODE_OPTIONS: `--require ${JSON.stringify(recorder)}`,
    RECORD_EXECUTOR_FLAG: flag,
  };
  const { status, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
  if (status !== 0) throw new Error(`the job that is to be recorded failed:\n${stderr}`);
}

/** An executor is killed at whatever it does: also while it writes its code to a file of its own. */
function removeUnfinished(dir: string): void {
  for (const name of readdirSync(dir)) if (/\.code\.\d+$/.test(name)) rmSync(join(dir, name));
}
