/** Mutants run in a copy of the built checkout: one may delete the wrong folder, and none may stay in the real build. */
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { transformSync } from "esbuild";
import type { Source } from "./mutants.js";

/** Linked files name the checkout by its full path, so the copy must link its own. */
const leftOut =
  /^(\.git|\.fanfold|demo-output|node_modules|docs\/site)$|\/dist\/linked$|\.(map|d\.ts|tsbuildinfo)$/;

/** Copies `root` to `copy`, and compiles the `changed` sources into its build. */
export function makeSandbox(root: string, copy: string, changed: readonly Source[]): void {
  const filter = (path: string): boolean => !leftOut.test(relative(root, path));
  // The links between packages are relative, so they lead to the copies.
  cpSync(root, copy, { recursive: true, verbatimSymlinks: true, filter });
  mkdirSync(join(copy, "node_modules"));
  for (const name of readdirSync(join(root, "node_modules")).filter((name) => !name.startsWith(".vite")))
    symlinkSync(join(root, "node_modules", name), join(copy, "node_modules", name));
  for (const { name, content } of changed) {
    const built = name.replace("/src/", "/dist/").replace(/\.ts$/, ".js");
    writeFileSync(join(copy, built), transformSync(content, { loader: "ts", target: "node26" }).code);
  }
}
