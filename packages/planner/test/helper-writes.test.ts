import { expect, it } from "vitest";
import { HelperWrites } from "../src/helper-writes.js";

const source = `
  var ids = new Set(), last, rates = { a: 2 };
  var isNew = (id) => !ids.has(id) && !!ids.add(id);
  var isNewIn = (set, id) => !set.has(id) && !!set.add(id);
  function hasChanged(id) { const old = last; last = id; return old !== id; }
  function counter() { let n = 0; return () => n++; }
  var state = { ids }, note = ids.add.bind(ids), digit = /\\d/g;
  var tick = counter(), cells = new Int32Array(1);
  var Gate = class { constructor() { this.left = 1; } passes() { return this.left-- > 0; } }, gate = new Gate();
  function mark(part) { part.mark = 1; }
  var tools = { viaMark: (part) => mark(part), extend(part) { Object.assign(part, { b: 1 }); } };
  var rated = (part) => part.a * rates.a;
  function copied(part) { const copy = { ...part }; copy.a = rated(part); return copy; }
  function tally(total, part) { total.a += part.a; return total; }
`;
const made = (body: string) =>
  new Function(`${source}; return (row) => ${body}`)() as (row: unknown) => unknown;
const writes = new HelperWrites(() => source);
const isStateless = (f: (row: unknown) => unknown) =>
  new HelperWrites(() => `${source}; use(${f})`).isStateless(f);

it.each([
  "isNew(row.a)",
  "isNewIn(ids, row.a)",
  "hasChanged(row.a)",
  "tick()",
  "{ const own = rates; return own.a++; }",
  "{ const { ids: own } = state; return !own.has(1) && !!own.add(1); }",
  "!ids.has(1) && !!note(1)",
  "gate.passes()",
  "[row.a].some(isNew)",
  "copied(row).a",
  "mark(row)",
])("tells whether %s gives another result when it is called again", (body) => {
  const f = made(body);
  const first = f({ a: 1 });
  expect(writes.hasState(f)).toBe(first !== f({ a: 1 }));
  if (writes.hasState(f))
    expect([isStateless(f), new HelperWrites(() => "").isStateless(f)]).toEqual([false, false]);
});

it.each([
  ["copied(row).a", true],
  ["row.parts.map(rated).sort()", true],
  ["ids.has(row.a) && rates[row.b] > Math.abs(row.c)", true],
  ["{ const own = new Float32Array(2); own[0] = row.a; return own; }", true],
  ["{ const own = new Int32Array(cells.buffer); return own[0]++; }", false],
  ["cells[0]++", false],
  ["imported(row)", false],
  ["imported.has(row)", false],
  ["row.parts.some(imported)", false],
  ["row.parts.some(tick)", false],
  ["row.parts.forEach(ids.add, ids)", false],
  ["digit.test(row.a)", false],
  ["{ let own = {}; own = rates; return own.a++; }", false],
])("tells whether %s is shown to have no state", (body, expected) => {
  expect(isStateless(made(body))).toBe(expected);
});

it.each([
  "row.map(mark)",
  "row.some(tools.viaMark)",
  "Array.from(row, tools.extend)",
  "row.find(row ? mark : rated)",
  "row.map(rated)",
  "row.map(copied)",
  "row.filter(Boolean)",
  "row.reduce(tally, { a: 0 })",
  "row.reduce(tally)",
])("tells whether %s modifies the row", (body) => {
  const [f, row] = [made(body), [{ a: 1 }, { a: 2 }]];
  const before = JSON.stringify(row);
  f(row);
  expect(writes.passesModifier(f)).toBe(JSON.stringify(row) !== before);
});

it("assumes that a callback without a source modifies its arguments", () => {
  expect(new HelperWrites(() => "").passesModifier(made("row.map(rated)"))).toBe(true);
});
