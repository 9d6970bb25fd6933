/** Runs generated functions on watched objects. None may do what the analysis says that it cannot. */
import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { sweep } from "../../../../test/sweeps.js";
import { cannot } from "../../src/effects/effects.js";
import { JobCode } from "../../src/effects/job-code.js";

const helpers = `
  var list = [{ n: 2 }, { n: 1 }], box = { inner: { n: 1 } }, table = new Map([[1, { n: 1 }]]), last = null, count = 0;
  var same = (x) => x, tools = { same, mark(x) { x.mark = 1; } }, gold = [{ n: 9 }], golden = new Set([gold]);
  function mark(x) { x.mark = 1; }
  function deep(x, n) { return n === 0 ? x : deep([x], n - 1)[0]; }
  function* each(...all) { yield* all; }
  function holder() { let held; return [(x) => { held = x; }, () => held]; }
  var [hold, held] = holder(), apply = (f, x) => f(x), draw = () => Math.random();
  var Cell = class { constructor(x) { this.x = x; } get value() { return this.x; } };
  var ticks = { get next() { return count++; } }, late = same;
  late = mark;
`;
const objects = [
  "row",
  "row.tags",
  "row.inner",
  "row.tags[0]",
  "row.day",
  "row.bytes",
  "row.names",
  "row.tier",
  "row.length",
  "a",
  "b",
  "a",
  "b",
  "[{}]",
  "({})",
  "list",
  "box",
  "box.inner",
  "table",
  "gold",
  "last",
  "held()",
];
/** Expressions whose value is `X`, a part of it, or something that holds it. */
const routes = [
  "same(X)",
  "tools.same(X)",
  "imported(X)",
  "deep(X, 2)",
  "[...each(X)][0]",
  "apply(same, X)",
  "new Cell(X).value",
  "[X][0]",
  "[X].at(0)",
  "[X]",
  "({ x: X })",
  "({ x: X }).x",
  "({ ['x' + 1]: X }).x1",
  "({ ...X })",
  "({ ...{ x: X } }).x",
  "[...X]",
  "X[0]",
  "X.inner",
  "X?.x",
  "(null ?? X)",
  "(row.id ? X : b)",
  "(0, X)",
  "(a = X)",
  "(() => X)()",
  "((x = X) => x)()",
  "((...x) => x[1])(0, X)",
  "((x, y) => y)(...[0, X])",
  "(({ x, ...y }) => y.z)({ z: X })",
  "(([, ...y]) => y[0])([0, X])",
  "(function () { return arguments[0]; })(X)",
  "({ x: X, f() { return this.x; } }).f()",
  "({ x: X, get() { return this.x; } }).get()",
  "same.call(0, X)",
  "same.bind(0, X)()",
  "X.slice()",
  "X.subarray()",
  "X.valueOf()",
  "new Uint8Array(X.buffer)",
  "X.get(1)",
  "[X].map(same)[0]",
  "[X].filter(Boolean)[0]",
  "[X].find(same)",
  "[[[X]]].flat(2)[0]",
  "[0].flatMap(() => [X])[0]",
  "[].concat([X])[0]",
  "[X].pop()",
  "[X].splice(0)[0]",
  "[X].reduce(same)",
  "[0].reduce(same, X)",
  "[X].reduce((x, y) => y, 0)",
  "[0].fill(X)[0]",
  "[X].toSorted()[0]",
  "[X].values().next().value",
  "[...[X].entries()][0][1]",
  "Object.values({ x: X })[0]",
  "Object.entries({ x: X })[0][1]",
  "Object.fromEntries([['x', X]]).x",
  "Object.assign({}, { x: X }).x",
  "Object(X)",
  "Object.create(X).inner",
  "({ __proto__: X }).inner",
  "new Map([[1, X]]).get(1)",
  "new Map().set(1, X).get(1)",
  "[...new Set([X])][0]",
  "Array.from([X])[0]",
  "Array.from([0], () => X)[0]",
  "Array.of(X)[0]",
  "structuredClone(X)",
  "new Error('', { cause: X }).cause",
  "(() => { try { throw X; } catch (x) { return x; } })()",
  "(() => { { var v = X; } { var v; return v; } })()",
  "(() => { for (const x of [X]) return x; })()",
  "(() => { return f(); function f() { return X; } })()",
  "(() => { const [put, get] = holder(); put(X); return get(); })()",
  `((_, x) => x)\`\${X}\``,
];
const actions = [
  "a = X",
  "b = X",
  "[a, b] = [b, X]",
  "a ??= X",
  "X.length",
  "String(X)",
  "X.x = Y",
  "X[0] = Y",
  "X.n++",
  "delete X.n",
  "delete X?.n",
  "[X.x] = [Y]",
  "({ y: X.x = Y } = {})",
  "[...X.x] = [Y]",
  "for (X.x of [Y]);",
  "for (X.x in { y: 1 });",
  "X.x ||= Y",
  "X.push(Y)",
  "X['push'](Y)",
  "X['re' + 'verse']()",
  "X.reverse()",
  "(X?.reverse)()",
  "X.fill(7)",
  "X.sort((x, y) => x.n - y.n)",
  "X.set(1, Y)",
  "X.clear()",
  "X.setUTCHours(5)",
  "[].push.call(X, Y)",
  "[Y].forEach([].push, X)",
  "Object.assign(X, { x: Y })",
  "Reflect.set(X, 'x', Y)",
  "mark(X)",
  "tools.mark(X)",
  "late(X)",
  "apply(mark, X)",
  "[X].forEach(mark)",
  "[X, Y].toSorted(mark)",
  "Array.from([X], mark)",
  "[0].map(function () { mark(this); }, X)",
  "[0].forEach((x, n, all) => { all[0] = X; mark(all[0]); })",
  "new Map([[X, 0]]).forEach((x, y) => mark(y))",
  "'a'.replace('a', () => mark(X))",
  "JSON.stringify({ toJSON: () => mark(X) })",
  "String({ toString: () => mark(X) })",
  "[...{ *[Symbol.iterator]() { mark(X); } }]",
  "({ set x(y) { mark(y); } }).x = X",
  "last = X",
  "[last] = [X]",
  "hold(X)",
  "count++",
  "ticks.next",
  "draw()",
  "[0].map(Math.random)",
  "Date.now()",
  "new Date()",
  "new Date(...[])",
  "same(Math).random()",
  "return X",
  "return { x: X }",
  "return X === gold",
  "return golden.has(X)",
  "return [gold].includes(X)",
  "return [X].indexOf(gold)",
  "switch (X) { case gold: return 1; }",
];

const filled = (text: string, name: string, code: string) =>
  text.replaceAll(new RegExp(`\\b${name}\\b`, "g"), () => code);
const expression = fc
  .tuple(fc.constantFrom(...objects), fc.array(fc.constantFrom(...routes), { maxLength: 2 }))
  .map(([object, ways]) => ways.reduce((inner, route) => filled(route, "X", inner), object));
const statement = fc
  .tuple(fc.constantFrom(...actions), expression, expression)
  .map(([action, x, y]) => `${filled(filled(action, "X", x), "Y", y)};`);
const functions = fc.noBias(
  fc
    .array(statement, { minLength: 1, maxLength: 3 })
    .map((all) => `(row) => { let a = {}, b = []; for (const pass of [1, 2]) { ${all.join(" ")} } }`),
);

function within(...roots: unknown[]): Set<unknown> {
  const all = new Set(roots);
  for (const each of all)
    if (typeof each === "object" && each !== null)
      for (const part of [
        ...Object.values(each),
        ...(each instanceof Map || each instanceof Set ? each : []),
      ])
        all.add(part);
  return new Set([...all].filter((each) => Object(each) === each));
}

const shown = (value: unknown) => inspect(value, { depth: 8 });

function watched(text: string, hasConstant: boolean) {
  let draws = false;
  const draw = () => {
    draws = true;
    return 0;
  };
  const clock = Object.assign(new Proxy(class {}, { construct: () => new Date(draw()) }), { now: draw });
  const load = new Function(
    "Math",
    "Date",
    "imported",
    `"use strict"; ${helpers}; return [${text}, () => [gold, list, box, table, last, count, held()]]`,
  );
  const [f, outer] = load({ random: draw }, clock, (x: unknown) => x);
  const tier = hasConstant ? outer()[0] : [{ n: 9 }];
  const row = {
    id: 1,
    tier,
    tags: [{ n: 2 }, { n: 1 }],
    inner: { n: 1 },
    length: { n: 1 },
    day: new Date(0),
    bytes: Buffer.from(Uint8Array.of(1, 2).buffer),
    names: new Map([[1, {}]]),
  };
  const [own, parts, constants] = [within(row), Object.values(row), within(...outer())];
  const before = [row, parts, outer()].map(shown);
  let result: unknown;
  try {
    result = f(row);
  } catch {
    // Its effects until then count.
  }
  const [modifies, modifiesParts, hasState] = [row, parts, outer()].map(
    (each, n) => shown(each) !== before[n],
  );
  const kept = within(...outer());
  const leaks = [...within(result, row)].some((each) => constants.has(each) || typeof each === "function");
  const keeps = [...own].some((each) => kept.has(each));
  return {
    f,
    result,
    seen: {
      modifies,
      modifiesParts,
      hasState,
      draws,
      acts: draws || (hasState && !text.includes("ticks.next")),
      keeps,
      keepsRow: kept.has(row),
      leaks,
    },
  };
}

it("never says that a function cannot do what it does", async () => {
  const [done, proved] = [new Set<string>(), new Set<string>()];
  const property = fc.property(functions, fc.boolean(), (text, hasBundle) => {
    // An optional chain cannot be assigned.
    fc.pre(!text.includes("?.x") || isValid(text));
    const { f, result, seen } = watched(text, false);
    const effects = new JobCode(() => (hasBundle ? `${helpers}; use(${text});` : "")).effectsOf(f, "all");
    const changesNothing = !seen.modifies && !seen.hasState && Object(result) !== result;
    const comparesParts = changesNothing && text.includes("gold") && watched(text, true).result !== result;
    for (const [effect, isSeen] of Object.entries({ ...seen, comparesParts })) {
      const answer = effects[effect as keyof typeof seen];
      if (isSeen) expect(answer, effect).not.toBe("cannot");
      if (isSeen) done.add(effect);
      if (answer === "cannot") proved.add(effect);
    }
  });
  await fc.assert(property, { numRuns: sweep({ sample: 1_000, full: 30_000 }) });
  expect(done.size).toBeGreaterThanOrEqual(8);
  expect(proved.size).toBe(9);
});

it("never says that an aggregator only reads a row that it modifies, or whose objects reach its state", async () => {
  let proved = 0;
  const property = fc.property(functions, (ofRow) => {
    fc.pre(isValid(ofRow));
    const text = ofRow.replace("(row) => { let a = {}, b = [];", "({ a, b }, row) => {");
    const code = new JobCode(() => `${helpers}; use(${text});`);
    const effects = code.effectsOfAdd(new Function(`return ${text}`)(), "all");
    if (!cannot(effects, "modifies", "keeps", "hasState", "leaks")) return;
    proved += 1;
    const { result, seen } = watched(
      `(row) => { const state = { a: {}, b: [] }; try { state.next = (${text})(state, row); } catch {} return [state, row]; }`,
      false,
    );
    const [state, row] = (result as unknown[]).map((each) => within(each));
    expect(seen).toMatchObject({ modifies: false, keeps: false, leaks: false });
    expect([...state!].filter((each) => row!.has(each))).toEqual([]);
  });
  await fc.assert(property, { numRuns: sweep({ sample: 1_000, full: 5_000 }), seed: 1 });
  expect(proved).toBeGreaterThan(20);
});

function isValid(text: string): boolean {
  try {
    return Boolean(new Function(text));
  } catch {
    return false;
  }
}
