/** A run of the tests must say what went wrong. This file runs Vitest on itself, with `FAILING` set. */

import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { type AnyJob, runJob } from "fanfold";
import { expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
const file = "test/ci/reports.test.ts";

function vitest(env: Record<string, string>): { status: number | null; printed: string } {
  const { status, stdout, stderr } = spawnSync("node_modules/.bin/vitest", ["run", file], {
    cwd: root,
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1", FANFOLD_TEST_SEED: "77", ...env },
  });
  return { status, printed: stdout + stderr };
}

if (process.env["FAILING"] === "error") {
  it("submits a job that is not there", () => runJob<AnyJob>("/absent/job.ts", { inputs: "/absent" }));
} else if (process.env["FAILING"] === "oracle") {
  it.skipIf(!hasPython(["an_absent_module"], "a comparison"))("compares", () => expect.unreachable());
} else {
  it("names a test whose error has passed through the library, and says how to repeat it", () => {
    const { status, printed } = vitest({ FAILING: "error" });
    expect(status).toBe(1);
    expect(printed).toMatch(/FAIL .*submits a job that is not there\n.*\/absent\/job\.ts/);
    expect(printed).toMatch(new RegExp(`FANFOLD_TEST_SEED=77 .*npx vitest run ${file}`));
  });

  it("fails without an oracle if CI is set, and otherwise warns", () => {
    const printed = expect.stringContaining("NOT TESTED: a comparison");
    expect(vitest({ FAILING: "oracle", CI: "true" })).toEqual({ status: 1, printed });
    expect(vitest({ FAILING: "oracle", CI: "" })).toEqual({ status: 0, printed });
  });

  it("has every test file in one set, and quick tests for every package", () => {
    const options = { cwd: root, encoding: "utf8" } as const;
    const listed: { file: string; projectName: string }[] = JSON.parse(
      execFileSync("node_modules/.bin/vitest", ["list", "--filesOnly", "--json"], options),
    );
    const filesOf = (set: RegExp) =>
      listed.flatMap(({ file, projectName }) => (set.test(projectName) ? relative(root, file) : [])).sort();
    const all = execFileSync(
      "git",
      ["ls-files", "-co", "--exclude-standard", "*.test.ts", ":!packages/cli/templates"],
      options,
    );
    expect(filesOf(/./)).toEqual(all.trim().split("\n").sort());
    expect(filesOf(/external/).filter((path) => !path.startsWith("test/hosts/"))).toEqual([
      "test/engines/hadoop.test.ts",
      "test/engines/spark.test.ts",
      "test/loading/spark.test.ts",
    ]);
    const tested = filesOf(/quick/).map((path) => path.split("/")[1]);
    expect(readdirSync(join(root, "packages")).filter((name) => !tested.includes(name))).toEqual([]);
  });
}
