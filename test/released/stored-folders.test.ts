/** What the released version has stored, under today's command: see `README.md` beside this file. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { from } from "fanfold";
import { describe, expect, it } from "vitest";
import { outputLines, startWorker, token } from "../harness/fanfold-process.js";
import { releases } from "./built-release.js";
import { essence, openedThreeTimes, unpackedForTests } from "./stored-cluster.js";
import { storedRecord } from "./stored-record.js";

/** The stored jobs name their files here. */
const dir = "/tmp/fanfold-compat";
const released: string = fileURLToPath(new URL("e699c5b/", import.meta.url));
const { routes } = JSON.parse(readFileSync(join(released, "surface.json"), "utf8")) as {
  readonly routes: readonly string[];
};

unpackedForTests("e699c5b", dir);

it("opens three times in a row, each time whole, knows its keys, and ends the job that was paused", async () => {
  const before = essence(readFileSync(join(dir, "jobs.json"), "utf8"));
  const [paused] = before.filter(({ state }) => state === "paused");
  const nightly = before.find(({ out }) => out.endsWith("/nightly"));
  const replicas = await openedThreeTimes(dir);

  const url = replicas.all[0]?.url.replace("ws:", "http:") ?? "";
  const headers = { authorization: `Bearer ${token}` };
  const answers = await Promise.all(routes.map((route) => fetch(new URL(route, url), { headers })));
  expect(answers.map(({ status }) => status)).toEqual(routes.map(() => 200));

  await startWorker("w", replicas.urls, join(dir, "w"));
  const [job, input, out] = [join(dir, "jobs/count.ts"), join(dir, "in"), nightly?.out ?? ""];
  const submit = ["submit", job, input, "--out", out, "--key", "nightly", "--detach"];
  expect((await replicas.run(submit)).stdout.trim()).toBe(nightly?.id);

  expect((await replicas.run(["resume", paused?.id ?? ""])).exitCode).toBe(0);
  expect((await replicas.run(["wait", paused?.id ?? ""])).exitCode).toBe(0);
  expect(outputLines(paused?.out ?? "").sort()).toEqual(countsIn(dir));
});

function countsIn(dir: string): string[] {
  const lines = readFileSync(join(dir, "in/lines.txt"), "utf8").trimEnd().split("\n");
  const counts = new Map<number, number>();
  for (const { length } of lines) counts.set(length, (counts.get(length) ?? 0) + 1);
  return [...counts].map(([length, count]) => `${length}\t${count}`).sort();
}

// `pnpm release` makes these records. The earlier ones have tests of their own.
describe.each(releases.slice(releases.indexOf("3090df85") + 1))("the record of %s", async (release) => {
  const { dir, urls, text, written, onCluster, startStored } = await storedRecord(release, 17901);

  it("has its jobs, ends the paused one, and loads only the new file", async () => {
    await startStored();
    await startWorker("w", urls, join(dir, "w"));
    const { id } = essence(text("jobs.json")).find(({ state }) => state === "paused")!;
    await onCluster(`resume ${id}`);
    await onCluster(`wait ${id}`);
    expect(written("slow")).toEqual(countsIn(dir));
    writeFileSync(join(dir, "in/late.txt"), "late\n");
    await onCluster(`wait ${(await onCluster("schedules run load")).trim()}`);
    const rows = await from<{ line: string }>(join(dir, "out/lake/lines")).toArray();
    expect(rows.map(({ line }) => line).sort()).toEqual(`${text("in/lines.txt")}late`.split("\n").sort());
  });
});
