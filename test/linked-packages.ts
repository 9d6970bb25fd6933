/**
 * Links each built package into a few files for the tests. Many test files have a process of their own, and Node takes longer to find and
 * load some 900 modules than most files take for their tests. Every module keeps an entry of its own, so tests import what they like.
 */
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";

/** The entry for a built module. All are one folder below `dist`, like the modules that find files by `import.meta.url`. */
export function linkedPath(built: string): string {
  return built.replace(
    /(\/packages\/[^/]+\/dist)\/(.+)$/,
    (_, dist: string, name: string) => `${dist}/linked/${name.replaceAll("/", "--")}`,
  );
}

/** Links the packages that were built since they were last linked. */
export async function linkPackages(packages: string): Promise<void> {
  const folders = readdirSync(packages).map((name) => join(packages, name));
  await Promise.all(folders.filter(isLinkable).map(link));
}

function isLinkable(folder: string): boolean {
  return existsSync(join(folder, "src/index.ts")) && existsSync(join(folder, "dist/index.js"));
}

async function link(folder: string): Promise<void> {
  const [dist, outdir] = [join(folder, "dist"), join(folder, "dist/linked")];
  const modules = readdirSync(join(folder, "src"), { recursive: true, encoding: "utf8" })
    .map((name) => join(dist, name.replace(/\.tsx?$/, ".js")))
    .filter((path) => path.endsWith(".js") && existsSync(path));
  const stamp = join(outdir, "complete");
  const linkedAtMs = statSync(stamp, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (
    [...modules, join(folder, "../../test/linked-packages.ts")].every(
      (path) => statSync(path).mtimeMs < linkedAtMs,
    )
  )
    return;
  rmSync(outdir, { recursive: true, force: true });
  await build({
    entryPoints: modules.map((path) => ({ in: path, out: posix.basename(linkedPath(path), ".js") })),
    outdir,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    // With `sideEffects: false`, esbuild would drop the import of the index.
    ignoreAnnotations: true,
    logLevel: "error",
    plugins: [entriesOf(dist)],
  });
  writeFileSync(stamp, "");
}

function entriesOf(dist: string): Plugin {
  const linked = (built: string) => ({ path: pathToFileURL(linkedPath(built)).href, external: true });
  return {
    name: "linked-entries",
    setup(building) {
      building.onResolve({ filter: /./ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
        if (kind === "entry-point") return { path, namespace: "entry" };
        if (pluginData === "own" || path.startsWith("/")) return undefined;
        if (path.startsWith("."))
          return kind === "dynamic-import" ? linked(join(dirname(importer), path)) : undefined;
        if (!/^(@fanfold\/|fanfold(\/|$))/.test(path)) return { path, external: true };
        const { path: built } = await building.resolve(path, { kind, resolveDir, pluginData: "own" });
        return isLinkable(built.replace(/\/dist\/.*/, "")) ? linked(built) : { path, external: true };
      });
      // esbuild makes one file of the modules that the same entries reach, so each entry reaches the whole package.
      building.onLoad({ filter: /./, namespace: "entry" }, ({ path }) => ({
        contents: `import "./index.js"; export * from ${JSON.stringify(path)};`,
        resolveDir: dist,
      }));
    },
  };
}
