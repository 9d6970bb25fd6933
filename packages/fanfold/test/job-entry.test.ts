import { provideChains } from "@fanfold/dataflow";
import { expect, it } from "vitest";
import { delta } from "../src/job-entry.js";

it("refuses a sync in a process that announces no features, as 0.5.0 does, and allows it in this engine", () => {
  const writer = (): unknown => Object(delta({ fields: { sku: "string" }, sync: "sku" } as never)).writer;
  Reflect.deleteProperty(globalThis, Symbol.for("fanfold.chains"));
  expect(writer).toThrow(expect.objectContaining({ code: "JOB_INVALID" }));
  provideChains();
  expect(writer()).toMatchObject({ table: { upsert: { mode: "sync" } } });
});
