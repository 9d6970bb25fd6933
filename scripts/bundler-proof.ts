/** Lets an application bundle the library without configuration, as ESM or CommonJS, by esbuild, webpack or Turbopack. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { resolverFrom } from "./published-files.js";

/** A CommonJS bundle has no `import.meta.url`. Bundlers follow an imported `createRequire`, and would try to include addons. */
export const libraryBanner: string = `const ${[
  'fanfoldUrl=import.meta.url??process.getBuiltinModule("node:url").pathToFileURL(__filename).href',
  'require=process.getBuiltinModule("node:module").createRequire(fanfoldUrl)',
  `fanfoldResolve=${resolverFrom("dist", "fanfoldUrl")}`,
].join()};`;

/** Marks the imports that must be left to Node: those of optional packages, and of paths that are computed. */
export function hideFromBundlers(dir: string): void {
  for (const name of readdirSync(dir).filter((each) => each.endsWith(".js"))) {
    const text = readFileSync(join(dir, name), "utf8")
      .replaceAll(/\bawait import\((?!"(?:\.|node:))/g, "$&/* webpackIgnore: true */ ")
      .replaceAll(
        /^import \{ createRequire(?: as (\w+))? \} from "node:module";$/gm,
        (_, local = "createRequire") =>
          `const ${local} = process.getBuiltinModule("node:module").createRequire;`,
      );
    writeFileSync(join(dir, name), text);
  }
}
