/**
 * esbuild makes a chunk for each set of entries that reach a file, and Node takes about a millisecond to load each. If every
 * `import()` also reaches the main entry, the code that all programs load is a few files instead of a hundred.
 */
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { importPath } from "./portable-paths.js";

/** The lazily imported modules of the packages must have no default export. */
export function oneStartupChunk(root: string, main: string): Plugin {
  const namespace = "later";
  return {
    name: "one-startup-chunk",
    setup(building) {
      building.onResolve({ filter: /^\./ }, ({ path, kind, resolveDir }) => {
        const target = kind === "dynamic-import" ? importPath(root, join(resolveDir, path)) : "";
        return target.startsWith("./packages/") ? { path: target, namespace } : undefined;
      });
      building.onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: `import {} from "./${main}"; export * from ${JSON.stringify(path)};`,
        resolveDir: root,
      }));
    },
  };
}
