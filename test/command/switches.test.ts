/** `split-distinct` changes the steps of a pipeline, so workers with other switches than the client plan its job again. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import {
  FanfoldProcess,
  fanfold,
  outputLines,
  startCoordinator,
  tempFolder,
} from "../harness/fanfold-process.js";
import { itEach } from "../tags.js";

const off = { FANFOLD_OFF: "split-distinct" };
const on = { FANFOLD_OFF: "" };

const jobWith = (last: string) => `
  import { countDistinct, definePipeline, textLines } from "fanfold";
  export default definePipeline({
    name: "distinct-users",
    inputs: { lines: textLines() },
    plan: ({ lines }) => ({ users: lines.total("users", countDistinct()).map((n) => ${last}) }),
  });`;

itEach(
  [
    { client: off, others: on, options: [] },
    { client: on, others: off, options: [] },
    { client: off, others: on, options: ["--incremental"] },
  ],
  ({ options }) => options.length > 0,
)(
  "runs, replays and resumes a plan whose client had other switches: %j",
  async ({ client, others, options }) => {
    const dir = tempFolder();
    const [job, input, out] = [join(dir, "job.ts"), join(dir, "users.txt"), join(dir, "out")];
    const users = Array.from({ length: 500 }, (_, n) => `user ${(n * n) % 101}`);
    const expected = new Set(users).size;
    writeFileSync(input, users.join("\n"));
    const cluster = ["--coordinators", (await startCoordinator(join(dir, "c"))).url];
    const worker = new FanfoldProcess(["worker", ...cluster, "--data-dir", join(dir, "w")], { env: others });
    await worker.printed(/worker is up/);

    writeFileSync(job, jobWith('{ throw new Error("counted " + n + " users"); }'));
    const submit = ["submit", job, input, "--out", out, "--max-attempts", "1", ...cluster, ...options];
    expect((await fanfold(submit, { env: client })).stderr).toContain(`counted ${expected} users`);
    const [{ id, stages }] = JSON.parse((await fanfold(["jobs", "--json", ...cluster])).stdout);
    expect(stages.some(({ name }: { name: string }) => name === "values of users")).toBe(others === on);

    const replayed = await fanfold(["replay", id, `${stages.at(-1).name}.0`, ...cluster], { env: others });
    expect(replayed.stderr).toContain(`counted ${expected} users`);

    writeFileSync(job, jobWith("n"));
    const resumed = await fanfold(["resume", id, job, ...cluster], { env: others });
    expect(resumed.exitCode, resumed.stderr).toBe(0);
    expect(await fanfold(["wait", id, ...cluster])).toMatchObject({ exitCode: 0 });
    expect(outputLines(join(out, "users"))).toEqual([String(expected)]);
  },
);
