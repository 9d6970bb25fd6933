/** Lines of JSON that are parsed after a filter or a shuffle give the rows of plain JavaScript, with their fields in order. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyPipeline, count, definePipeline, jsonLines, type Rows } from "fanfold";
import { afterEach, expect, it, vi } from "vitest";
import { compile } from "../../packages/dataflow/dist/index.js";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { stagesWithOtherShuffles } from "../../packages/planner/dist/index.js";
import { runOnFiles } from "./run-on-files.js";

const events = Array.from({ length: 1500 }, (_, n) => ({
  id: n,
  type: n % 4 === 0 ? "issue" : "push",
  repo: { id: n % 37, name: `r${n % 37}` },
  payload: { tags: ["b", "a"], text: `жук "${n}" `.repeat(40) },
  ...(n % 100 === 99 && { "(unparsed line)": '{"id":-1}' }),
}));
type Event = (typeof events)[number];

const dir = temporaryFolder();
const file = join(dir, "events.jsonl");
writeFileSync(file, events.map((event) => JSON.stringify(event)).join("\n"));
afterEach(() => void vi.unstubAllEnvs());

const pipelineOf = (plan: (rows: Rows<Event>) => unknown) =>
  definePipeline({
    name: "late",
    inputs: { events: jsonLines<Event>() },
    plan: ({ events }) => ({ answer: plan(events) as never }),
  }) as AnyPipeline;
const sorted = (rows: readonly unknown[]) => rows.map((row) => JSON.stringify(row)).sort();
const issues = events.filter(({ type }) => type === "issue");

const cases: readonly (readonly [string | undefined, (rows: Rows<Event>) => unknown, readonly unknown[]])[] =
  [
    ["type", (rows) => rows.filter((e) => e.type === "issue"), issues],
    [
      "id repo.id",
      (rows) =>
        rows.withFields({ key: (e) => e.repo.id, type: () => undefined }).distinctOn("key", { order: "-id" }),
      events.slice(-37).map((e) => ({ ...e, key: e.repo.id, type: undefined })),
    ],
    [
      "id type",
      (rows) =>
        rows
          .filter((e) => e.type === "push")
          .orderBy("-id")
          .limit(2)
          .select("payload"),
      events.slice(-2).map(({ payload }) => ({ payload })),
    ],
    ["id", (rows) => rows.orderBy("id"), events],
    [
      "repo.id type",
      (rows) => {
        const pushes = rows.filter((e) => e.type === "push").map((e) => ({ key: e.repo.id }));
        return rows
          .filter((e) => e.type === "issue")
          .map(({ repo, payload }) => ({ key: repo.id, payload }))
          .joinOn(pushes.groupBy("key", { n: count() }), "key");
      },
      issues.map(({ repo, payload }) => ({
        key: repo.id,
        payload,
        n: events.filter((e) => e.type === "push" && e.repo.id === repo.id).length,
      })),
    ],
    // This filter changes its row.
    [
      undefined,
      (rows) => rows.filter((e) => e.payload.tags.sort().length > 0),
      events.map((e) => ({ ...e, payload: { ...e.payload, tags: ["a", "b"] } })),
    ],
  ];

it.each(cases)("reads only %s at first", async (paths, plan, expected) => {
  const pipeline = pipelineOf(plan);
  const [first] = compile(pipeline, {}).plan().stages;
  expect(first!.steps!.early?.map((path) => path.join(".")).join(" ")).toBe(paths);
  for (const off of ["", "parse-late"]) {
    vi.stubEnv("FANFOLD_OFF", off);
    expect(sorted((await runOnFiles(pipeline, [file], dir)).outputs["answer"]!)).toEqual(sorted(expected));
  }
});

it("keeps a stored shuffle of unparsed lines for changed code, unless the new plan does not parse them", () => {
  const after = (f: (event: Event) => unknown) =>
    compile(
      pipelineOf((rows) => rows.distinctOn("type", { order: "id" }).map(f)),
      {},
    );
  const [before, next] = [after((e) => e.repo.id), after((e) => e.repo.name)];
  const stored = before.plan();
  expect(stagesWithOtherShuffles(stored, next.plan(), next.pipeline)).toEqual([]);
  vi.stubEnv("FANFOLD_OFF", "parse-late");
  const whole = after((e) => e.repo.name).plan();
  expect(stagesWithOtherShuffles(stored, whole, next.pipeline)).toEqual([0]);
  expect(stagesWithOtherShuffles(whole, stored, before.pipeline)).toEqual([]);
});
