import { expect, it } from "vitest";
import { delta, engineFeatures, forEngine, xlsx } from "../src/index.js";

const fields = { sku: "string" } as const;

it.each(["sync", "update"])("an engine without %s may read the table, but not write it", (mode) => {
  const table = delta({ fields, [mode]: "sku", ...(mode === "sync" && { keepIfSkipped: false }) });
  for (const engine of [undefined, { features: ["something else"] }]) {
    expect(forEngine(table, engine).reader).toBe(table.reader);
    expect(() => forEngine(table, engine).writer).toThrow(`delta({ ${mode} }) needs Fanfold 0.6.0`);
  }
  for (const engine of [{}, { features: engineFeatures() }]) expect(forEngine(table, engine)).toBe(table);
});

it("an engine without workbooks says so", () => {
  expect(() => forEngine(xlsx(), {}).reader).toThrow("xlsx() needs Fanfold 0.7.0");
});

it("an older engine runs an upsert, and warns about the upkeep that it ignores", () => {
  const table = delta({ fields, upsert: "sku", compact: true });
  expect(forEngine(table, undefined)).toEqual({ ...table, warnings: [expect.stringContaining("compact")] });
});
