import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { withChainBinding } from "@fanfold/dataflow";
import { expect, it, onTestFinished } from "vitest";
import { frameResolver } from "../src/executor/profile-frames.js";

// With one of three lengths, the base64 of the map has no padding that would end it.
it.each(["a", "ab", "abc"])("finds the source %s.js of a job of chains", async (name) => {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-test-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const map = { version: 3, sources: [`file:///${name}.js`], names: [], mappings: "AAIA" };
  const code = `(n) => n;\n//# sourceMappingURL=data:application/json;base64,${btoa(JSON.stringify(map))}\n`;
  const bundle = join(dir, "bundle.mjs");
  writeFileSync(bundle, withChainBinding(Buffer.from(code), { name, params: {}, inputs: [] }));
  const resolve = await frameResolver("file:///fanfold/");
  const frame = {
    functionName: "",
    scriptId: "1",
    url: pathToFileURL(bundle).href,
    lineNumber: 0,
    columnNumber: 0,
  };
  expect(resolve(frame)).toMatchObject({ url: `file:///${name}.js`, line: 5, origin: "user" });
});
