/**
 * Loads the library where `require()` cannot load ES modules, as under Jest. It converts each file to CommonJS when it is
 * needed, so that the package has no second copy. The code runs in the caller's realm, so its rows equal the caller's literals.
 */

const { readFileSync } = process.getBuiltinModule("node:fs");
const { createRequire } = process.getBuiltinModule("node:module");
const { fileURLToPath, pathToFileURL } = process.getBuiltinModule("node:url");

const modules = new Map<string, { exports: unknown }>();

/** @param failure why `require()` has failed */
export function loadConverted(path: string, failure: NodeJS.ErrnoException): unknown {
  if (failure.name !== "SyntaxError" && failure.code !== "ERR_REQUIRE_ESM") throw failure;
  return load(pathToFileURL(path));
}

function load(url: URL): unknown {
  const known = modules.get(url.href);
  if (known !== undefined) return known.exports;
  const [path, module] = [fileURLToPath(url), { exports: {} }];
  const { transformSync } = createRequire(__filename)("esbuild") as typeof import("esbuild");
  const { code } = transformSync(readFileSync(path, "utf8"), {
    format: "cjs",
    supported: { "dynamic-import": false },
    define: { "import.meta.url": JSON.stringify(url.href) },
  });
  const imported = (name: string): unknown =>
    /^(?:\.|file:)/.test(name) ? load(new URL(name, url)) : createRequire(path)(name);
  modules.set(url.href, module);
  try {
    new Function("module", "require", `"use strict";${code}\n//# sourceURL=${url.href}`)(module, imported);
  } catch (error) {
    modules.delete(url.href);
    throw error;
  }
  return module.exports;
}
