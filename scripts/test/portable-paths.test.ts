import { posix, win32 } from "node:path";
import { expect, it } from "vitest";
import { importPath, packageFolderOf, pathPattern } from "../portable-paths.js";

it.each([
  ["C:\\code", win32],
  ["/code", posix],
])("the build matches and writes paths below %s", (root, rules) => {
  const at = (path: string): string => rules.join(root, path);
  expect(["a/b/c.js", "d/e.js"].map((to) => importPath(at("a"), at(to), rules))).toEqual([
    "./b/c.js",
    "../d/e.js",
  ]);
  const pattern = pathPattern(/\/dist\/[^/]+\.js$/);
  expect(["dist/a.js", "dist/a/b.js"].map((path) => pattern.test(at(path)))).toEqual([true, false]);
  const folder = "node_modules/.pnpm/x/node_modules/@scope/name";
  expect([`${folder}/lib/a.js`, "src/a.js"].map(at).map(packageFolderOf)).toEqual([at(folder), undefined]);
});
