/**
 * A worker is replaced by one whose planner makes other steps, as after an upgrade. The switch `split-distinct` stands for
 * that change: it adds two steps and a stage, and so moves the numbers of all later ones.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  FanfoldProcess,
  fanfold,
  outputLines,
  startCoordinator,
  tempFolder,
} from "../harness/fanfold-process.js";

const [former, present] = [{ FANFOLD_OFF: "split-distinct" }, { FANFOLD_OFF: "" }];
const ids = Array.from({ length: 12 }, (_, n) => String(n + 10));

/** The first planner's worker fails at the fifth batch. */
const jobWith = (dir: string, row: string, steps = "") => `
  import { appendFileSync, existsSync, readFileSync } from "node:fs";
  import { countDistinct, definePipeline, textLines } from "fanfold";
  const [asked, sent] = ${JSON.stringify([join(dir, "asked"), join(dir, "sent")])};
  export default definePipeline({ name: "send", inputs: { lines: textLines() }, plan: ({ lines }) => ({
    users: lines.total("users", countDistinct()),
    written: lines${steps}.map((line) => (${row}))
      .mapAsync("ask", async (row) => { appendFileSync(asked, row.id + "\\n"); return { ...row, answer: Math.random() }; })
      .writeBatches("write", async (rows) => {
        const count = existsSync(sent) ? readFileSync(sent, "utf8").split("\\n").length - 1 : 0;
        if (count === 4 && process.env.FANFOLD_OFF) throw new Error("down");
        appendFileSync(sent, rows.map(({ id }) => id + "\\n").join(""));
      }, { size: 1, concurrency: 1, retries: 0 }),
  }) });`;

async function clusterWith(row: string, steps?: string) {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "in.txt"), ids.join("\n"));
  writeFileSync(join(cwd, "job.ts"), jobWith(cwd, row, steps));
  const at = ["--coordinators", (await startCoordinator(join(cwd, "c"))).url];
  const run = (line: string, env: Record<string, string> = present) =>
    fanfold([...line.split(" "), ...at], { cwd, env });
  const worker = async (name: string, env: Record<string, string>) => {
    const started = new FanfoldProcess(["worker", ...at, "--slots", "1", "--data-dir", name], { cwd, env });
    await started.printed(/worker is up/);
    return started;
  };
  const noted = (name: string) =>
    existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), "utf8").trim().split("\n").sort() : [];
  return { cwd, run, worker, noted };
}

/** Returns a cluster with a worker of the present planner, and a kept job that has written four rows. */
async function upgraded(row: string) {
  const cluster = await clusterWith(row);
  const old = await cluster.worker("old", former);
  expect((await cluster.run("submit job.ts in.txt --out out --reducers 1", former)).stderr).toContain("down");
  expect([cluster.noted("asked"), cluster.noted("sent").length]).toEqual([ids, 4]);
  old.child.kill("SIGKILL");
  await old.finished;
  await cluster.worker("new", present);
  const [{ id }] = JSON.parse((await cluster.run("jobs --json")).stdout);
  return { ...cluster, id: id as string };
}

it.each([
  ["its workers", ""],
  ["the client that resumes it from a step", " --from write"],
])("a stored job is planned again by %s, and repeats no call and no batch", async (_, flags) => {
  const { cwd, run, noted, id } = await upgraded("{ id: line }");
  const resumed = await run(`resume ${id}${flags}`);
  expect(resumed.exitCode, resumed.stderr).toBe(0);
  const { state, stages } = JSON.parse(
    (await run(`wait ${id}`).then(() => run(`status ${id} --json`))).stdout,
  );
  expect([state, stages.some(({ name }: { name: string }) => name === "values of users")]).toEqual([
    "succeeded",
    true,
  ]);
  expect([noted("asked"), noted("sent"), outputLines(join(cwd, "out/users"))]).toEqual([ids, ids, ["12"]]);
});

it("a stored job stops if it has begun to write rows that could now be others", async () => {
  const { run, noted, id } = await upgraded("{ id: line, at: Date.now() }");
  expect((await run(`resume ${id} --from write`)).stderr).toContain("could be written twice");
  await run(`resume ${id}`);
  expect((await run(`wait ${id}`)).stderr).toMatch(/PLAN_DIFFERS.*could be written twice/);
  expect([noted("asked"), noted("sent").length]).toEqual([ids, 4]);
});

it("a plan that depends on its process fails, because the planner is the same", async () => {
  const { run, worker, noted } = await clusterWith("{ id: line }", ".limit(process.env.ROWS ? 3 : 9)");
  await worker("new", present);
  const { stderr } = await run("submit job.ts in.txt --out out", { ...present, ROWS: "few" });
  expect(stderr).toMatch(/PLAN_DIFFERS.*is not deterministic/);
  expect(noted("asked")).toEqual([]);
});
