/**
 * The library as Node itself loads it: one program, whose compiled code can be cached. Bundlers, Jest, Bun and Deno get ES modules.
 *
 * `dist/index.js` chooses by the `imports` of `package.json`, not by its `exports`. Vitest resolves those itself and leaves
 * the rest to Node, so a test would otherwise get another copy of the library than the packages that it imports.
 * Deno has its own `exports`, because it ignores the `imports` of a package that is only linked.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type BuildOptions, build } from "esbuild";
import { cacheable } from "./cacheable-text.js";
import { directImports } from "./direct-imports.js";
import { lazyBuiltinsOfLibrary } from "./lazy-builtins.js";
import { resolverFrom } from "./published-files.js";

/** The entries that share the engine's modules. */
export const nodeEntries: readonly string[] = ["index", "laws", "testing"];

type Options = BuildOptions & { readonly absWorkingDir: string; readonly outdir: string };

export async function bundleForNode(
  { plugins = [], ...options }: Options,
  entries: Readonly<Record<string, string>>,
): Promise<void> {
  const { absWorkingDir: root, outdir } = options;
  const loaders = nodeEntries.map((name) => `${name}: () => require("./${entries[name]}")`);
  const { outputFiles } = await build({
    ...options,
    stdin: { contents: `module.exports = { ${loaders.join()} };`, resolveDir: root },
    format: "cjs",
    write: false,
    minifyWhitespace: true,
    // Node prints the line of an error that ends a script.
    lineLimit: 100,
    plugins: [...plugins, lazyBuiltinsOfLibrary, directImports],
    banner: {
      js: `const fanfoldUrl=require("node:url").pathToFileURL(__filename).href,fanfoldResolve=${resolverFrom("dist", "fanfoldUrl")};`,
    },
  });
  const program = outputFiles.find(({ path }) => path.endsWith(".js"))!.text;
  writeFileSync(join(outdir, "library.cjs"), cacheable("library", program));
  const loader = [join(root, "scripts/dist/library-loader.js")];
  await build({ entryPoints: loader, outdir, bundle: true, format: "esm", platform: "node" });
  for (const name of nodeEntries) {
    const names = await exportsOf(join(outdir, `${name}.modules.js`));
    writeFileSync(
      join(outdir, `${name}.node.js`),
      `import { entries } from "./library-loader.js";\nexport const { ${names.join(", ")} } = entries.${name}();\n`,
    );
    writeFileSync(
      join(outdir, `${name}.js`),
      `export * from "#entry/${name}";
// It never runs. Programs that trace an application's files do not have Node's conditions, and would leave this one out.
if (process.fanfoldIsTraced) import(/* webpackIgnore: true */ /* @vite-ignore */ "./${name}.node.js");
`,
    );
  }
}

async function exportsOf(path: string): Promise<readonly string[]> {
  const { metafile } = await build({ entryPoints: [path], write: false, metafile: true, format: "esm" });
  return Object.values(metafile.outputs)[0]!.exports;
}
