/** Credentials that expire, disks that stop working, and clocks that differ. */
import { X509Certificate } from "node:crypto";
import { copyFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { fileURLToPath } from "node:url";
import { TokenSigner } from "@fanfold/transport";
import { expect, it, vi } from "vitest";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";

const dayMs = 24 * 3_600_000;

async function httpOf(worker: FanfoldProcess): Promise<string> {
  return `http://${(await worker.printed(/"url":"ws:\/\/([^"]+)","msg":"worker is up/))[1]}`;
}

async function readiness(origin: string): Promise<[number, string]> {
  const answer = await fetch(`${origin}/readyz`);
  return [answer.status, ((await answer.json()) as { status: string }).status];
}

async function metricsOf(origin: string): Promise<string> {
  return await (
    await fetch(`${origin}/metrics`, { headers: { authorization: `Bearer ${tokenFor("read-only", dayMs)}` } })
  ).text();
}

function tokenFor(role: "worker" | "read-only", ttlMs: number, nowMs = Date.now()): string {
  return new TokenSigner(token).create({ role, ttlMs, nowMs });
}

it("a worker warns of its token's end, is not ready after it, and comes back with a new one", async () => {
  const dir = tempFolder();
  const { url, process: coordinator } = await startCoordinator(join(dir, "c"));
  const file = join(dir, "token");
  writeFileSync(file, tokenFor("worker", 13 * dayMs));
  const worker = await startWorker("w1", url, join(dir, "w1"), ["--slots", "1", "--token-file", file]);
  const origin = await httpOf(worker);
  await worker.printed(/the token in \S+ expires at/);
  expect(await metricsOf(origin)).toMatch(/^fanfold_credentials_expiring 1$/m);

  writeFileSync(file, tokenFor("worker", dayMs, Date.now() - 2 * dayMs));
  await worker.printed(/the token in \S+ expired at/);
  expect(await readiness(origin)).toEqual([503, "its token has expired"]);

  writeFileSync(file, tokenFor("worker", 15 * dayMs));
  worker.child.kill("SIGHUP");
  await worker.printed(/the token was reloaded[\s\S]*the token was reloaded/);
  // It connects again with the new token, and has no leader until then.
  await expect.poll(() => readiness(origin), { timeout: 60_000 }).toEqual([200, "ok"]);
  expect(await metricsOf(origin)).toMatch(/^fanfold_credentials_expiring 0$/m);

  // Its next connection uses the token that is in the file.
  writeFileSync(file, tokenFor("worker", dayMs, Date.now() + 600_000));
  await worker.printed(/(the token was reloaded[\s\S]*){3}/);
  coordinator.child.kill("SIGKILL");
  await coordinator.finished;
  await startCoordinator(join(dir, "c"), Number(new URL(url).port));
  await worker.printed(
    /not valid yet: the clock there is \d+ s behind the time at which the token was created/,
  );
  expect(await readiness(origin)).toEqual([503, "refused by the coordinators"]);
  writeFileSync(file, tokenFor("worker", 30 * dayMs));
  while ((await readiness(origin))[0] !== 200) await new Promise((resolve) => setTimeout(resolve, 50));
});

it("a coordinator shows a renewed certificate without a restart, and keeps the old one while the key does not fit", async () => {
  const dir = tempFolder();
  const file = (name: string): string => join(dir, name);
  await fanfold(["certs", "create", "old", "new", "--dir", dir]);
  const tls = ["--tls-ca", file("ca.pem"), "--tls-cert", file("old.pem"), "--tls-key", file("old-key.pem")];
  const coordinator = new FanfoldProcess([
    "coordinator",
    "--listen",
    "127.0.0.1:0",
    "--data-dir",
    file("c"),
    ...tls,
  ]);
  const [, port] = await coordinator.printed(/"url":"wss:[^"]+:(\d+)"/);
  const shown = (): Promise<string> =>
    new Promise((resolve, reject) => {
      const socket = connect(
        { host: "127.0.0.1", port: Number(port), ca: readFileSync(file("ca.pem")) },
        () => {
          resolve(socket.getPeerCertificate().fingerprint256);
          socket.destroy();
        },
      ).once("error", reject);
    });
  const [before, after] = ["old.pem", "new.pem"].map(
    (name) => new X509Certificate(readFileSync(file(name))).fingerprint256,
  );
  copyFileSync(file("new.pem"), file("old.pem"));
  await coordinator.printed(/the credentials were not reloaded/);
  expect(await shown()).toBe(before);
  copyFileSync(file("new-key.pem"), file("old-key.pem"));
  await coordinator.printed(/the certificate was reloaded/);
  expect(await shown()).toBe(after);
  coordinator.child.kill("SIGHUP");
  await coordinator.printed(/SIGHUP: the credentials are unchanged/);
  // Certificates still identify callers.
  const asked = await fanfold(["jobs", "--coordinators", `wss://127.0.0.1:${port}`, ...tls], {
    env: { FANFOLD_TOKEN: "" },
  });
  expect(asked.exitCode, asked.stderr).toBe(0);
});

it("a worker that cannot write to its data folder says so, and is not ready meanwhile", async () => {
  const dir = tempFolder();
  const { url } = await startCoordinator(join(dir, "c"));
  const worker = await startWorker("w1", url, join(dir, "w1"), ["--slots", "1"]);
  // Permissions would not stop root. The worker's own file of that name is there for a moment now and then.
  await vi.waitFor(() => mkdirSync(join(dir, "w1", "write-test")), 60_000);
  await worker.printed(/this worker cannot run tasks: its data folder cannot be written/);
  expect(await readiness(await httpOf(worker))).toEqual([503, expect.stringContaining("cannot be written")]);
  rmSync(join(dir, "w1", "write-test"), { recursive: true });
  await worker.printed(/the data folder can be written again/);
  expect(await readiness(await httpOf(worker))).toEqual([200, "ok"]);
});

it("a clock that is off is named in the log, the overview, the metrics and the check", async () => {
  const dir = tempFolder();
  const { url, process: coordinator } = await startCoordinator(join(dir, "c"));
  const env = {
    NODE_OPTIONS: `--import ${new URL("../harness/fixtures/shifted-clock.mjs", import.meta.url)}`,
    CLOCK_SHIFT_MS: "-300000",
  };
  new FanfoldProcess(
    ["worker", "--name", "late", "--slots", "1", "--data-dir", join(dir, "w"), "--coordinators", url],
    { env },
  );
  await coordinator.printed(/the clock of worker late-\w+ is 30\d s behind/);
  expect((await fanfold(["cluster", "--coordinators", url])).stdout).toMatch(
    /late-\w+: its clock is 30\d s behind/,
  );
  expect((await fanfold(["cluster", "check", dir, "--coordinators", url])).stdout).toMatch(
    /problem: the clock of worker late-\w+ is (29|30)\d s behind/,
  );
  expect(await metricsOf(url.replace("ws:", "http:"))).toMatch(/^fanfold_clock_skew_seconds 30\d/m);
});

it("a new secret and a new authority are taken without a restart, and the old ones are refused", {
  tags: "breadth",
}, async () => {
  const dir = tempFolder();
  for (const set of ["old", "new"]) {
    await fanfold(["certs", "create", "a", "--secret", "--dir", join(dir, set)]);
    await fanfold(["certs", "create", "w1", "w2", "--role", "worker", "--dir", join(dir, set)]);
  }
  cpSync(join(dir, "old"), join(dir, "used"), { recursive: true });
  const tls = (name: string): string[] =>
    [
      ["ca", "ca"],
      ["cert", name],
      ["key", `${name}-key`],
    ].flatMap(([flag, file]) => [`--tls-${flag}`, join(dir, "used", `${file}.pem`)]);
  const start = (...args: string[]): FanfoldProcess =>
    new FanfoldProcess(args, { env: { FANFOLD_TOKEN: "" } });
  const secretOf = (set: string): string[] => ["--token-file", join(dir, set, "secret")];
  const coordinator = start(
    "coordinator",
    "--listen",
    "127.0.0.1:0",
    "--data-dir",
    join(dir, "a"),
    ...secretOf("used"),
    ...tls("a"),
  );
  const target = ["--coordinators", (await coordinator.printed(/"url":"(wss:[^"]+)"/))[1] ?? ""];
  const workers = ["w1", "w2"].map((name) =>
    start(
      "worker",
      "--name",
      name,
      "--slots",
      "1",
      "--network-shuffle",
      "--data-dir",
      join(dir, name),
      ...target,
      ...tls(name),
    ),
  );
  for (const worker of workers) await worker.printed(/worker is up/);
  writeFileSync(join(dir, "in.txt"), "x y x\n".repeat(4));
  const count = (set: string, out: string): ReturnType<typeof fanfold> =>
    fanfold([
      "submit",
      join(jobs, "word-count.ts"),
      join(dir, "in.txt"),
      "--split-size",
      "6",
      "--out",
      join(dir, out),
      "--json",
      ...target,
      ...secretOf(set),
      "--tls-ca",
      join(dir, "used", "ca.pem"),
    ]);
  expect((await count("old", "before")).exitCode).toBe(0);

  cpSync(join(dir, "new"), join(dir, "used"), { recursive: true });
  await coordinator.printed(/the secret was reloaded/);
  for (const daemon of [coordinator, ...workers]) await daemon.printed(/the certificate was reloaded/);
  await coordinator.printed(/(worker joined[\s\S]*){4}/);
  expect((await count("old", "refused")).stderr).toContain("UNAUTHORIZED");
  const { stdout } = await count("new", "after");
  expect(JSON.parse(stdout).stages).toMatchObject([{ failedAttempts: 0 }, { failedAttempts: 0 }]);
  expect(outputLines(join(dir, "after")).sort()).toEqual(["x\t8", "y\t4"]);
});

it.each([3_600_000, -40 * 24 * 3_600_000])(
  "workers fetch from each other while the leader's clock is off by %i ms",
  async (shiftMs) => {
    const dir = tempFolder();
    const preload = fileURLToPath(new URL("../harness/fixtures/shifted-clock.mjs", import.meta.url));
    const env = { NODE_OPTIONS: `--import=${preload}`, CLOCK_SHIFT_MS: String(shiftMs) };
    const coordinator = new FanfoldProcess(
      ["coordinator", "--listen", "127.0.0.1:0", "--data-dir", join(dir, "c")],
      { env },
    );
    const [, url = ""] = await coordinator.printed(/"url":"(ws:[^"]+)"/);
    await startWorker("w", url, join(dir, "w"), ["--slots", "1", "--network-shuffle"]);
    writeFileSync(join(dir, "in.txt"), "x y x\n");
    const job = [join(jobs, "word-count.ts"), join(dir, "in.txt"), "--out", join(dir, "out")];
    expect(await fanfold(["submit", ...job, "--coordinators", url])).toMatchObject({ exitCode: 0 });
    expect(outputLines(join(dir, "out")).sort()).toEqual(["x\t2", "y\t1"]);
  },
);
