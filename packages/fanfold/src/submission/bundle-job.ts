/** Bundles a job file and its imports into one ES module, which is identified by its SHA-256. */

import { createHash } from "node:crypto";
import { realpathSync, type Stats, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, relative, resolve as resolvePath } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { OptionNames } from "@fanfold/job";
import { FanfoldError } from "@fanfold/job";
import { installationProblem } from "@fanfold/worker";
import type { BuildFailure, BuildOptions, BuildResult, Message, Metafile, Plugin } from "esbuild";
import { type BindingOptions, withBoundChains } from "./bind-chains.js";
import { filesBySyntax, wasTakenForModule } from "./commonjs-job.js";
import { missingFiles, missingIn, missingInPackages, missingModules } from "./missing-modules.js";
import { ownPlaces, placeImports, placeVariables, usesPlace, withoutDeclarations } from "./module-place.js";
import {
  hasOutsidePackage,
  isNested,
  outsidePackages,
  packageList,
  packageNameOf,
  packageNames,
} from "./outside-packages.js";

export interface Bundle {
  /** Absolute path of the job file. */
  readonly jobFile: string;
  readonly code: Uint8Array;
  /** SHA-256 of `code`, in hex. */
  readonly digest: string;
}

export interface BundleOptions {
  /**
   * Packages that are not bundled but loaded from `node_modules`, resolved from the file that imports them. `*` matches
   * any text, as in `@aws-sdk/*`. They are sent to workers that lack them.
   */
  readonly external?: string | readonly string[];
  /**
   * Files or folders that the job's code reads, such as a model. They are sent with the job, and code finds them at
   * the same place relative to `import.meta.url`. Relative paths are resolved against the working directory.
   */
  readonly files?: string | readonly string[];
}

export const bundleOptions: OptionNames<BundleOptions> = {
  external: ["externals"],
  files: ["file", "assets"],
};

/** The module that replaces `fanfold` in a bundle. It can define jobs, but not run them. */
const jobEntry: string = fileURLToPath(import.meta.resolve("fanfold/job-entry"));
/** The file for each module name that a job may import from Fanfold. */
const entries: ReadonlyMap<string, string> = new Map([
  ["fanfold", jobEntry],
  ["fanfold/duckdb", fileURLToPath(import.meta.resolve("fanfold/duckdb"))],
  ["fanfold/iceberg", fileURLToPath(import.meta.resolve("fanfold/iceberg"))],
  ["fanfold/kafka", fileURLToPath(import.meta.resolve("fanfold/kafka"))],
  ["fanfold/postgres", fileURLToPath(import.meta.resolve("fanfold/postgres"))],
]);

/** The maximum size of a bundle, which must fit in one message. @internal */
export const bundleBytesMax: number = 32 * 1024 * 1024;

/** Returns the path of a job's module. @throws `JOB_NOT_FOUND` */
export function pathOf(module: URL | string): string {
  const text = Object.getPrototypeOf(module ?? {}) === null ? "[object Module]" : String(module);
  if (text.startsWith("file:")) return fileURLToPath(text);
  if (module instanceof URL)
    throw new FanfoldError("JOB_NOT_FOUND", `A job must be a file on this machine, not ${text}.`);
  if (
    typeof module === "string" ||
    !(typeof module === "function" || /^\[object |^(?:undefined|null)$/.test(text))
  )
    return text;
  throw new FanfoldError(
    "JOB_NOT_FOUND",
    'Pass the path or URL of the job\'s module, not the job itself, because other processes must load it. Use new URL("./job.ts", import.meta.url), or import.meta.url if this module has the job as its default export.',
  );
}

/**
 * Bundles a job file (TypeScript or JavaScript).
 *
 * @throws `JOB_NOT_FOUND`, `JOB_BUNDLE_FAILED` with the file, line and column of each error, `USAGE`.
 * @internal
 */
export async function bundleJob(file: string, options: BundleOptions & BindingOptions = {}): Promise<Bundle> {
  return await withBoundChains(await bundleCode(file, options), options);
}

/** Returns the part of a job's bundle that is the same for all inputs and parameters. */
export async function bundleCode(file: string, options: BundleOptions): Promise<Bundle> {
  const jobFile = resolvePath(pathOf(file));
  const found = statsOf(jobFile);
  if (found === undefined) throw new FanfoldError("JOB_NOT_FOUND", `There is no job file ${jobFile}.`);
  if (!found.isFile()) throw new FanfoldError("JOB_NOT_FOUND", `${jobFile} is not a file.`);
  const { outputFiles, metafile } = await build(jobFile, options).catch(async (error: BuildFailure) => {
    // A bundled copy of Fanfold can still submit jobs, if it finds these packages.
    const problem = /["'](?:esbuild|fanfold)["'/]/.test(error.message) ? installationProblem() : undefined;
    if (problem !== undefined) throw new FanfoldError("JOB_BUNDLE_FAILED", problem, { cause: error });
    throw Array.isArray(error.errors) ? await bundleFailure(jobFile, error.errors) : error;
  });
  const code = withInlineMap(
    contentOf(outputFiles, ".js") + packageList(metafile),
    contentOf(outputFiles, ".js.map"),
  );
  if (code.byteLength > bundleBytesMax) {
    const message = `${jobFile} bundles to ${code.byteLength} bytes; the limit is ${bundleBytesMax}.`;
    const largest = largestPackage(metafile);
    const advice =
      largest === undefined ? "" : ` Its largest part is ${largest}. ${howToLeaveOutside(largest)}`;
    throw new FanfoldError("JOB_BUNDLE_FAILED", `${message}${advice}`);
  }
  return { jobFile, code, digest: createHash("sha256").update(code).digest("hex") };
}

/**
 * Returns a file's stats, or undefined. It is synchronous, so that the bundler starts before the rest of a
 * job's start-up.
 */
function statsOf(file: string): Stats | undefined {
  try {
    return statSync(file);
  } catch {
    return undefined;
  }
}

interface JobBuildOptions extends BuildOptions {
  readonly write: false;
  readonly metafile: true;
  readonly plugins: Plugin[];
}

async function build(jobFile: string, options: BundleOptions): Promise<BuildResult<JobBuildOptions>> {
  const esbuild = loadEsbuild();
  const external = packageNames(options.external ?? []);
  // The bundler reports paths relative to this folder, with symbolic links resolved.
  const folder = realpathSync(dirname(jobFile));
  if (external.length === 0) {
    // Try without plugins first. A plugin makes the bundler wait at every file for this process, which is
    // busy starting a cluster.
    const plain = await esbuild.build(optionsFor(jobFile, [])).catch(() => undefined);
    if (plain !== undefined && !needsPlugins(plain, jobFile, folder)) return plain;
  }
  const hasFiles = [options.files ?? []].flat().length > 0;
  const plugins = [fanfoldResolver, outsidePackages(external), ownPlaces(hasFiles)];
  const buildAgain = (...more: Plugin[]): Promise<BuildResult<JobBuildOptions>> => {
    plugins.push(...more);
    return esbuild.build(optionsFor(jobFile, plugins, hasFiles));
  };
  let built = await buildAgain().catch((failure: BuildFailure) => {
    const missing = missingInPackages(failure.errors ?? [], folder);
    if (missing.size === 0) throw failure;
    return buildAgain(missingModules(missing));
  });
  const files = missingFiles(built.metafile, folder);
  if (files.size > 0) built = await buildAgain(missingModules(files));
  return wasTakenForModule(jobFile, built.metafile) ? buildAgain(filesBySyntax) : built;
}

/** Whether a build with the plugins would differ from this one, which had none. */
function needsPlugins(built: BuildResult<JobBuildOptions>, jobFile: string, folder: string): boolean {
  const { outputFiles, metafile } = built;
  return (
    usesPlace(contentOf(outputFiles, ".js")) ||
    hasOutsidePackage(metafile, folder) ||
    missingFiles(metafile, folder).size > 0 ||
    wasTakenForModule(jobFile, metafile)
  );
}

/**
 * Loads esbuild on demand. It uses `require`, because `import` first scans a CommonJS package for its
 * exports, which takes longer than loading it.
 */
function loadEsbuild(): typeof import("esbuild") {
  return createRequire(jobEntry)("esbuild") as typeof import("esbuild");
}

async function bundleFailure(jobFile: string, messages: readonly Message[]): Promise<FanfoldError> {
  const errors = messages.map((message) => asSeenByAuthor(message, dirname(jobFile)));
  const lines = await loadEsbuild().formatMessages(errors, { kind: "error", terminalWidth: 100 });
  const text = `${lines.join("").trimEnd()}${adviceFor(errors)}`;
  return new FanfoldError("JOB_BUNDLE_FAILED", `${jobFile} does not compile:\n${text}`);
}

/**
 * Rewrites an error's location to a path relative to the working directory, and to the original source line.
 */
function asSeenByAuthor(message: Message, folder: string): Message {
  const { location, notes, ...others } = withoutDeclarations(message);
  // esbuild's advice on external packages does not apply to Fanfold's options.
  const rest = { ...others, notes: notes.filter(({ text }) => !text.startsWith("You can mark the path")) };
  if (location === null) return { ...rest, location };
  const file = relative(process.cwd(), resolvePath(folder, location.file));
  return { ...rest, location: { ...location, file } };
}

/** Returns advice on a package that cannot be bundled, or an empty string if no package is at fault. */
function adviceFor(errors: readonly Message[]): string {
  const names = errors.map((error) => {
    return packageAround(error.location?.file ?? "") ?? packageNameOf(missingIn(error) ?? "");
  });
  const name = names.find((each) => each !== undefined);
  return name === undefined ? "" : `\n\nIs ${name} installed? ${howToLeaveOutside(name)}`;
}

function howToLeaveOutside(name: string): string {
  return `To load it from node_modules instead of bundling it: --external ${name}, or external: ["${name}"] in fanfold.config.ts or in the options of runJob().`;
}

/** The installed package that a file belongs to. */
function packageAround(path: string): string | undefined {
  const [, ...inside] = path.split("node_modules/");
  return packageNameOf(inside.at(-1) ?? "");
}

/** The package that takes up most of a bundle. */
function largestPackage({ outputs }: Metafile): string | undefined {
  const sizes = new Map<string, number>();
  for (const [path, { bytesInOutput }] of Object.values(outputs).flatMap(({ inputs }) =>
    Object.entries(inputs),
  )) {
    const name = packageAround(path);
    if (name !== undefined) sizes.set(name, (sizes.get(name) ?? 0) + bytesInOutput);
  }
  return [...sizes].sort(([, a], [, b]) => b - a)[0]?.[0];
}

function optionsFor(jobFile: string, plugins: Plugin[], hasFiles = false): JobBuildOptions {
  return {
    entryPoints: [jobFile],
    // Relative paths make the bundle's bytes independent of the working directory.
    absWorkingDir: dirname(jobFile),
    outfile: "/job.js",
    write: false,
    metafile: true,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
    conditions: ["fanfold-job"],
    sourcemap: "external",
    sourcesContent: false,
    logLevel: "silent",
    define: placeVariables,
    banner: { js: placeImports(jobFile, hasFiles) },
    // The bundler searches this folder if the job has no `fanfold` in its own `node_modules`.
    nodePaths: [resolvePath(jobEntry, "../fallback")],
    plugins,
  };
}

/** Resolves Fanfold's modules to the running copy if the job's own copy lacks them. */
const fanfoldResolver: Plugin = {
  name: "fanfold",
  setup(builder) {
    builder.onResolve({ filter: /^fanfold(?:$|\/)/ }, async (args) => {
      const path = entries.get(args.path);
      if (path === undefined || isNested(args)) return undefined;
      const own = await builder.resolve(args.path, {
        resolveDir: args.resolveDir,
        kind: args.kind,
        importer: args.importer,
        pluginData: { nested: true },
      });
      return own.errors.length === 0 ? own : { path, sideEffects: false };
    });
  },
};

function contentOf(
  files: readonly { readonly path: string; readonly contents: Uint8Array }[],
  ending: string,
): string {
  const file = files.find((candidate) => candidate.path.endsWith(ending));
  return Buffer.from(file?.contents ?? []).toString("utf8");
}

/** Inlines the source map with absolute file URLs, because the bundle runs from another folder. */
function withInlineMap(code: string, map: string): Uint8Array {
  const parsed = JSON.parse(map) as { sources: string[] };
  parsed.sources = parsed.sources.map(
    (source) => pathToFileURL(resolvePath("/", decodeURIComponent(source))).href,
  );
  const encoded = Buffer.from(JSON.stringify(parsed)).toString("base64");
  // In one literal, the comment would begin a line of this library's own bundle, and tools would take it for that bundle's map.
  return Buffer.from([code, `//# sourceMappingURL=data:application/json;base64,${encoded}`, ""].join("\n"));
}

/**
 * Returns a job's source files, excluding installed packages. Returns an empty list if the job does not
 * compile.
 * @internal
 */
export async function sourcesOf(file: string, options: BundleOptions = {}): Promise<readonly string[]> {
  const jobFile = resolvePath(file);
  try {
    const { metafile } = await build(jobFile, options);
    const files = Object.keys(metafile.inputs).filter((path) => !/^(?:outside|missing):/.test(path));
    const inputs = files.map((path) => resolvePath(dirname(jobFile), path));
    return inputs.filter((path) => !path.includes("/node_modules/"));
  } catch {
    return [];
  }
}
