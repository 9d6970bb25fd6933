/**
 * Supports jobs that were compiled to CommonJS in `.js` files, although `package.json` declares such files to
 * be ES modules. Node rejects them, but the bundler can decide by their syntax.
 */
import type { Metafile, Plugin } from "esbuild";
import { isNested } from "./outside-packages.js";

/** Whether the job file was treated as an ES module because of its name, and so exports nothing. */
export function wasTakenForModule(jobFile: string, { outputs }: Metafile): boolean {
  const bundle = Object.values(outputs).find(({ entryPoint }) => entryPoint !== undefined);
  return /\.[jt]sx?$/.test(jobFile) && bundle?.exports.length === 0;
}

/**
 * Makes the bundler detect the module format by syntax, for the job file and the files that it requires by
 * path.
 */
export const filesBySyntax: Plugin = {
  name: "files by syntax",
  setup(builder) {
    builder.onResolve({ filter: /^(?:\.{0,2}\/|\.{1,2}$)/ }, async (args) => {
      const { path, importer, kind, resolveDir } = args;
      if (isNested(args) || (kind !== "entry-point" && kind !== "require-call")) return undefined;
      const pluginData = { nested: true };
      const found = await builder.resolve(path, { importer, kind, resolveDir, pluginData });
      // Return only the path, which drops the module type that `package.json` gives the file.
      return found.errors.length === 0 ? { path: found.path, namespace: found.namespace } : undefined;
    });
  },
};
