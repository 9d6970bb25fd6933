import { expect, it } from "vitest";
import { outerNamesOf } from "../src/index.js";

it.each([
  ["(a) => a.b + c[d] + { e: f, g }", "c d f g", ""],
  ["(a = b) => { let b = 1; c = b; }", "b c", "c"],
  ["() => { { let a; } return a; }", "a", ""],
  ["function* () { for (a of b) c++; [d, { e }] = f; }", "a b c d e f", "a c d e"],
  ["get a() { return this.#b + c; }", "c", ""],
  ["async map(a) { return () => this.b(a, c); }", "c", ""],
  ["class extends A { b = c; d() { return super.d(e); } }", "A c e", ""],
])("finds the outer variables of %s", (text, used, assigned) => {
  const names = outerNamesOf(text)!;
  expect([names.used.toSorted().join(" "), names.assigned.toSorted().join(" ")]).toEqual([used, assigned]);
});

it.each([
  "() => this.a",
  "() => arguments[0]",
  "() => eval('a')",
  "() => import(a)",
  "function () { [native code] }",
])("does not know what %s depends on", (text) => expect(outerNamesOf(text)).toBeUndefined());
