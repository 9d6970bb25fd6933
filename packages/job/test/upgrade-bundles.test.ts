import { expect, it } from "vitest";
import { collectWarnings, serveStoredBundles } from "../src/index.js";

it("collects the warning of a bundle of 0.7.0 while an attempt runs", () => {
  serveStoredBundles({});
  const pending = Reflect.get(globalThis, Symbol.for("fanfold.warnings"));
  // This is what the `warnJob` of that release did.
  const warn = (text: string): "printed" | "kept" => {
    if (pending.attempts === 0) return "printed";
    if (pending.texts.size < 50 && !pending.texts.has(text)) pending.texts.set(text, text);
    return "kept";
  };
  const take = collectWarnings();
  expect([warn("odd"), warn("odd")]).toEqual(["kept", "kept"]);
  expect(take()).toMatchObject([{ code: "UNCLASSIFIED", text: "odd" }]);
  expect(warn("late")).toBe("printed");
});
