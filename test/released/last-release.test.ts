/** Runs the last release's programs on that release and on this build, and compares them: see `README.md` beside this file. */
import { expect, it } from "vitest";
import { isNarrow } from "../sweeps.js";
import { builtRelease, lastRelease, root } from "./built-release.js";
import { commandCalls } from "./command-calls.js";
import { compareRuns } from "./compared-run.js";
import { programsOf } from "./release-programs.js";

const [earlier = lastRelease, later] = process.env["FANFOLD_COMPARE"]?.split("..") ?? [];
const release = builtRelease(earlier);
const build = later ? builtRelease(later) : root;
const programs = [...programsOf(release), ...(await commandCalls(release))];

it("finds the jobs and guides of the release's manual", () => {
  expect(programs.filter(({ name }) => name.startsWith("the job ")).length).toBeGreaterThan(12);
  expect(programs.filter(({ name }) => name.startsWith("the guide ")).length).toBeGreaterThan(2);
});

for (const program of programs)
  it.skipIf(isNarrow && program.isBreadth)(`as in ${earlier}: ${program.name}`, async () => {
    expect(await compareRuns(program, release, build)).toEqual([]);
  });
