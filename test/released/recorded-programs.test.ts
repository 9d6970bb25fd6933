/** The programs in the records compile against this build, and print the lines that their release printed. */
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Finished } from "../harness/fanfold-process.js";
import { hasPostgres, PostgresServer } from "../postgres/postgres-server.js";
import { isNarrow } from "../sweeps.js";
import { releases, root } from "./built-release.js";
import { tsc, UserProject } from "./user-project.js";

const linesOf = (text: string): string[] => text.trimEnd().split("\n").sort();
const labelsOf = (text: string): string[] => linesOf(text.replaceAll(/\t.*/g, ""));

const withPrograms = releases.filter((release) =>
  existsSync(join(root, "test/released", release, "programs")),
);

describe.each(withPrograms)("the program of %s", (release) => {
  const record = join(root, "test/released", release);
  let project: UserProject;
  let compiled: Finished;

  beforeAll(async () => {
    project = new UserProject(root);
    cpSync(join(record, "programs"), project.dir, { recursive: true });
    // The zip writer in this record indexes its own arrays without checks.
    const flags = release === "3090df85" ? "--noUncheckedIndexedAccess false" : "";
    compiled = await project.run(`${tsc} ${flags} *.ts jobs/*.ts`);
  });
  afterAll(() => project.remove());

  it("compiles", () => expect(compiled).toMatchObject({ exitCode: 0, stdout: "" }));

  it.for(readdirSync(join(record, "expected")))("prints %s", async (name, { skip, onTestFinished }) => {
    skip(isNarrow && !releases.slice(-3).includes(release));
    const needsServer = name === "04-pipelined.txt";
    skip(needsServer && !hasPostgres);
    const server = needsServer ? await PostgresServer.start({ fsync: "off" }) : undefined;
    onTestFinished(() => server?.remove());
    await project.run("rm -rf input out; mkdir out");
    if (existsSync(join(record, "input")))
      cpSync(join(record, "input"), join(project.dir, "input"), { recursive: true });
    const { exitCode, stdout, stderr } = await project.run(`node ${name.replace(/txt$/, "js")}`, {
      DATABASE_URL: server?.url,
    });
    expect(exitCode, stderr).toBe(0);
    const promised = name === "unpromised.txt" ? labelsOf : linesOf;
    expect(promised(stdout)).toEqual(promised(readFileSync(join(record, "expected", name), "utf8")));
  });
});
