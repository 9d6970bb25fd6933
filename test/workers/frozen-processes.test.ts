/** Processes that stop without closing their connections. The outputs would be right either way, so the repeated work is counted. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { startCoordinator, startWorker, tempFolder } from "../harness/fanfold-process.js";
import { NotedRounds } from "../harness/noted-rounds.js";
import { Replicas } from "../harness/replicas.js";

it("a loop whose leader is frozen in round 10 repeats nothing, though its workers and client know only that leader", async () => {
  const dir = tempFolder();
  const replicas = await Replicas.start(dir);
  const first = await replicas.leader();
  const workers = await Promise.all(
    ["w1", "w2"].map((name) => startWorker(name, first.url, join(dir, name), ["--slots", "1"])),
  );
  const job = await NotedRounds.start(join(dir, "job"), ["--coordinators", first.url]);
  // On a busy machine another may lead by now, and no worker would miss a frozen follower.
  const leader = await replicas.leader();
  leader.process.child.kill("SIGSTOP");
  for (const worker of workers) await worker.printed(/lost the coordinator/);
  expect(await job.finish()).toEqual([]);
});

it("a worker that was given up brings its outputs back, and only its running task is repeated", async () => {
  const dir = tempFolder();
  const coordinator = await startCoordinator(join(dir, "c"));
  const worker = await startWorker("w1", coordinator.url, join(dir, "w1"), ["--slots", "1"]);
  const job = await NotedRounds.start(join(dir, "job"), ["--coordinators", coordinator.url]);
  worker.child.kill("SIGSTOP");
  await coordinator.process.printed(/worker considered lost/);
  worker.child.kill("SIGCONT");
  await coordinator.process.printed(/worker joined[\s\S]*worker joined/);
  expect((await job.finish()).filter((round) => round !== 10)).toEqual([]);
});
