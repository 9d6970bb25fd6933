import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { withStableShapes } from "../stable-shapes.js";

const printedBy = (program: string): string =>
  execFileSync(process.execPath, ["--allow-natives-syntax", "-p", program], { encoding: "utf8" });

it("keeps the meaning of a program", () => {
  const program = `
    const a = JSON.parse('{"x":1,"__proto__":2}'), { ...rest } = a;
    const text = "{ ...a, y }", nested = { ...{ ...a, y: 1 }, z: \`\${JSON.stringify({ ...a, x: 3 })} { ...a, y }\` };
    const bare = { ...rest, __proto__: null };
    JSON.stringify([text, nested, bare, Object.getPrototypeOf(bare), Object.getPrototypeOf(nested) === Object.prototype]);`;
  expect(withStableShapes(program)).not.toBe(program);
  expect(printedBy(withStableShapes(program))).toBe(printedBy(program));
});

it("gives the objects of one literal one hidden class", () => {
  const program = `
    const extend = (row) => ({ ...row, y: 1 }), same = new Function("a", "b", "return %HaveSameMap(a, b)");
    const rows = Array.from({ length: 100 }, (_, x) => extend({ x }));
    same(rows[98], rows[99]);`;
  expect(printedBy(withStableShapes(program))).toBe("true\n");
});
