/** The precision of the analysis on code as people write it. `random-effects.test.ts` tests that it is safe. */
import { expect, it } from "vitest";
import { JobCode, withoutBundle } from "../src/effects/job-code.js";

const source = `
  var ids = new Set(), last, older, rates = { a: 2 };
  var isNew = (id) => !ids.has(id) && !!ids.add(id);
  var isNewIn = (set, id) => !set.has(id) && !!set.add(id);
  function hasChanged(id) { const old = last; last = id; return old !== id; }
  function counter() { let n = 0; return () => n++; }
  var state = { ids }, note = ids.add.bind(ids), digit = /\\d/g;
  var tick = counter(), cells = new Int32Array(1);
  var Gate = class { constructor() { this.left = 1; } passes() { return this.left-- > 0; } }, gate = new Gate();
  function mark(part) { part.mark = 1; }
  function halve(part) { [part.low, part.high] = [part.a / 2, part.a / 2]; }
  var tools = { viaMark: (part) => mark(part), extend(part) { Object.assign(part, { b: 1 }); } };
  var rated = (part) => part.a * rates.a;
  function copied(part) { const copy = { ...part }; copy.a = rated(part); return copy; }
  function tally(total, part) { total.a += part.a; return total; }
  var size = (tree) => 1 + tree.children.reduce((sum, child) => sum + size(child), 0);
`;
const made = (body: string, top = source) =>
  new Function(`${top}; return (row) => ${body}`)() as (row: unknown) => unknown;
const effectsOf = (body: string, top = source) =>
  new JobCode(() => `${top}; use((row) => ${body})`).effectsOf(made(body, ""), "all");

it.each([
  "isNew(row.a)",
  "isNewIn(ids, row.a)",
  "hasChanged(row.a)",
  "tick()",
  "{ const own = rates; return own.a++; }",
  "{ const { ids: own } = state; return !own.has(1) && !!own.add(1); }",
  "{ [older, last] = [last, row.a]; return older; }",
  "!ids.has(1) && !!note(1)",
  "gate.passes()",
  "[row.a].some(isNew)",
  "copied(row).a",
  "mark(row)",
  "{ let run; run ??= { n: 0 }; if (rates[run.n]) run.n++; return run.n; }",
])("tells whether %s gives another result when it is called again", (body) => {
  const f = made(body);
  const first = f({ a: 1 });
  const hasState = first !== f({ a: 1 });
  expect(effectsOf(body).hasState).toBe(hasState ? "does" : "cannot");
  if (hasState) expect(withoutBundle.effectsOf(f, "all").hasState).not.toBe("cannot");
});

it.each([
  ["size(row)", "cannot"],
  ["row.parts.map(rated).sort()", "cannot"],
  ["ids.has(row.a) && rates[row.b] > Math.abs(row.c)", "cannot"],
  ["{ const own = new Float32Array(2); own[0] = row.a; return own; }", "cannot"],
  ["{ const own = new Int32Array(cells.buffer); return own[0]++; }", "unknown"],
  ["cells[0]++", "does"],
  ["imported(row)", "unknown"],
  ["imported(row.day).add(1)", "unknown"],
  ["imported.add(row.a, 1)", "unknown"],
  ["imported.has(row)", "unknown"],
  ["row.parts.some(imported)", "unknown"],
  ["row.parts.some(tick)", "does"],
  ["row.parts.forEach(ids.add, ids)", "does"],
  ["digit.test(row.a)", "unknown"],
  ["{ let own = {}; own = rates; return own.a++; }", "unknown"],
])("tells whether %s has state: %s", (body, expected) => {
  expect(effectsOf(body).hasState).toBe(expected);
});

it.each([
  "row.map(mark)",
  "row.map(halve)",
  "row.some(tools.viaMark)",
  "Array.from(row, tools.extend)",
  "row.find(row ? mark : rated)",
  "row.map(rated)",
  "row.map(copied)",
  "row.filter(Boolean)",
  "row.reduce(tally, { a: 0 })",
  "row.reduce(tally)",
])("tells whether %s modifies the row", (body) => {
  const row = [{ a: 1 }, { a: 2 }];
  const before = JSON.stringify(row);
  made(body)(row);
  expect(effectsOf(body).modifies).toBe(JSON.stringify(row) === before ? "cannot" : "does");
});

it.each([
  ["function helper(n, row) { return notes.get(row); }", "does"],
  ["const helper = (n, row) => inner(row); function inner(it) { return it === gold; }", "does"],
  ["const list = [{}], helper = (n, row) => list.some((each) => each === row)", "does"],
  ["const helper = memoize((n, row) => row.price);", "unknown"],
  ["", "unknown"],
  ["function helper(n, row) {} function other(helper) {}", "cannot"],
  ["function helper(n, row) { row.price = prices.get(row.id) + seen.has(n); }", "cannot"],
  [
    "var kept = []; function helper(n, row) { if (row !== null) kept.push(row); return helper(n - 1, row); }",
    "cannot",
  ],
  ["function helper(n, { id }) { return names.get(id); }", "cannot"],
])("tells whether the helper in %j looks up the row: %s", (top, expected) => {
  expect(effectsOf("helper(1, row)", top).comparesRow).toBe(expected);
});

it.each([
  ['import { randomUUID as id } from "node:crypto"; var run = "run-" + id()', ["run"]],
  ["var now = () => new Date(), start = now(), run = start.toISOString()", ["run"]],
  ["var run = { at: Date.now() }", ["run"]],
  ["var run = new Date(2020, 1)", []],
  ["var run = () => Date.now()", []],
  ["var run = {}; run.id = crypto.randomUUID()", ["run"]],
  ["var stamp = (run) => (row) => ({ ...row, run }); stamp(Date.now())", ["run"]],
  ["var run = class { id = crypto.randomUUID(); }", []],
  ["var run = randomLcg(42)", []],
])("finds the variables that are drawn in %j", (top, names) => {
  expect(effectsOf("({ ...row, run })", top).drawn.map(([name]) => name)).toEqual(names);
});

it.each(["console.log(start)", "Date.now() - start > 1e3", "options.rate"])(
  "finds no drawn value in %s",
  (body) => {
    expect(effectsOf(body, "var start = Date.now(), options = { start, rate: 2 }").drawn).toEqual([]);
  },
);

it("knows nothing of a package's function, whatever its name or text", () => {
  const withPackage = (code: string) => `\n// node_modules/a/a.js\n${code}\n// job.js\n${source}`;
  expect(effectsOf("structuredClone(row)", withPackage("")).modifies).toBe("cannot");
  expect(effectsOf("structuredClone(row)", withPackage("function structuredClone() {}")).modifies).toBe(
    "unknown",
  );
  expect(effectsOf("rated(row)", withPackage("var f = (rated) => (row) => rated(row);")).modifies).toBe(
    "unknown",
  );
});

it("gives up on helpers whose calls multiply, or nest deeply", () => {
  for (const [count, body] of [
    [60, "F(x) + F(x)"],
    [3_000, "F(x)"],
  ] as const) {
    const chain = Array.from(
      { length: count },
      (_, n) => `var f${n + 1} = (x) => ${body.replaceAll("F", `f${n}`)};`,
    );
    expect(effectsOf(`f${count}(row)`, `var f0 = (x) => 1; ${chain.join("")}`).modifies).toBe("unknown");
  }
});

it.each(["{ using own = guard; return 1; }", "{ for (using own of [guard]); return 1; }"])(
  "gives up on the hidden call in %s",
  (body) => {
    const top = "var calls = 0, guard = {}; guard[Symbol.dispose] = () => calls++;";
    expect(effectsOf(body, top)).toMatchObject({ hasState: "unknown", acts: "unknown" });
  },
);

it.each([
  ["set(id, 1)", "unknown"],
  ["getOrInsert(id, 1)", "unknown"],
  ["getOrInsertComputed(id, String)", "unknown"],
  ["get(id)", "cannot"],
])("tells whether a map's size may differ between calls if another function calls %s: %s", (call, draws) => {
  expect(effectsOf("seen.size", `var seen = new Map(); function note(id) { seen.${call}; }`).draws).toBe(
    draws,
  );
});

it.each([
  [
    'Temporal.PlainDate.compare(row.day, Temporal.PlainDate.from("2026-03-02").add({ days: 1 }))',
    "cannot",
    "cannot",
  ],
  [
    'row.at.toZonedDateTimeISO("Asia/Kolkata").toPlainDate().add("P1D").since(row.day).total("days")',
    "cannot",
    "cannot",
  ],
  ["new Temporal.PlainDate(2026, 3, 2).equals(row.day.subtract({ weeks: 1 }))", "cannot", "cannot"],
  ["row.day.until(Temporal.Now.plainDateISO()).days", "cannot", "does"],
  // The field may be a Set.
  ["row.day.add({ days: 1 })", "unknown", "unknown"],
  ["row.tags.add({ id: 1 })", "does", "cannot"],
])("tells whether %s modifies or draws", (body, modifies, draws) => {
  expect(effectsOf(body)).toMatchObject({ modifies, draws });
});
