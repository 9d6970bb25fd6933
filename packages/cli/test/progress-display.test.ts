import type { JobSummary, StageSummary } from "fanfold";
import { expect, it } from "vitest";
import { plainDisplay, stageLine, stepsOf } from "../src/display/progress-display.js";

const names = ["in", "ranks/links and their ranks#1", "ranks/links and their ranks#2", "best", "best"];

/** Returns a pipeline with a loop and a sample, while one of its stages runs. */
function jobAt(running: number): JobSummary {
  const stages = names.map((name, id) => {
    const done = id < running ? 1 : 0;
    const times = { startedMs: id <= running ? 1 : null, finishedMs: id < running ? 2 : null };
    return {
      id,
      name,
      kind: id === 3 ? "sample" : "reduce",
      tasks: 1,
      done,
      share: done,
      recordsIn: 0,
      ...times,
    };
  });
  return { name: "job", stages } as never;
}

it("has one line per step, through the rounds of a loop and a sample", () => {
  const shown = names.map((_, running) =>
    stepsOf(jobAt(running))
      .map(({ id }) => id)
      .join(),
  );
  expect(shown).toEqual(["0,1,4", "0,1,4", "0,2,4", "0,2,3", "0,2,4"]);
});

it.each([40, 60, 80, 200])("fits a long name with its round into %i columns", (columns) => {
  const line = stageLine(jobAt(2).stages[2] as StageSummary, columns, String, String);
  expect(line).toMatch(/^ {2}ranks.*#2 .* 0\/1 task/);
  expect(line.length).toBeLessThan(columns);
});

it("tells the time left of a whole loop, and not of its round", () => {
  const stages = Array.from({ length: 10 }, (_, id) => ({
    ...jobAt(1).stages[1],
    id,
    name: `ranks/shares#${id + 1}`,
    startedMs: id <= 2 ? 1 + id * 4_000 : null,
    finishedMs: id < 2 ? 1_000 + id * 4_000 : null,
  }));
  const lines = stepsOf({ stages } as never).map((step) => stageLine(step, 200, String, String));
  expect(lines).toEqual([expect.stringMatching(/#3 .* up to 32(\.0)? s left/)]);
});

it("prints the start of the job and each short stage once where there is no terminal", () => {
  const lines: string[] = [];
  const display = plainDisplay((line) => lines.push(line));
  for (const running of [0, 0, 1, 2, 3, 4, 5]) display.show(jobAt(running));
  expect(lines.map((line) => /\d\/1/.exec(line)?.[0])).toEqual(["0/1", ...names.map(() => "1/1")]);
});

it("reports a long listing or publication every few seconds where there is no terminal", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const display = plainDisplay(
    (line) => lines.push(line),
    () => nowMs,
  );
  for (nowMs of [0, 6_000]) display.show({ ...jobAt(0), stages: [], state: "pending" });
  expect(lines.splice(0)).toEqual(["job: waiting for a worker to list the input, 6.0 s so far"]);
  for (nowMs of [60_000, 64_000, 65_000, 66_000, 72_000]) display.show({ ...jobAt(5), state: "committing" });
  nowMs = 80_000;
  display.show({ ...jobAt(5), state: "succeeded" });
  expect(lines.slice(names.length)).toEqual([
    "job: publishing the output, 5.0 s so far",
    "job: publishing the output, 12 s so far",
  ]);
});
