import { expect, test } from "vitest";
import { circlesIn, importsOf } from "../import-circles.js";

test("types, re-exports and dynamic imports count, and packages do not", () => {
  const code = `import type { A } from "./a.js";
    import {
      type B,
    } from "../low/b.js";
    export { c } from "./c.js";
    import { x } from "@fanfold/job";
    const d = () => import("./d.js");`;
  expect(importsOf("p/high/file.ts", code)).toEqual(["p/high/a", "p/low/b", "p/high/c", "p/high/d"]);
});

test("a diamond is no circle, and each way back is one", () => {
  const diamond = { a: ["b", "c"], b: ["d"], c: ["d"], d: [] };
  expect(circlesIn(new Map(Object.entries(diamond)))).toEqual([]);
  expect(circlesIn(new Map(Object.entries({ ...diamond, d: ["b"], c: ["a"] })))).toEqual([
    ["b", "d", "b"],
    ["a", "c", "a"],
  ]);
});
