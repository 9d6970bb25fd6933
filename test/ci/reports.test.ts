/** A run of the tests must say what went wrong, and must not depend on its caller. This file runs Vitest on itself, with `FANFOLD_TEST_INNER` set. */

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { type AnyJob, runJob } from "fanfold";
import { expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { itEach } from "../tags.js";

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

if (process.env["FANFOLD_TEST_INNER"] === "error") {
  it("submits a job that is not there", () => runJob<AnyJob>("/absent/job.ts", { inputs: "/absent" }));
} else if (process.env["FANFOLD_TEST_INNER"] === "oracle") {
  it.skipIf(!hasPython(["an_absent_module"], "a comparison"))("compares", () => expect.unreachable());
} else if (process.env["FANFOLD_TEST_INNER"] === "isolation") {
  it("sees nothing of the caller", () => {
    expect(Object.entries(process.env).filter(([, value]) => value?.includes("of-the-caller"))).toEqual([]);
    expect(process.env["AWS_EC2_METADATA_DISABLED"]).toBe("true");
    expect(readdirSync(homedir())).toEqual([]);
    console.log(`home: ${homedir()}`);
  });
} else if (process.env["FANFOLD_TEST_INNER"] === "breadth") {
  it("has the tag", { tags: "breadth" }, () => console.log("ran: tagged"));
  it.skipIf(false)("has the tag and a condition", { tags: "breadth" }, () => console.log("ran: if"));
  itEach([1, 2], (n) => n === 2)("is case %i", (n) => console.log(`ran: case ${n}`));
} else {
  it("hides the caller's variables and home from a test, and removes the test's own home", () => {
    const names = [
      "HOME",
      "XDG_CONFIG_HOME",
      "AWS_PROFILE",
      "AWS_EC2_METADATA_DISABLED",
      "FANFOLD_TOKEN",
      "PGPASSFILE",
      "ANY_KEY",
    ];
    const own = Object.fromEntries(names.map((name) => [name, join(homedir(), "of-the-caller")]));
    const { status, printed } = vitest({ FANFOLD_TEST_INNER: "isolation", ...own });
    expect(status, printed).toBe(0);
    expect(existsSync(/^home: (.+)$/m.exec(printed)![1]!)).toBe(false);
  });

  it("names a test whose error has passed through the library, and says how to repeat it", () => {
    const { status, printed } = vitest({ FANFOLD_TEST_INNER: "error" });
    expect(status).toBe(1);
    expect(printed).toMatch(/FAIL .*submits a job that is not there\n.*\/absent\/job\.ts/);
    expect(printed).toMatch(new RegExp(`FANFOLD_TEST_SEED=77 .*npx vitest run ${file}`));
  });

  it("fails without an oracle if CI is set, and otherwise ends with what was skipped", () => {
    const printed = expect.stringContaining("NOT TESTED: a comparison");
    expect(vitest({ FANFOLD_TEST_INNER: "oracle", CI: "true" })).toEqual({ status: 1, printed });
    expect(vitest({ FANFOLD_TEST_INNER: "oracle", CI: "" })).toEqual({
      status: 0,
      printed: expect.stringMatching(
        /Skipped tests: 1\n +1 +test\/ci\/reports.test.ts\n.*\n +a comparison.*pip install an_absent_module.*\n.*\n +bash \.ci\/install/,
      ),
    });
  });

  it("skips the tests with the tag breadth only in a narrow run, and counts them", () => {
    const narrow = vitest({ FANFOLD_TEST_INNER: "breadth", FANFOLD_TEST_BREADTH: "narrow" });
    expect(narrow.status, narrow.printed).toBe(0);
    expect(narrow.printed.match(/^ran: .+/gm)).toEqual(["ran: case 1"]);
    expect(narrow.printed).toMatch(/Skipped tests: 3\n +3 +test\/ci\/reports.test.ts/);
    const { printed } = vitest({ FANFOLD_TEST_INNER: "breadth", FANFOLD_TEST_BREADTH: "" });
    expect(printed.match(/^ran: .+/gm)).toEqual(["ran: tagged", "ran: if", "ran: case 1", "ran: case 2"]);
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
      "test/delta/spark.test.ts",
      "test/engines/hadoop.test.ts",
      "test/engines/packed/hadoop.test.ts",
      "test/engines/packed/spark.test.ts",
      "test/engines/spark.test.ts",
    ]);
    const tested = filesOf(/unit|quick/).map((path) => path.split("/")[1]);
    expect(readdirSync(join(root, "packages")).filter((name) => !tested.includes(name))).toEqual([]);
  });
}
