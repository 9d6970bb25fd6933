/**
 * The library that programs import from the published package: its entries as ES modules without workspace packages, and
 * their types.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { bundleForNode, nodeEntries } from "./bundle-for-node.js";
import { hideFromBundlers, libraryBanner } from "./bundler-proof.js";
import { directImportsAfter } from "./direct-imports.js";
import { bundleLazyPackages, lazyPackages } from "./lazy-packages.js";
import { oneStartupChunk } from "./one-startup-chunk.js";
import { importPath } from "./portable-paths.js";

/** By the name of the file in `dist`. The root's `package.json` exports them. */
const entries: Readonly<Record<string, string>> = {
  index: "packages/fanfold/dist/index.js",
  "job-entry": "packages/fanfold/dist/job-entry.js",
  laws: "packages/fanfold/dist/laws/index.js",
  duckdb: "packages/fanfold/dist/duckdb.js",
  iceberg: "packages/fanfold/dist/iceberg.js",
  kafka: "packages/fanfold/dist/kafka.js",
  postgres: "packages/fanfold/dist/postgres.js",
  testing: "packages/fanfold/dist/testing/index.js",
  "seed-thread": "packages/simulation/dist/seed-thread.js",
};

/** Types of packages that are bundled, as far as our declarations name them: nobody installs those packages. */
const bundledTypes: Readonly<Record<string, string>> = {
  valibot:
    "declare namespace v { interface GenericSchema<In, Out> { readonly in?: In; readonly out?: Out } }",
};

/** Builds the library into `dist` below `root`, which has the compiled packages. */
export async function bundleLibrary(
  root: string,
  external: readonly string[],
  notices: Plugin,
): Promise<void> {
  const outdir = join(root, "dist");
  rmSync(outdir, { recursive: true, force: true });
  const options = {
    absWorkingDir: root,
    outdir,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
    external: [...external],
    legalComments: "external",
    logLevel: "warning",
    define: { "import.meta.resolve": "fanfoldResolve", "import.meta.url": "fanfoldUrl" },
    plugins: [lazyPackages("dist"), notices],
    banner: { js: libraryBanner },
  } satisfies BuildOptions;
  const {
    "job-entry": jobEntry = "",
    postgres = "",
    duckdb = "",
    kafka = "",
    iceberg = "",
    ...others
  } = entries;
  await Promise.all([
    build({
      ...options,
      plugins: [
        ...options.plugins,
        directImportsAfter((code) => code),
        oneStartupChunk(root, entries["index"]!),
      ],
      entryPoints: Object.entries(others).map(([name, path]) => ({ in: path, out: modulesName(name) })),
      splitting: true,
      chunkNames: "[name]-[hash]",
    }),
    // Every job has it in its bundle: alone, and without anything that only Node has. In a checkout, too, jobs import one file.
    build({ ...options, entryPoints: { "job-entry": jobEntry }, banner: {} }),
    build({
      ...options,
      entryPoints: { "job-entry": jobEntry },
      outdir: join(root, "packages/fanfold/dist/bundle"),
      banner: {},
    }),
    // Alone too: jobs have it in their bundles. Its client for the server looks for packages that are not needed.
    build({
      ...options,
      entryPoints: { postgres },
      external: [...external, "pg-native", "pg-cloudflare"],
      minifyWhitespace: true,
    }),
    build({ ...options, entryPoints: { duckdb }, external: [...external, "@duckdb/node-api"], banner: {} }),
    build({ ...options, entryPoints: { kafka }, external: [...external, "@platformatic/kafka"], banner: {} }),
    build({ ...options, entryPoints: { iceberg }, banner: {} }),
    bundleLazyPackages(root, { ...options, plugins: [notices] }),
  ]);
  hideFromBundlers(outdir);
  await bundleForNode(options, entries);
  await writeCommonJsEntries(root, outdir);
  for (const dir of [outdir, join(root, "packages/fanfold/dist")])
    writeFallback(join(dir, "fallback/fanfold"));
  copyTypes(root, join(outdir, "types"));
  linkPackage(root);
}

function modulesName(name: string): string {
  return nodeEntries.includes(name) ? `${name}.modules` : name;
}

/**
 * `package.json` exports these under `node-addons`, a condition that Jest has, and compilers and bundlers lack. Node takes `module-sync`
 * before it. Any other runtime that can `require()` an ES module gets that one.
 */
async function writeCommonJsEntries(root: string, outdir: string): Promise<void> {
  const entryPoints = [join(root, "scripts/dist/sandbox-loader.js")];
  await build({ entryPoints, outfile: join(outdir, "sandbox-loader.cjs"), format: "cjs", platform: "node" });
  for (const name of ["index", "duckdb", "iceberg", "kafka", "laws", "postgres", "testing"])
    writeFileSync(
      join(outdir, `${name}.cjs`),
      `try {
  module.exports = require("./${modulesName(name)}.js");
} catch (error) {
  module.exports = require("./sandbox-loader.cjs").loadConverted(\`\${__dirname}/${modulesName(name)}.js\`, error);
}
`,
    );
}

/** Writes the stub package that `import "fanfold"` resolves to in a job that has not installed it. */
function writeFallback(dir: string): void {
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, "index.js"), 'export * from "../../job-entry.js";\n');
  for (const name of ["duckdb", "iceberg", "kafka", "postgres"])
    writeFileSync(join(dir, `${name}.js`), `export * from "../../${name}.js";\n`);
}

/**
 * Copies the declarations that the entries reach, with paths in place of the workspace packages' names.
 */
function copyTypes(root: string, target: string): void {
  const packages = join(root, "packages");
  const copied = new Set<string>();
  const copy = (file: string): void => {
    if (copied.has(file)) return;
    copied.add(file);
    const place = (declaration: string): string =>
      join(target, importPath(packages, declaration).replace("/dist/", "/"));
    const text = readFileSync(file, "utf8").replace(/\n\/\/# sourceMappingURL=.*\s*$/, "\n");
    const rewritten = withoutBundled(text).replaceAll(
      /(\bfrom |\bimport\()"([^"]+)"/g,
      (whole, before: string, name: string) => {
        const declaration = declarationOf(name, file, packages);
        if (declaration === undefined) {
          if (/^(node:|fanfold(\/|$))/.test(name)) return whole;
          throw new Error(`${file} has types of ${name}, which is not installed`);
        }
        copy(declaration);
        const path = importPath(dirname(place(file)), place(declaration)).replace(/\.d\.ts$/, ".js");
        return `${before}"${path}"`;
      },
    );
    mkdirSync(dirname(place(file)), { recursive: true });
    writeFileSync(place(file), rewritten);
  };
  for (const entry of Object.values(entries)) {
    if (entry.startsWith("packages/fanfold/")) copy(join(root, entry.replace(/\.js$/, ".d.ts")));
  }
}

/** Without what users lack: other packages than Node's, and what only newer compilers know of typed arrays. */
function withoutBundled(text: string): string {
  return text
    .replaceAll(/^import \* as \w+ from "([^"]+)";$/gm, (whole, name: string) => bundledTypes[name] ?? whole)
    .replaceAll(/\b(\w+Array)<ArrayBuffer(?:Like)?>/g, "$1");
}

/** The file behind an import of our own; undefined for packages of others. */
function declarationOf(name: string, from: string, packages: string): string | undefined {
  if (name.startsWith(".")) return join(dirname(from), name.replace(/\.js$/, ".d.ts"));
  const [, own] = /^@fanfold\/([a-z]+)$/.exec(name) ?? [];
  return own === undefined ? undefined : join(packages, own, "dist/index.d.ts");
}

/** Lets programs in a checkout, and beside it, import the package by its name as it is installed. */
function linkPackage(root: string): void {
  const link = join(root, "node_modules/fanfold");
  // On Windows, only a junction needs no special rights. Other systems ignore the type.
  if (!existsSync(link)) symlinkSync("..", link, "junction");
}
