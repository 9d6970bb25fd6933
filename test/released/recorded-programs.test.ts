/** The programs in the latest record that has any print the lines that its manual shows: see `README.md` beside this file. */
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { breadthIf } from "../tags.js";
import { releases, root } from "./built-release.js";
import { UserProject } from "./user-project.js";

const release = releases.findLast((each) => existsSync(join(root, "test/released", each, "programs")))!;
const record = join(root, "test/released", release);

describe(`the programs of ${release}`, () => {
  for (const name of readdirSync(join(record, "programs")))
    it(
      `${name} prints its lines`,
      breadthIf(!/tutorial|api|nightly/.test(name)),
      async ({ onTestFinished }) => {
        const project = new UserProject(root);
        onTestFinished(() => project.remove());
        cpSync(join(record, "programs", name), project.dir, { recursive: true });
        const { exitCode, stdout, stderr } = await project.run("bash -e run.sh");
        expect(exitCode, stderr).toBe(0);
        expect(stdout).toBe(readFileSync(join(record, "expected", `${name}.txt`), "utf8"));
      },
    );
});
