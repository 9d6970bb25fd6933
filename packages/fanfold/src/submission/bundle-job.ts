/** A job file and all it imports, as one ES module that any node can run; named by the SHA-256 of its bytes. */
import { createHash } from "node:crypto";
import { realpathSync, type Stats, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, relative, resolve as resolvePath } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { FanfoldError } from "@fanfold/job";
import type { BuildFailure, BuildOptions, BuildResult, Message, Metafile, Plugin } from "esbuild";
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
   * any text, as in `@aws-sdk/*`. A worker needs them at the same path, or in a compatible version in its working
   * directory.
   */
  readonly external?: string | readonly string[];
}

/** What bundles see of the `fanfold` package: the definitions, not the runner. */
const jobEntry: string = fileURLToPath(import.meta.resolve("fanfold/job-entry"));
/** By what a job imports. */
const entries: ReadonlyMap<string, string> = new Map([
  ["fanfold", jobEntry],
  ["fanfold/postgres", fileURLToPath(import.meta.resolve("fanfold/postgres"))],
]);

/** A bundle travels in one message. */
export const bundleBytesMax: number = 32 * 1024 * 1024;

/**
 * Bundles a job file (TypeScript or JavaScript).
 *
 * @throws `JOB_NOT_FOUND`, `JOB_BUNDLE_FAILED` with the file, line and column of each error, `USAGE`.
 */
export async function bundleJob(file: string, options: BundleOptions = {}): Promise<Bundle> {
  const jobFile = resolvePath(file);
  const found = statsOf(jobFile);
  if (found === undefined) throw new FanfoldError("JOB_NOT_FOUND", `There is no job file ${jobFile}.`);
  if (!found.isFile()) throw new FanfoldError("JOB_NOT_FOUND", `${jobFile} is not a file.`);
  const { outputFiles, metafile } = await build(jobFile, options).catch(async (error: BuildFailure) => {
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

/** Read without a wait: the bundler is to start before all else that a job needs. */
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
  // The bundler names files from there, links followed.
  const folder = realpathSync(dirname(jobFile));
  if (external.length === 0) {
    // A plugin makes the bundler wait for this process at every file, while this process is busy starting a cluster.
    const plain = await esbuild.build(optionsFor(jobFile, [])).catch(() => undefined);
    if (plain !== undefined && !needsPlugins(plain, jobFile, folder)) return plain;
  }
  const plugins = [fanfoldResolver, outsidePackages(external), ownPlaces];
  const buildAgain = (...more: Plugin[]): Promise<BuildResult<JobBuildOptions>> => {
    plugins.push(...more);
    return esbuild.build(optionsFor(jobFile, plugins));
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
 * Loaded only when something is bundled, and by `require`: an `import` of a CommonJS package of this size has its
 * exports searched for first, which takes longer than loading it.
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

/** Names the file from the working directory, and the line as it stands there. */
function asSeenByAuthor(message: Message, folder: string): Message {
  const { location, notes, ...others } = withoutDeclarations(message);
  // The bundler's own way to leave a package outside is not Fanfold's.
  const rest = { ...others, notes: notes.filter(({ text }) => !text.startsWith("You can mark the path")) };
  if (location === null) return { ...rest, location };
  const file = relative(process.cwd(), resolvePath(folder, location.file));
  return { ...rest, location: { ...location, file } };
}

/** What to do about a package that cannot be bundled; empty where none is at fault. */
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

function optionsFor(jobFile: string, plugins: Plugin[]): JobBuildOptions {
  return {
    entryPoints: [jobFile],
    // Paths in the bundle are relative to it: the same sources give the same bytes, wherever the command was called.
    absWorkingDir: dirname(jobFile),
    outfile: "/job.js",
    write: false,
    metafile: true,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    conditions: ["fanfold-job"],
    sourcemap: "external",
    sourcesContent: false,
    logLevel: "silent",
    define: placeVariables,
    banner: { js: placeImports(jobFile) },
    // For a job that has no `fanfold` in its own `node_modules`.
    nodePaths: [resolvePath(jobEntry, "../fallback")],
    plugins,
  };
}

/** `import "fanfold"` is the command's copy also if the job has its own, but that lacks the entry. */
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

/** Makes the map's sources absolute, since the bundle runs from another folder than it was built in. They are URLs. */
function withInlineMap(code: string, map: string): Uint8Array {
  const parsed = JSON.parse(map) as { sources: string[] };
  parsed.sources = parsed.sources.map(
    (source) => pathToFileURL(resolvePath("/", decodeURIComponent(source))).href,
  );
  const encoded = Buffer.from(JSON.stringify(parsed)).toString("base64");
  return Buffer.from(`${code}\n//# sourceMappingURL=data:application/json;base64,${encoded}\n`);
}

/**
 * The files that a job's code is made of, besides installed packages. Empty where it does not compile: then the job
 * file alone is known.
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
