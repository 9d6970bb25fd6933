import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { StderrTail } from "../src/pool/stderr-tail.js";

it("shows why V8 has aborted, but not the values that it prints with that", () => {
  const code =
    'console.error("before"); (function map(row) { %AbortJS("for the test"); })({ card: "4111-1111" });';
  const { stderr } = spawnSync(process.execPath, ["--allow-natives-syntax", "-e", code], {
    encoding: "utf8",
  });
  expect(stderr).toContain("4111-1111");
  const tail = new StderrTail();
  const shown = `${stderr}after`.split("\n").filter((line) => tail.add(line) && line !== "");
  expect(shown).toEqual(["before", "abort: for the test", "after"]);
  expect(tail.text).toBe(shown.join("\n"));
});
