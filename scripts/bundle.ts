/**
 * The last step of a build: the two programs that start often, the command and the executor, as one file each, the
 * library, and the page. A short job is mostly start-up, and Node takes longer to find, link and compile a hundred modules
 * than to run them.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { outerNamesIn } from "@fanfold/planner";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { build as buildPage } from "vite";
import { bundleLibrary } from "./bundle-library.js";
import { cacheable } from "./cacheable-text.js";
import { directImports } from "./direct-imports.js";
import { lazyBuiltins } from "./lazy-builtins.js";
import { lazyPackages } from "./lazy-packages.js";
import { resolverFrom } from "./published-files.js";
import { ThirdPartyNotices } from "./third-party-notices.js";
import { unwatchedFiles } from "./unwatched-files.js";

const root: string = fileURLToPath(new URL("../../", import.meta.url));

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
  target: "node26",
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
    banner: { js: placeBanner(dir) },
  });
  const [code, notices] = ["js", "LEGAL.txt"].map((end) =>
    outputFiles.find(({ path }) => path.endsWith(end)),
  );
  const contents = cacheable(name, code?.text ?? "");
  // Programs are named by their content: those of the last build would pile up.
  rmSync(join(root, dir), { recursive: true, force: true });
  mkdirSync(join(root, dir), { recursive: true });
  const program = `${name}-${createHash("sha256").update(contents).digest("hex").slice(0, 16)}.cjs`;
  writeFileSync(join(root, dir, program), contents);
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
