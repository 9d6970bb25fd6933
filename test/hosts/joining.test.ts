/** Seven machines with one command each and no shared home. One worker is behind NAT, and certificates are renewed meanwhile. */
import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { FanfoldProcess, outputLines, tempFolder } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { areAllWanted, HostNetwork, hostsProblem } from "./host-network.js";

const problem =
  hostsProblem ?? (spawnSync("nft", ["--version"]).status === 0 ? undefined : "nftables is missing");
if (problem !== undefined) notTested(`a worker behind NAT: ${problem}`);

/** `bash .ci/all hosts` gives certificates a minute, and holds the job until the first ones have expired. */
const lifeMs = areAllWanted ? 60_000 : 600_000;
const patiently = { timeout: 120_000, interval: 200 };
const files = 12;

/** Each map notes its host. The second one on the laptop, and all on other hosts, wait for the file `go`. */
const jobText = (dir: string): string => `import { appendFileSync, existsSync, readFileSync } from "node:fs";
  import { hostname } from "node:os";
  import { definePipeline, sum, textLines } from "fanfold";
  const dir = ${JSON.stringify(dir)};
  function noted(line: string) {
    const isFirst = hostname() === "laptop" && !readFileSync(dir + "/notes", "utf8").includes("laptop");
    appendFileSync(dir + "/notes", hostname() + " " + line + "\\n");
    while (!isFirst && !existsSync(dir + "/go")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    return { kind: Number(line) % 3, n: Number(line) };
  }
  export default definePipeline({ name: "sums", inputs: { lines: textLines() },
    plan: ({ lines }) => ({ sums: lines.map(noted).groupBy("kind", { n: sum("n") }).orderBy("kind") }) });`;

it.skipIf(problem !== undefined)(
  "a cluster made by invitations runs a pipeline with a laptop behind NAT, which is cut off half-way",
  async () => {
    const dir = tempFolder();
    const network = await HostNetwork.open(["a", "b", "c", "w1", "w2", "desk", "router"]);
    onTestFinished(() => network.close());
    const router = network.host("router");
    await network.addBehindNat("laptop", router);
    const start = (name: string, args: readonly string[], input = ""): FanfoldProcess => {
      const HOME = join(dir, name);
      mkdirSync(HOME, { recursive: true });
      const named = [
        "unshare",
        "--uts",
        "sh",
        "-c",
        'echo "$0" > /proc/sys/kernel/hostname && exec "$@"',
        name,
      ];
      const env = { HOME, FANFOLD_TOKEN: "", XDG_CONFIG_HOME: "", XDG_STATE_HOME: "" };
      const started = new FanfoldProcess(args, {
        through: [...network.host(name).namespace.through, ...named],
        cwd: HOME,
        env,
      });
      started.child.stdin?.end(input);
      return started;
    };
    const run = async (name: string, args: readonly string[], input = ""): Promise<string> => {
      const { exitCode, stdout, stderr } = await start(name, args, input).finished;
      expect(exitCode, stderr).toBe(0);
      return stdout;
    };
    const entry = [`${network.host("a").address}:7101`, "--token-file", "-"];
    const founder = start("a", [
      "cluster",
      "init",
      "--advertise",
      network.host("a").address,
      "--cert-ttl",
      `${lifeMs}ms`,
    ]);
    await founder.printed(/is listening/);
    const invite = (role: string, ...more: string[]): Promise<string> =>
      run("a", ["cluster", "invite", "--role", role, ...more]);
    const [coordinator, worker] = [await invite("coordinator", "--uses", "2"), await invite("worker")];
    await Promise.all([
      ...["b", "c"].map((name) => start(name, ["join", ...entry], coordinator).printed(/is now a member/)),
      ...["w1", "w2", "laptop"].map((name) =>
        start(name, ["join", ...entry, "--slots", "1"], worker).printed(/worker is up/),
      ),
    ]);
    await run("desk", ["login", ...entry], await invite("client"));
    const joinedMs = Date.now();

    mkdirSync(join(dir, "in"));
    for (let n = 0; n < files; n += 1) writeFileSync(join(dir, "in", `${n}.txt`), `${n + 10}\n`);
    writeFileSync(join(dir, "notes"), "");
    writeFileSync(join(dir, "job.ts"), jobText(dir));
    const notes = (): string[] => readFileSync(join(dir, "notes"), "utf8").split("\n").slice(0, -1);
    const submit = (out: string): FanfoldProcess =>
      start("desk", [
        "submit",
        join(dir, "job.ts"),
        join(dir, "in"),
        "--out",
        join(dir, out),
        "--split-size",
        "3",
        "--no-backups",
        "--reducers",
        "3",
      ]);
    const submitted = submit("out");
    await expect.poll(() => notes().filter((note) => note.startsWith("laptop")), patiently).toHaveLength(2);
    const view = async (): Promise<unknown> => {
      const { replicas, workers } = JSON.parse(await run("desk", ["cluster", "--json"])) as {
        replicas: unknown[];
        workers: { name: string; isEdge?: boolean }[];
      };
      return [replicas.length, workers.filter(({ isEdge }) => isEdge).map(({ name }) => name)];
    };
    // A new leader lists the workers only as they come back.
    await expect.poll(view, patiently).toEqual([3, ["laptop"]]);
    if (areAllWanted) {
      await expect.poll(() => Date.now(), patiently).toBeGreaterThan(joinedMs + lifeMs + 2_000);
      for (const [name, role] of [
        ["c", "coordinator"],
        ["laptop", "worker"],
      ] as const) {
        const { validTo } = new X509Certificate(
          readFileSync(join(dir, name, ".local/state/fanfold", role, "credentials/cert.pem")),
        );
        expect(Date.parse(validTo)).toBeGreaterThan(Date.now());
      }
    }

    router.exec([
      "nft",
      "table ip cut { chain through { type filter hook forward priority 0; policy drop; }; }",
    ]);
    writeFileSync(join(dir, "go"), "");
    const { exitCode, stderr } = await submitted.finished;
    expect(exitCode, stderr).toBe(0);
    // 12 + 15 + 18 + 21, and so on.
    expect(outputLines(join(dir, "out", "sums")).map((line) => JSON.parse(line))).toEqual([
      { kind: 0, n: 66 },
      { kind: 1, n: 58 },
      { kind: 2, n: 62 },
    ]);
    // Only the task that was running on the laptop has run twice. The output of its first one was elsewhere already.
    const lines = notes().map((note) => note.split(" ")[1]);
    const second = notes()
      .filter((note) => note.startsWith("laptop"))[1]
      ?.split(" ")[1];
    expect(lines.filter((line, at) => lines.indexOf(line) !== at)).toEqual([second]);
    expect(existsSync(join(dir, "laptop", ".local/state/fanfold/worker/credentials/secret"))).toBe(false);
  },
  300_000,
);
