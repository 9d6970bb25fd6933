/**
 * Keeps some packages out of the bundle, to be loaded from their importer's `node_modules`. These are the
 * packages that the caller lists, those that locate a native addon in a way that bundling breaks, and the
 * addons themselves.
 */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { FanfoldError } from "@fanfold/job";
import type { OutsidePackage } from "@fanfold/protocol";
import { packagesMark, versionAt } from "@fanfold/worker";
import type { Metafile, OnResolveArgs, OnResolveResult, Plugin, PluginBuild } from "esbuild";

/** The fields of `package.json` that are used here. */
interface PackageManifest {
  readonly type?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

/**
 * Packages that locate an addon by inspecting the stack, that include installers which cannot be bundled, or that read their WebAssembly from a file.
 */
const addonLoaders: readonly string[] = [
  "bindings",
  "prebuild-install",
  "node-pre-gyp",
  "@mapbox/node-pre-gyp",
  "@platformatic/wasm-utils",
];
/** `fanfold/kafka` imports it. If Fanfold is installed globally or linked, only the job's folder has it. */
const kafkaClient = "@platformatic/kafka";
/**
 * Matches per-platform binary packages, such as `@img/sharp-linux-x64`, whose names are computed at run time.
 */
const platformPackage = /[-/](?:linux|darwin|win32)-/;

/** Whether a package is known not to work inside a bundle. */
export function needsOwnFolder({ dependencies = {}, optionalDependencies = {} }: PackageManifest): boolean {
  const all = Object.keys({ ...dependencies, ...optionalDependencies });
  return all.some((name) => addonLoaders.includes(name) || platformPackage.test(name));
}

/**
 * Returns the package name (`@scope/name` or `name`) of an import specifier, or undefined if it names no
 * package.
 */
export function packageNameOf(specifier: string): string | undefined {
  return /^(?:@[^/:]+\/)?[^./#:@][^/:]*(?=\/|$)/.exec(specifier)?.[0];
}

/** Returns the option `external` as a list. @throws `USAGE` for a path or a URL */
export function packageNames(external: string | readonly string[]): readonly string[] {
  const names = typeof external === "string" ? [external] : external;
  const wrong = names.find((name) => /^[./#]|^$|:/.test(name));
  if (wrong === undefined) return names;
  throw new FanfoldError("USAGE", `external: ${JSON.stringify(wrong)} is not the name of a package.`);
}

/** Whether `names` has the package or the import itself; `*` stands for any text. */
export function isNamed(specifier: string, names: readonly string[]): boolean {
  return names.some((name) => {
    const pattern = name.split("*").map(RegExp.escape);
    return new RegExp(`^${pattern.join(".*")}(?:/|$)`).test(specifier);
  });
}

/** The prefix of a path that is not bundled, but loaded with `require` at run time. */
const atRunTime = "fanfold-outside:";

export function outsidePackages(external: readonly string[]): Plugin {
  return {
    name: "outside packages",
    setup(builder) {
      const places = new Map<string, PackagePlace | undefined>();
      builder.onResolve({ filter: /^[^./#]/ }, (args) => {
        const name = packageNameOf(args.path);
        if (name === undefined || isNested(args) || isBuiltin(args.path)) return undefined;
        const isOfJob = name === kafkaClient && findPackage(name, args.resolveDir, places) === undefined;
        const resolveDir = isOfJob ? builder.initialOptions.absWorkingDir! : args.resolveDir;
        const place = findPackage(name, resolveDir, places);
        const isAsked = isNamed(args.path, external);
        return isAsked || place?.needsOwnFolder === true
          ? leaveOutside(builder, { ...args, resolveDir }, place, isAsked)
          : undefined;
      });
      builder.onResolve({ filter: /^fanfold-outside:/ }, ({ path }) => {
        return { path: path.slice(atRunTime.length), external: true };
      });
      builder.onLoad({ filter: /\.node$/ }, requireAtRunTime);
      builder.onLoad({ filter: /./, namespace: "outside" }, requireAtRunTime);
    },
  };
}

/**
 * Whether a build in `folder` has bundled a package that does not work inside a bundle, and that `outsidePackages`
 * would therefore exclude.
 */
export function hasOutsidePackage({ inputs }: Metafile, folder: string): boolean {
  const places = new Map<string, PackagePlace | undefined>();
  return Object.entries(inputs).some(([file, { imports }]) =>
    imports.some(({ path, original = path }) => {
      const name = packageNameOf(original);
      if (name === kafkaClient) return true;
      return name !== undefined && findPackage(name, dirname(resolve(folder, file)), places)?.needsOwnFolder;
    }),
  );
}

/** Returns the comment that lists the packages which a bundle loads from their folders; nothing if there are none. */
export function packageList({ outputs }: Metafile): string {
  const imports = Object.values(outputs).flatMap((output) =>
    output.imports.filter(({ external }) => external),
  );
  const packages = new Map<string, OutsidePackage>();
  for (const { path } of imports) {
    const file = path.startsWith("file:") ? fileURLToPath(path) : path;
    const [, folder, name] = /^(\/(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/]+))\//.exec(file) ?? [];
    if (folder !== undefined) packages.set(folder, { name: name!, version: versionAt(folder), folder });
  }
  return packages.size === 0 ? "" : `${packagesMark}${JSON.stringify([...packages.values()])}`;
}

function requireAtRunTime({ path }: { readonly path: string }): { readonly contents: string } {
  return { contents: `module.exports = require(${JSON.stringify(atRunTime + path)});` };
}

interface PackagePlace {
  /** The folder as the importer sees it, which may be a link. */
  readonly folder: string;
  readonly needsOwnFolder: boolean;
}

/** The nearest installed package of that name, at or above `from`. */
function findPackage(
  name: string,
  from: string,
  known: Map<string, PackagePlace | undefined>,
): PackagePlace | undefined {
  const key = `${from}\n${name}`;
  if (known.has(key)) return known.get(key);
  const folder = join(from, "node_modules", name);
  const above = dirname(from);
  const found = existsSync(folder)
    ? { folder, needsOwnFolder: needsOwnFolder(readManifest(join(folder, "package.json"))) }
    : above === from
      ? undefined
      : findPackage(name, above, known);
  known.set(key, found);
  return found;
}

function readManifest(path: string): PackageManifest {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as PackageManifest;
  } catch {
    // The file is missing, or the bundler will report what is wrong with it.
    return {};
  }
}

async function leaveOutside(
  builder: PluginBuild,
  args: OnResolveArgs,
  place: PackagePlace | undefined,
  isAsked: boolean,
): Promise<OnResolveResult | undefined> {
  const { path: specifier, resolveDir, kind, importer } = args;
  const found = await builder.resolve(specifier, {
    resolveDir,
    kind,
    importer,
    with: args.with,
    pluginData: { nested: true },
  });
  // A missing package is not an error yet, because its import may be inside a `try`, or never be reached.
  if (found.errors.length > 0 || place === undefined)
    return isAsked ? { path: specifier, external: true } : undefined;
  const path = join(place.folder, relative(realpathSync(place.folder), found.path));
  const isRequired = kind === "require-call" || kind === "require-resolve";
  if (isRequired || !isModule(found.path)) return { path, namespace: "outside" };
  return { path: pathToFileURL(path).href, external: true };
}

/** Whether Node takes a JavaScript file for an ES module. */
export function isModule(path: string): boolean {
  if (!path.endsWith(".js")) return path.endsWith(".mjs");
  for (let folder = dirname(path); ; folder = dirname(folder)) {
    const manifest = join(folder, "package.json");
    if (existsSync(manifest)) return readManifest(manifest).type === "module";
    if (dirname(folder) === folder) return false;
  }
}

/** Whether a plugin made this request itself, to get the default resolution. */
export function isNested(args: { readonly pluginData?: unknown }): boolean {
  return (args.pluginData as { readonly nested?: boolean } | undefined)?.nested === true;
}
