/** Async steps against a service that counts its calls, and whose answers vary. */
import { once } from "node:events";
import { readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { type AnyPipeline, submitJob } from "fanfold";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { fanfold, jobs, outputLines, startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";

const job = join(jobs, "ask-service.ts");
const rowsUpTo = (count: number): string[] => Array.from({ length: count }, (_, n) => `row${n}`);
let dir: string;
const at = (name: string): string => join(dir, name);
const writeRows = (rows: readonly string[]): void => writeFileSync(at("in"), `${rows.join("\n")}\n`);
const rowsIn = (out: string): string[] =>
  outputLines(at(`${out}/answers`)).map((line) => line.split(" ")[0]!);

beforeEach(() => {
  dir = tempFolder();
});

async function startService(statusOf: (row: string, tries: number) => number = () => 200) {
  const tries = new Map<string, number>();
  const held: ServerResponse[] = [];
  const state = { calls: 0, running: 0, most: 0, isHolding: true };
  const server = createServer((request, response) => {
    const row = request.url!.slice(1);
    if (row === "gate") {
      if (state.isHolding) held.push(response);
      else response.end();
      server.emit("held");
      return;
    }
    const answer = ++state.calls;
    tries.set(row, (tries.get(row) ?? 0) + 1);
    state.most = Math.max(state.most, ++state.running);
    server.emit(`call ${answer}`);
    setTimeout(() => {
      state.running--;
      response.writeHead(statusOf(row, tries.get(row)!)).end(String(answer));
    }, 10);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const release = (): void => {
    state.isHolding = false;
    for (const response of held) response.end();
  };
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server, state, tries, release };
}

it("pays once: after a bug in a later step, with new rows, other partitions and a torn journal", async () => {
  const { url, state } = await startService();
  const run = async (out: string, ...more: string[]) => {
    const before = state.calls;
    const args = ["--out", at(out), "--workers", "1", "--set", `url=${url}`, "--set", "version=1"];
    const { exitCode, stderr } = await fanfold(["run", job, at("in"), ...args, ...more]);
    return { exitCode, stderr, calls: state.calls - before };
  };
  writeRows(rowsUpTo(60));
  expect(await run("a", "--set", "bug=1")).toMatchObject({ exitCode: 1, calls: 60 });
  const [folder] = readdirSync(at(".fanfold-cache")).map((name) => at(`.fanfold-cache/${name}`));
  const journal = join(folder!, readdirSync(folder!).sort()[0]!);
  truncateSync(journal, readFileSync(journal).length - 1);
  truncateSync(join(folder!, "step.json"), 4);
  writeRows(rowsUpTo(70));
  const second = await run("b", "--reducers", "5", "--split-size", "100");
  expect(second, second.stderr).toMatchObject({ exitCode: 0, calls: 11 });
  expect(second.stderr).toContain("11 called, 59 cached, 0 retried");
  expect(second.stderr).not.toContain("has changed");
  expect(rowsIn("b")).toEqual(rowsUpTo(70));
  const listed = await fanfold(["cache", "--cache-dir", at(".fanfold-cache"), "--json"]);
  expect(JSON.parse(listed.stdout).steps).toMatchObject([{ step: "ask", version: "1", results: 70 }]);
  const third = await run("c", "--set", `url=${url}/`);
  expect(third).toMatchObject({ exitCode: 1, calls: 0 });
  expect(third.stderr).toContain('(url), has changed since results were cached for its version "1"');
});

it("retries a transient error before it skips a row, and leaves nothing behind without cache", async () => {
  const { url, tries } = await startService((row, count) => {
    if (row === "row3") return 400;
    return row === "row5" && count < 3 ? 429 : 200;
  });
  writeRows(rowsUpTo(8));
  const args = ["--out", at("out"), "--workers", "1", "--set", `url=${url}`, "--skip-bad-records", "1"];
  const { exitCode, stderr } = await fanfold(["run", job, at("in"), ...args]);
  expect(exitCode, stderr).toBe(0);
  expect(rowsIn("out")).toEqual(rowsUpTo(8).filter((row) => row !== "row3"));
  expect([tries.get("row3"), tries.get("row5")]).toEqual([1, 3]);
  expect(readdirSync(dir).sort()).toEqual(["in", "out"]);
  const skipped = readdirSync(at("out/_skipped")).map((name) =>
    JSON.parse(readFileSync(at(`out/_skipped/${name}`), "utf8")),
  );
  expect(skipped).toMatchObject([{ stage: "ask", key: "row3" }]);
});

it("keeps its limit and one answer per row while the leader and workers are killed", async () => {
  // The row fails only once, so it would get an answer if a later attempt asked again.
  const service = await startService((row, tries) => (row === "row7" && tries === 1 ? 400 : 200));
  const { url, server, state } = service;
  const rows = rowsUpTo(600);
  writeRows(rows);
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  const start = (name: string) => startWorker(name, replicas.urls, at(name), ["--slots", "1"]);
  const [first, second] = await Promise.all([start("w1"), start("w2")]);
  const [early, later, held] = ["call 100", "call 400", "held"].map((event) => once(server, event));
  const run = await patiently(() =>
    submitJob<AnyPipeline>(job, {
      coordinators: replicas.urls.split(","),
      token,
      key: "once",
      inputs: at("in"),
      out: at("out"),
      reducers: 4,
      splitBytes: 1_000,
      skipBadRecords: 1,
      params: { url, gate: `${url}/gate` },
    }),
  );
  await early;
  await replicas.kill(await replicas.leader());
  await later;
  first.child.kill("SIGKILL");
  await held;
  const paid = state.calls;
  // Every output of the step is lost now, after one reader has finished and before the other has begun.
  second.child.kill("SIGKILL");
  service.release();
  await start("w3");
  const { stages, counters, skippedRecords } = await run.result();
  expect(stages.find(({ name }) => name === "ask")).toMatchObject({ calls: { called: 600, cached: 0 } });
  expect(stages.find(({ name }) => name === "ask")!.remade).toBeGreaterThanOrEqual(4);
  expect(counters).toEqual({ answers: 600 - skippedRecords });
  expect(rowsIn("out")).toEqual(rows.filter((row) => skippedRecords === 0 || row !== "row7"));
  expect(outputLines(at("out/late"))).toEqual(outputLines(at("out/answers")));
  expect(state.most).toBe(6);
  expect(state.calls).toBe(paid);
  expect(paid).toBeLessThanOrEqual(600 + 3 * 6);
});
