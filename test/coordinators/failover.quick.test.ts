import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { startWorker } from "../harness/fanfold-process.js";
import { Replicas } from "../harness/replicas.js";
import { dir, expectSuccess, submitSlowly } from "./slow-job.js";

describe("three coordinators", () => {
  it("go on with a job when the leader is killed in the middle of it, and keep what was finished", async () => {
    const replicas = await Replicas.start(dir);
    await startWorker("w1", replicas.urls, join(dir, "w1"), ["--slots", "2"]);
    const submitted = submitSlowly(replicas);
    await submitted.printed(/a hundred records in process/);
    const leader = await replicas.leader();
    await replicas.kill(leader);
    await expectSuccess(submitted);
    expect((await replicas.leader()).id).not.toBe(leader.id);
    // Asked again: a replica that answers late on a busy machine counts as away for a moment.
    while ((await replicas.view()).toleratedFailures !== 0);
  });
});
