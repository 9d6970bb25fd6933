/** Daemons of a cluster with invitations, over their life: wrong clocks, renewals, revocation, restore and health checks. */
// @module-tag breadth
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import { FanfoldProcess, fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";
import { canFakeTime, clockShiftedBy } from "../harness/other-date.js";

let dir: string;
let address: string;

beforeEach(async () => {
  dir = tempFolder();
  address = `127.0.0.1:${(await freePorts(1))[0]}`;
});

const placeOf = (env: NodeJS.ProcessEnv = {}) => ({
  cwd: dir,
  env: { HOME: dir, FANFOLD_TOKEN: "", XDG_CONFIG_HOME: "", XDG_STATE_HOME: "", ...env },
});

async function succeed(line: string, env?: NodeJS.ProcessEnv): Promise<string> {
  const { exitCode, stdout, stderr } = await fanfold(line.split(" "), placeOf(env));
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function start(line: string, env?: NodeJS.ProcessEnv): Promise<FanfoldProcess> {
  const started = new FanfoldProcess(line.split(" "), placeOf(env));
  await started.printed(/"leading"|worker is up/);
  return started;
}

const init = (more = "") => start(`cluster init --name a --advertise ${address} --data-dir a${more}`);

async function startWorker(): Promise<FanfoldProcess> {
  writeFileSync(join(dir, "invitation"), await succeed("cluster invite"));
  return await start(`join ${address} --token-file invitation --name w --data-dir w --slots 1`);
}

async function stop({ child, finished }: FanfoldProcess): Promise<string> {
  child.kill("SIGTERM");
  return (await finished).stderr;
}

it.skipIf(!canFakeTime)(
  "a coordinator replaces a certificate that it made with a wrong clock, or that is gone",
  async () => {
    const certificate = join(dir, "a/credentials/cert.pem");
    await stop(await init());
    const first = readFileSync(certificate, "utf8");
    await stop(await start("join --data-dir a", clockShiftedBy(70 * 24 * 3_600_000)));
    expect(readFileSync(certificate, "utf8")).not.toBe(first);
    for (const _start of ["after the wrong clock", "without a certificate"]) {
      const coordinator = await start("join --data-dir a");
      await succeed("jobs");
      await stop(coordinator);
      rmSync(certificate);
    }
  },
);

it("a restored coordinator logs its operator in, who can then invite the others", async () => {
  const coordinator = await init();
  await succeed("cluster backup --out backup");
  cpSync(join(dir, "a/credentials"), join(dir, "kept"), { recursive: true });
  await stop(coordinator);
  rmSync(join(dir, "a"), { recursive: true });
  const restore = "cluster restore backup --credentials kept --data-dir new --id";
  expect((await fanfold(`${restore} b`.split(" "), placeOf())).stderr).toContain("Add --id a");
  expect(await succeed(`${restore} a`)).toContain("fanfold join --data-dir");
  await start("join --data-dir new");
  expect(await succeed("cluster invite --role coordinator")).not.toBe("");
});

it("the health check finds each daemon by its data folder, and a revoked worker leaves at once", async () => {
  await init();
  const worker = await startWorker();
  const stranger = { HOME: tempFolder() };
  for (const folder of ["a", "w"])
    expect(await succeed(`health --data-dir ${folder}`, stranger)).toBe("ok\n");
  expect(await succeed(`health https://${address}/readyz`)).toBe("ok\n");

  writeFileSync(join(dir, "in.txt"), "a\n");
  cpSync(join(jobs, "late-reduce.ts"), join(dir, "job.ts"));
  await succeed("submit job.ts in.txt --out out --detach");
  await expect.poll(() => succeed("events"), { timeout: 60_000 }).toContain("is done");
  await succeed("cluster revoke w");
  await worker.printed(/UNAUTHORIZED/);
  expect(await stop(worker)).not.toContain("the drain timeout expired");
  expect((await fanfold(["health", "--data-dir", "w"], placeOf())).exitCode).toBe(3);
});

it("a revoked worker that is given a new invitation asks for an empty folder, and a valid one restarts", async () => {
  const coordinator = await init();
  await stop(await startWorker());
  const line = `join ${address} --token-file invitation --slots 1 --data-dir`;
  await stop(coordinator);
  const waiting = new FanfoldProcess(`${line} w`.split(" "), placeOf());
  await waiting.printed(/worker is connecting/);
  await start("join --data-dir a");
  await waiting.printed(/worker is up/);
  await stop(waiting);
  await stop(await start(`${line} w`));

  await succeed("cluster revoke w");
  writeFileSync(join(dir, "invitation"), await succeed("cluster invite --name w"));
  const refused = await fanfold(`${line} w`.split(" "), placeOf());
  expect(refused.exitCode).not.toBe(0);
  expect(refused.stderr).toMatch(/already joined as w.*revoked.*use an empty --data-dir/);
  await start(`${line} empty`);
});

it("a worker changes to a new connection when its certificate is renewed, without losing the old one first", async () => {
  const coordinator = await init(" --cert-ttl 20s");
  const worker = await startWorker();
  await worker.printed(/the certificate was reloaded/);
  await coordinator.printed(/worker joined[\s\S]*worker joined/);
  expect(await stop(coordinator)).not.toMatch(/link lost|considered lost/);
});
