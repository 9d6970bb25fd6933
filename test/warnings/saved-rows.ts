import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Rows } from "../../packages/fanfold/dist/index.js";
import { tempFolder } from "../harness/fanfold-process.js";

/** Runs a chain as a script, and returns its rows, the codes of its warnings, and each code with its text. */
export async function savedRows(chain: Rows<unknown>) {
  const path = join(tempFolder(), "out.jsonl");
  const { warnings, warningCodes: codes = [] } = await chain.save(path, {
    failOnWarnings: false,
    onWarning() {},
  });
  const rows = readFileSync(path, "utf8")
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
  return { rows, codes, warnings: warnings.map((text, n) => `${codes[n]} ${text}`) };
}
