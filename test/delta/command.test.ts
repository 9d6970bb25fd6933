/** The command reads and writes Delta tables. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { fanfold, startCoordinator, startWorker, tempFolder } from "../harness/fanfold-process.js";
import { expectDeltaUpdate } from "../tables/delta-runs.js";

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "jobs on Delta tables"))("a Delta table", () => {
  it("is updated from another and a URL by a cluster, and shown by the commands that look at data", async () => {
    const data = tempFolder();
    const { url } = await startCoordinator(join(data, "c"));
    await Promise.all(["w1", "w2"].map((name) => startWorker(name, url, join(data, name), ["--slots", "1"])));
    const cwd = await expectDeltaUpdate({ args: ["--coordinators", url] }, "submit");
    const printed = async (...args: string[]): Promise<string> => {
      const { stdout, stderr } = await fanfold(args, { cwd });
      return stdout + stderr;
    };
    writeFileSync(join(cwd, "rates.csv"), "day,rate\n");
    const inputs = ["--input", "orders=orders", "--input", "rates=rates.csv"];
    expect(await printed("schema", "out/revenue")).toContain(
      'delta({\n  fields: {\n    day: "date",\n    total: "number",',
    );
    expect(await printed("head", "orders", "--json", "--rows", "1")).toBe(
      '{"day":"2026-03-01","amount":0}\n',
    );
    expect(await printed("explain", "job.ts", ...inputs, "--set", "from=2026-03-03")).toMatch(
      /orders: 1 file, .* read as delta.*skip data without day >= 2026-03-03T/s,
    );
    writeFileSync(
      join(cwd, "mixed.ts"),
      readFileSync(join(cwd, "job.ts"), "utf8").replace("return {", "return { totals,"),
    );
    await printed("run", "mixed.ts", ...inputs, "--set", "from=2026-03-03", "--out", "mixed");
    expect(readdirSync(join(cwd, "mixed")).sort()).toEqual(["_SUCCESS", "revenue", "totals"]);
  });
});
