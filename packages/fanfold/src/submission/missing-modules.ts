/**
 * Handles imports of modules that are not installed, such as a package's drivers for databases that the job does
 * not use. Node reports a missing module only when it is imported. So the `require` or `import()` stays in the
 * bundle, and fails only if it is reached.
 */
import { resolve as resolvePath } from "node:path";
import { pathToFileURL } from "node:url";
import type { Message, Metafile, OnResolveArgs, OnResolveResult, Plugin } from "esbuild";

/** Returns the module name from a "Could not resolve" error, and undefined for other errors. */
export function missingIn({ text }: Message): string | undefined {
  return /^Could not resolve "([^"]+)"/.exec(text)?.[1];
}

/** Returns the imports of installed packages that a build in `folder` could not resolve. */
export function missingInPackages(errors: readonly Message[], folder: string): ReadonlySet<string> {
  const asked = errors.flatMap((error) => {
    const file = error.location?.file ?? "";
    const name = missingIn(error);
    const isOfPackage = /(?:^|\/)node_modules\//.test(file);
    return isOfPackage && name !== undefined ? [askedBy(resolvePath(folder, file), name)] : [];
  });
  return new Set(asked);
}

/**
 * Returns missing files that are required inside a `try`, which the bundler does not report. Left as they
 * are, they would be resolved relative to the job file, which might find a different file.
 */
export function missingFiles({ inputs }: Metafile, folder: string): ReadonlySet<string> {
  const asked = Object.entries(inputs).flatMap(([file, { imports }]) => {
    const missing = imports.filter(
      ({ external, kind, path }) => external === true && kind === "require-call" && path.startsWith("."),
    );
    return missing.map(({ path }) => askedBy(resolvePath(folder, file), path));
  });
  return new Set(asked);
}

/** Defers the resolution of the `missing` imports to run time. */
export function missingModules(missing: ReadonlySet<string>): Plugin {
  return {
    name: "missing modules",
    setup(builder) {
      builder.onResolve({ filter: /./ }, (args) => {
        return missing.has(askedBy(args.importer, args.path)) ? leaveToRunTime(args) : undefined;
      });
      builder.onLoad({ filter: /./, namespace: "missing" }, ({ pluginData }) => {
        const { path, importer } = pluginData as OnResolveArgs;
        const require = `fanfoldCreateRequire(${JSON.stringify(pathToFileURL(importer).href)})`;
        return { contents: `module.exports = ${require}(${JSON.stringify(path)});` };
      });
    },
  };
}

/** Identifies an import. The importer is included, because each resolves the name from its own folder. */
function askedBy(importer: string, name: string): string {
  return `${name} of ${importer}`;
}

/**
 * Leaves an unresolved import to be resolved at run time. Returns undefined for an `import` statement, which
 * Node resolves before any of its file's code runs.
 */
function leaveToRunTime(args: OnResolveArgs): OnResolveResult | undefined {
  const { path, kind, importer, resolveDir } = args;
  if (kind === "require-call")
    return { path: askedBy(importer, path), namespace: "missing", pluginData: args };
  if (kind !== "dynamic-import") return undefined;
  // Keep it an `import()`, because its error code differs from that of `require`.
  return {
    path: path.startsWith(".") ? pathToFileURL(resolvePath(resolveDir, path)).href : path,
    external: true,
  };
}
