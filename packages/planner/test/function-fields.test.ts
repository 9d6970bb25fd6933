import { expect, it } from "vitest";
import { fieldsCopiedBy, fieldsMadeBy, fieldsReadBy } from "../src/source/function-fields.js";
import { TopFunctions } from "../src/source/syntax-tree.js";

const made = (source: string) => new Function(`return ${source}`)() as () => unknown;

it.each([
  ["(row) => row.a + row['b c'] * row?.d.e", "a,b c,d"],
  ["({ a, b: { c }, d = 1 }, { side }) => side.x + a", "a,b,d"],
  [
    "function (row) { const { a } = row; let n = 0; for (const x of row.list) n += x; return { row: n, b: other.row }; }",
    "a,list",
  ],
  ["(row) => [1].some((n) => row.a.includes(n))", "a"],
  [`(row) => \`\${row.a} row\` + /row/.test('row.b')`, "a"],
  ["() => 1", ""],
])("finds the fields that %s reads", (source, fields) => {
  expect([...fieldsReadBy(made(source))!].join()).toBe(fields);
});

it.each([
  "(row) => row",
  "(row) => f(row)",
  "(row) => ({ row })",
  "(row) => ({ ...row })",
  "(row) => row[name]",
  "(row) => row[0]",
  "(row) => 'a' in row",
  "(row) => row.f()",
  "(row) => (row?.f)()",
  "(row) => row.f``",
  "(row) => row.toString",
  "(row) => (row.a = 1)",
  "(row) => row.a++",
  "(row) => delete row?.a",
  "(row) => { [row.a] = [1]; }",
  "(row) => { ({ x: row.a = 1 } = {}); }",
  "(row) => { ({ x: row.a, ...row.b } = {}); }",
  "(row) => { for (row.a of [1]); }",
  "(row) => { const { a, ...rest } = row; }",
  "(row) => { const same = row; }",
  "(row) => eval('row.a')",
  "(row, side = row) => side.a",
  "({ a, ...rest }) => a",
  "({ [name]: a }) => a",
  "(...all) => all[0].a",
  "function () { return arguments[0].a; }",
  "((row) => row.a).bind(null)",
  "Object.keys",
])("gives %s the whole row", (source) => {
  expect(fieldsReadBy(made(source))).toBeUndefined();
});

it.each([
  ["(row) => ({ a: 1, 'b c': row.b, d })", ["a", "b c", "d"]],
  ["(row) => { const f = () => { return 1; }; return { a: f() }; }", ["a"]],
  ["(row) => { if (row.a) return null; return { a: 1 }; }", undefined],
  ["(row) => ({ ...row, a: 1 })", undefined],
  ["(row) => ({ [name]: 1 })", undefined],
  ["(row) => ({ __proto__: row })", undefined],
  ["(row) => ({ get a() { return 1; } })", undefined],
  ["function* () { return { a: 1 }; }", undefined],
])("knows of %s that it returns the fields %j", (source, fields) => {
  expect(fieldsMadeBy(made(source))).toEqual(fields);
});

it.each([
  ["({ a, b: c }) => ({ a, x: c, y: c })", "a=a,x=b,y=b"],
  ["(row) => ({ x: row.a, 'y z': row['b'] })", "x=a,y z=b"],
  ["({ a = 1 }) => ({ a })", undefined],
  ["({ a, b: { c } }) => ({ a })", undefined],
  ["({ a }) => ({ a, b })", undefined],
  ["({ a }, side) => ({ a, side })", undefined],
  ["(row) => ({ a: other.a })", undefined],
  ["(row) => ({ a: row.a.b })", undefined],
  ["(row) => ({ a: row[name] })", undefined],
  ["(row) => ({ a: row.constructor })", undefined],
  ["(row) => ({ a: row.a, '1': row.b })", undefined],
  ["(row) => ({ ...row, a: row.b })", undefined],
  ["(row) => { use(); return { a: row.a }; }", undefined],
])("knows of %s that it only copies the fields %s", (source, fields) => {
  const copies = fieldsCopiedBy(made(source));
  expect(copies && [...copies].map((pair) => pair.join("=")).join()).toBe(fields);
});

const net = "var net = (item) => item.price * (1 - item.discount);";

it.each([
  [net, "(row) => net(row) + row.tax", "price,discount,tax"],
  [
    `${net} function gross(rate, { tax }, item) { return net(item) * tax; }`,
    "(row) => gross(2, row, row)",
    "tax,price,discount",
  ],
  [`${net} use(net, { net }); export { net };`, "(row) => net(row)", "price,discount"],
  [`${net} net = (item) => item.other;`, "(row) => net(row)", undefined],
  [`${net} ({ net } = others);`, "(row) => net(row)", undefined],
  [`${net} function plan(net) {}`, "(row) => net(row)", undefined],
  [net, "(row) => net(...others, row)", undefined],
  [net, "(row) => helpers.net(row)", undefined],
  ["var net = (item) => (item.price = 1);", "(row) => net(row)", undefined],
  ["var net = (...all) => all[1].price;", "(row) => net(1, row)", undefined],
  ["var net = (item) => net(item);", "(row) => net(row)", undefined],
  ["import { net } from 'prices';", "(row) => net(row)", undefined],
])("follows a row into the functions of the bundle %s, from %s", (helpers, source, fields) => {
  const found = fieldsReadBy(made(source), new TopFunctions(`${helpers} use(${source});`));
  expect(found && [...found].join()).toBe(fields);
});

it("does not follow a function from outside the bundle", () => {
  expect(fieldsReadBy(made("(row) => net(row)"), new TopFunctions(net))).toBeUndefined();
});

it.each([
  ['function other() {\n  return "a net";\n}', true],
  ["function other(net) {\n  return net;\n}", false],
  ["var a = 1;\nvar other = () => {\n  const net = 1;\n};\nvar b = 2;", false],
])("follows a helper only if Fanfold's own code binds no such name: %j", (engine, isFound) => {
  const top = new TopFunctions(
    `\n// dist/job-entry.js\n${engine}\n// job.ts\nfunction net(row) { return row.a; }`,
  );
  expect(top.named("net") !== undefined).toBe(isFound);
});
