/** A function must give the same result, or the same error, for a row with only the paths that it is said to read. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { outermost, pathsReadBy } from "../src/source/function-paths.js";
import { TopFunctions } from "../src/source/syntax-tree.js";

const helpers = `
function nameOf(account) { return account.b; }
function same(value) { return value; }
function counted(value) { return arguments[0]; }
function deep(value) { return value?.a === undefined ? value?.b : deep(value.a); }`;

const functions: readonly (readonly [source: string, paths: string])[] = [
  ["(e) => e.a.b", "a.b"],
  ['(e) => [e.a?.b?.c, e["b"].c]', "a.b.c b.c"],
  ["(e) => [e.a.b, e.a]", "a"],
  ["({ a: { b }, c }) => [b.c, c]", "a.b.c c"],
  ["({ a = { b: 1 } }) => a.b", "a.b"],
  ["({ a: { b } }) => 1", "a.b"],
  ["({ a: {} }) => 1", "a"],
  ["({ a: { b, ...rest } }) => rest", "a"],
  ["(e) => { const { a } = e; const x = a.b; return x.c; }", "a.b.c"],
  ["(e) => { const { c = e.b.a } = e.a; return c; }", "a.c b.a"],
  ["(e) => { if (e.c) { const x = e.a; return x.b; } const x = e.b; return x.c; }", "a b c"],
  ["(e) => { let x = e.a; x = e.b; return x.c; }", "a b"],
  ["(e) => { const later = () => x.b; const x = e.a; return later(); }", "a.b"],
  ["(e) => { const x = e.a; x.b = 1; return e.a.c; }", "a"],
  ["(e) => { delete e.a.b.c; return e.a.c; }", "a.b a.c"],
  ["(e) => e.a.b.includes(1)", "a.b"],
  ["(e) => (e.a?.b?.toString)()", "a.b"],
  ["(e) => e.a.b.length", "a.b.length"],
  ["(e) => e.a.constructor.name", "a"],
  ["(e) => e.a[e.b.c]?.c", "a b.c"],
  ['(e) => "b" in e.a', "a"],
  ["(e) => ({ ...e.a, c: e.b.c })", "a b.c"],
  ["(e) => (e.a ?? e.b).c", "a b"],
  ["(e) => nameOf(e.a)", "a.b"],
  ["(e) => nameOf(e).c", "b"],
  ["(e) => same(e.a).b", "a"],
  ["(e) => counted(e.a).b", "a"],
  ["(e) => deep(e.a)", "a.a a.b"],
  ["(e) => JSON.stringify(e.a.b)", "a.b"],
];

const top = new TopFunctions(
  `${helpers}\nexport default [${functions.map(([source]) => source).join(",\n")}];`,
);

const { value: anyValue } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<unknown>(null, 0, 1, "", "b", "text", [], [1], [{ b: 2 }]),
    {
      arbitrary: fc.record(
        { a: tie("value"), b: tie("value"), c: tie("value"), length: fc.constant(7) },
        { requiredKeys: [], noNullPrototype: true },
      ),
      weight: 4,
    },
  ),
}));

function pruned(value: unknown, paths: readonly (readonly string[])[]): unknown {
  if (
    paths.some(({ length }) => length === 0) ||
    typeof value !== "object" ||
    value === null ||
    Array.isArray(value)
  )
    return value;
  const within = (name: string) => paths.filter(([first]) => first === name).map((path) => path.slice(1));
  const kept = Object.entries(value).filter(([name]) => within(name).length > 0);
  return Object.fromEntries(kept.map(([name, inner]) => [name, pruned(inner, within(name))]));
}

test.each(functions)("%s reads %s", async (source, expected) => {
  const f = new Function(`${helpers}\nreturn ${source};`)() as (row: unknown) => unknown;
  const paths = outermost(pathsReadBy(f, top));
  expect(paths.map((path) => path.join(".")).join(" ")).toBe(expected);
  const outcome = (row: unknown): unknown => {
    try {
      return f(structuredClone(row));
    } catch (error) {
      return String(error);
    }
  };
  await fc.assert(
    fc.property(anyValue, (row) => void expect(outcome(pruned(row, paths))).toEqual(outcome(row))),
  );
});
