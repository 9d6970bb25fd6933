/** Clusters with invitations: the commands of `docs/joining.md`, and each line on thieves in `docs/security.md`. */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { clientCodec, frameBytesMax } from "@fanfold/protocol";
import { dial } from "@fanfold/transport";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import {
  FanfoldProcess,
  type Finished,
  fanfold,
  jobs,
  outputLines,
  tempFolder,
} from "../harness/fanfold-process.js";

let dir: string;

beforeEach(() => {
  dir = tempFolder();
  writeFileSync(join(dir, "in.txt"), "x y x\n");
});

/** Each machine has a home of its own. */
function placeOf(machine: string): { cwd: string; env: NodeJS.ProcessEnv } {
  const HOME = join(dir, machine);
  mkdirSync(HOME, { recursive: true });
  return { cwd: HOME, env: { HOME, FANFOLD_TOKEN: "", XDG_CONFIG_HOME: "", XDG_STATE_HOME: "" } };
}

function run(machine: string, args: readonly string[], input = ""): Promise<Finished> {
  return fanfold(args, { ...placeOf(machine), input });
}

async function succeed(machine: string, args: readonly string[], input = ""): Promise<string> {
  const { exitCode, stdout, stderr } = await run(machine, args, input);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function start(
  machine: string,
  args: readonly string[],
  until: RegExp,
  input = "",
): Promise<FanfoldProcess> {
  const started = new FanfoldProcess(args, placeOf(machine));
  started.child.stdin?.end(input);
  await started.printed(until);
  return started;
}

const count = (out: string): string[] => [
  "submit",
  join(jobs, "word-count.ts"),
  join(dir, "in.txt"),
  "--out",
  join(dir, out),
];

it("runs the commands of the manual, and goes on without the founder and after a restart", async () => {
  const page = readFileSync(new URL("../../docs/joining.md", import.meta.url), "utf8");
  const ports = await freePorts(3);
  const daemons = new Map<string, FanfoldProcess>();
  let invitation = "";
  for (const [, line = "", machine = ""] of page.matchAll(/^fanfold (.*?) +# on (\w+)/gm)) {
    const args = line
      .replace(/([abc])\.example:7101/g, (_, id: string) => `127.0.0.1:${ports["abc".indexOf(id)]}`)
      .split(" ");
    if (args[0] === "join" || args[1] === "init")
      daemons.set(
        machine,
        await start(
          machine,
          args,
          machine === "a" ? /is listening/ : /worker is up|is now a member/,
          invitation,
        ),
      );
    else if (args[1] === "invite") invitation = await succeed(machine, args);
    else await succeed(machine, args, invitation);
  }
  expect([...daemons.keys()]).toEqual(["a", "w", "b", "c"]);
  for (const machine of ["a", "w"]) {
    daemons.get(machine)?.child.kill("SIGKILL");
    await daemons.get(machine)?.finished;
  }
  await start("w", ["join"], /worker is up/);
  const bob = await succeed("b", ["cluster", "invite", "--role", "client", "--name", "bob"]);
  await succeed("bob", ["login", `127.0.0.1:${ports[2]}`, "--token-file", "-"], bob);
  await succeed("bob", count("out"));
  expect(outputLines(join(dir, "out")).sort()).toEqual(["x\t2", "y\t1"]);
  expect(
    (await run("desk", ["jobs", "--coordinators", `127.0.0.1:${ports[0]},127.0.0.1:${ports[1]}`])).exitCode,
  ).toBe(3);
}, 120_000);

it("gives an invitation, a worker and a person their role and no more, and revokes one at a time", async () => {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const coordinator = await start("a", ["cluster", "init", "--advertise", address], /is listening/);
  const invite = async (...args: string[]): Promise<string> =>
    (await succeed("a", ["cluster", "invite", ...args])).trim();
  const enter = (verb: string, name: string): string[] => [
    verb,
    address,
    "--token-file",
    "-",
    "--name",
    name,
  ];
  const refusal = async (name: string, invitation: string): Promise<string> =>
    (await run("thief", enter("login", name), invitation)).stderr;
  const expired = await invite("--role", "client", "--ttl", "1ms");
  const people = await invite("--role", "client", "--uses", "2");
  const workers = await invite();

  await succeed("alice", enter("login", "alice"), people);
  expect(await refusal("alice", people)).toContain("A client named alice already exists");
  expect(await refusal("admin", people)).toContain("reserved");
  await succeed("bob", enter("login", "bob"), people);
  expect(await refusal("eve", people)).toContain("reached its limit of uses");
  for (const role of ["client", "read-only"]) {
    const single = await invite("--role", role);
    await succeed(role, enter("login", "guest"), single);
    await succeed("a", ["cluster", "revoke", "guest", "--role", role]);
    expect(await refusal("guest2", single)).toContain("--uses allows several");
  }
  await invite("--role", "coordinator");
  const { invitations } = JSON.parse(await succeed("a", ["cluster", "invitations", "--json"]));
  expect(invitations).toContainEqual(expect.objectContaining({ role: "coordinator", usesLeft: 1 }));
  expect(invitations).toContainEqual(expect.objectContaining({ role: "worker", usesLeft: null }));
  expect(await refusal("eve", expired)).toContain("has expired");
  expect(
    await refusal("eve", workers.replace(/.{43}$/, "A".repeat(43)).replace("worker", "client")),
  ).toContain("uses a different certificate authority");
  const raised = await run("thief", enter("join", "evil"), workers.replace("worker", "coordinator"));
  expect(raised.stderr).toContain("it is for a worker");

  // A client controls only its own jobs.
  const jobId = (await succeed("alice", [...count("out"), "--detach"])).trim();
  expect(await run("bob", ["cancel", jobId])).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining("belongs to alice"),
  });
  expect((await run("bob", ["cluster", "invite"])).stderr).toContain("UNAUTHORIZED");
  await succeed("a", ["pause", jobId]);
  expect(JSON.parse(await succeed("bob", ["jobs", "--json"]))).toMatchObject([
    { owner: "alice", stoppedBy: "admin" },
  ]);

  const worker = await start("w", [...enter("join", "w1"), "--slots", "1"], /worker is up/, workers);
  const logins = join(dir, "bob/.config/fanfold/logins");
  const folders = {
    worker: join(dir, "w/.local/state/fanfold/worker/credentials"),
    bob: join(logins, readdirSync(logins)[0] ?? ""),
  };
  const tlsOf = (folder: string): { ca: string; cert: string; key: string } => {
    const [ca = "", cert = "", key = ""] = ["ca", "cert", "key"].map((name) =>
      readFileSync(join(folder, `${name}.pem`), "utf8"),
    );
    return { ca, cert, key };
  };
  const post = (path: string, options: object, body: object = {}): Promise<[number | undefined, string]> =>
    new Promise((resolve, reject) => {
      request(
        `https://${address}${path}`,
        { method: "POST", agent: false, ca: tlsOf(folders.bob).ca, ...options },
        (response) => text(response).then((answer) => resolve([response.statusCode, answer]), reject),
      )
        .on("error", reject)
        .end(JSON.stringify(body));
    });
  const opens = (folder: string, path: string): Promise<boolean> =>
    dial({ url: `wss://${address}`, path, token: "", frameBytesMax, tls: tlsOf(folder) }, clientCodec, {
      onMessage: () => undefined,
      onClose: () => undefined,
    }).then(
      (link) => link.close("done") === undefined,
      () => false,
    );
  const paths = ["/v1/client", "/v1/worker", "/v1/replica"];
  expect(await Promise.all(paths.map((path) => opens(folders.worker, path)))).toEqual([false, true, false]);
  expect(await Promise.all(paths.map((path) => opens(folders.bob, path)))).toEqual([true, false, false]);
  expect((await post("/v1/token", tlsOf(folders.worker), { role: "read-only", ttlMs: 60_000 }))[0]).toBe(401);
  expect((await post("/v1/token", tlsOf(folders.bob), { role: "coordinator", ttlMs: 60_000 }))[0]).toBe(401);
  expect(readdirSync(folders.worker).sort()).toEqual(["ca.pem", "cert.pem", "identity.json", "key.pem"]);
  expect(new X509Certificate(tlsOf(folders.worker).cert).checkHost("w1")).toBeUndefined();
  const chain = join(folders.worker, "cert.pem");
  execFileSync("openssl", [
    "verify",
    "-x509_strict",
    "-CAfile",
    join(folders.worker, "ca.pem"),
    "-untrusted",
    chain,
    chain,
  ]);

  // A worker that poses as a coordinator gets no invitation.
  const heard: string[] = [];
  const impostor = createServer(tlsOf(folders.worker), ({ url = "" }) => heard.push(url)).listen(
    0,
    "127.0.0.1",
  );
  onTestFinished(() => void impostor.close());
  await new Promise((resolve) => impostor.once("listening", resolve));
  const fooled = await run(
    "thief",
    ["login", `127.0.0.1:${(impostor.address() as AddressInfo).port}`, "--token-file", "-"],
    people,
  );
  expect([fooled.stderr, heard]).toEqual([expect.stringContaining("not a coordinator"), []]);

  const bearer = {
    headers: {
      authorization: `Bearer ${(await succeed("bob", ["token", "create", "--role", "client"])).trim()}`,
    },
  };
  expect(await post(`/v1/jobs/${jobId}/resume`, bearer)).toEqual([
    403,
    expect.stringContaining("you are bob"),
  ]);
  const waiting = await start("bob", ["events", "--follow"], /paused by admin/);
  await succeed("a", ["cluster", "revoke", "bob"]);
  expect((await waiting.finished).stderr).toContain("revoked");
  expect((await post(`/v1/jobs/${jobId}/resume`, bearer))[0]).toBe(401);
  expect((await post("/v1/renew", tlsOf(folders.bob)))[0]).toBe(401);
  await succeed("alice", ["resume", jobId]);
  await coordinator.printed(/submitted by alice[\s\S]*paused by admin/);
  await succeed("a", ["cluster", "revoke", "w1"]);
  await worker.printed(/it was revoked/);

  const [, , id = "", secret = ""] = workers.split(".");
  await succeed("a", ["cluster", "revoke", id]);
  rmSync(join(dir, "thief"), { recursive: true });
  expect((await run("thief", enter("join", "w2"), workers)).stderr).toContain("was revoked");
  const publicKey = new X509Certificate(tlsOf(folders.bob).cert).publicKey.export({
    type: "spki",
    format: "pem",
  });
  const guess = { invitation: id, secret: `${secret}x`, name: "eve", isNameChosen: true, publicKey };
  const answers = await Promise.all(Array.from({ length: 25 }, () => post("/v1/join", {}, guess)));
  expect(new Set(answers.map(([status]) => status))).toEqual(new Set([403, 429]));
  expect(answers.filter(([status]) => status === 403).length).toBeLessThanOrEqual(20);
}, 180_000);
