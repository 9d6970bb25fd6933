/** The programs in the last release's record print the lines that its manual shows: see `README.md` beside this file. */
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { lastRelease, root } from "./built-release.js";
import { UserProject } from "./user-project.js";

const record = join(root, "test/released", lastRelease);
const names = existsSync(join(record, "programs")) ? readdirSync(join(record, "programs")) : [];

describe.skipIf(names.length === 0)(`the programs of ${lastRelease}`, () => {
  for (const name of names)
    it(`${name} prints its lines`, async ({ onTestFinished }) => {
      const project = new UserProject(root);
      onTestFinished(() => project.remove());
      cpSync(join(record, "programs", name), project.dir, { recursive: true });
      const { exitCode, stdout, stderr } = await project.run("bash -e run.sh");
      expect(exitCode, stderr).toBe(0);
      expect(stdout).toBe(readFileSync(join(record, "expected", `${name}.txt`), "utf8"));
    });
});
