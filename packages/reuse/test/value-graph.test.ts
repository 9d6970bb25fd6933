import { describe, expect, it } from "vitest";
import { noteGlobals } from "../src/tracking/built-ins.js";
import { ValueGraph } from "../src/tracking/value-graph.js";

noteGlobals();
const hashOf = (code: string, value: number) =>
  new ValueGraph(new Set()).hash([new Function(code.replaceAll("VALUE", String(value)))()]);

function expectHashed(code: string) {
  expect(hashOf(code, 1), code).toBeDefined();
  expect(hashOf(code, 1), code).toBe(hashOf(code, 1));
  expect(hashOf(code, 1), code).not.toBe(hashOf(code, 2));
}

const additions = [
  "o.n = VALUE",
  "o['nVALUE'] = 0",
  "o[Symbol.for('n')] = VALUE",
  "Object.defineProperty(o, 'n', { value: VALUE })",
  "Object.defineProperty(o, 'n', { get: () => VALUE })",
  "Object.defineProperty(o, 'buffer', { value: new ArrayBuffer(VALUE) })",
  "Object.defineProperty(o, 'n', { writable: true, enumerable: true, configurable: VALUE === 1 })",
];

describe("state that is added to a built-in object", () => {
  it.each([
    ["Object", ""],
    ["Array", "3"],
    ["Map", ""],
    ["Set", ""],
    ["WeakMap", ""],
    ["Date", "0"],
    ["RegExp", "'a'"],
    ["ArrayBuffer", "8"],
    ["DataView", "new ArrayBuffer(8)"],
    ["Float64Array", "0"],
    ["BigInt64Array", "3"],
    ["Uint8Array", "2_000_000"],
  ])("is hashed for %s(%s)", (type, given) => {
    for (const addition of additions) expectHashed(`const o = new ${type}(${given}); ${addition}; return o`);
    for (const field of ["n", "#n"])
      expectHashed(
        `return new (class extends ${type} { ${field}; constructor(n) { super(${given}); this.${field} = n; } })(VALUE)`,
      );
  });

  it.each(["Buffer.from('ab')", "new URL('file:///a')"])("is hashed for %s", (made) => {
    for (const addition of additions) expectHashed(`const o = ${made}; ${addition}; return o`);
  });
});

it.each([
  ["RegExp", "get source() { return ''; }", "'VALUE'"],
  ["Uint8Array", "get buffer() { return 0; }", "[VALUE]"],
  ["DataView", "get byteOffset() { return 0; }", "new ArrayBuffer(8), VALUE, 1"],
])("hashes the content of a %s whose subclass hides it", (type, member, given) => {
  expectHashed(`return new (class extends ${type} { ${member} })(${given})`);
});

it("has no hash for an instance of a subclass of URL", () => {
  expect(hashOf("return new (class extends URL {})('file:///a')", 1)).toBeUndefined();
});

it("hashes a table of more vectors than it may inspect", () => {
  expectHashed("return Array.from({ length: 3000 }, () => new Float32Array(300).fill(VALUE))");
  expectHashed("return Array.from({ length: 3000 }, () => Buffer.from('VALUE'))");
});

it("has no hash for code that may read the memory around a Buffer", () => {
  const slice = "const b = Buffer.from([VALUE, VALUE]).subarray(0, 1);";
  expect(hashOf(`${slice} return () => new Uint8Array(b.buffer)[b.byteOffset + 1]`, 1)).toBeUndefined();
  expectHashed(`${slice} return () => b[0]`);
  expectHashed("const b = Buffer.alloc(2, VALUE); return () => new Uint8Array(b.buffer)[1]");
});
