/** A job with native packages and a model, on workers that see neither the client's folder nor its `node_modules`. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ArchiveBuilder } from "@fanfold/worker";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { PackageTree } from "../../packages/fanfold/src/submission/package-tree.js";
import { FanfoldProcess, fanfold, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";
import { installEnvironment } from "../isolation/environment.js";
import { install, type } from "../npm.js";
import { notTested } from "../oracles.js";
import { isSample } from "../sweeps.js";
import { closeNetworks, desk, Fleet } from "./fleet.js";
import { HostNetwork, hostsProblem } from "./host-network.js";
import { linearModel } from "./onnx-model.js";

afterEach(closeNetworks);

if (hostsProblem !== undefined) notTested(`packages and files that are sent with a job: ${hostsProblem}`);

const job = `import { fileURLToPath } from "node:url";
  import { definePipeline, textLines } from "fanfold";
  import { InferenceSession, Tensor } from "onnxruntime-node";
  import sharp from "sharp";
  const model = fileURLToPath(new URL("../models/grey.onnx", import.meta.url));
  async function score(background: string) {
    const png = await sharp({ create: { width: 8, height: 8, channels: 3, background } }).png().toBuffer();
    const x = new Tensor(Float32Array.from(await sharp(png).resize(1, 1).raw().toBuffer()), [1, 3]);
    return (await (await InferenceSession.create(model)).run({ x })).y.data[0];
  }
  export default definePipeline({ name: "scores", inputs: { colours: textLines() },
    plan: ({ colours }) => ({ scores: colours.mapAsync("score", score) }) });`;

function project(packages: string): string {
  const dir = tempFolder();
  writeFileSync(join(dir, "package.json"), "{}");
  install(`npm install --ignore-scripts ${packages}`, dir);
  return dir;
}

describe.skipIf(hostsProblem !== undefined)("a job on other hosts", { timeout: 900_000 }, () => {
  it("runs sharp and an ONNX model, and a second run sends nothing again", async () => {
    const dir = project("sharp@0.34 onnxruntime-node@1");
    // Only a full run sends all 300 MB, most of which are for other platforms.
    if (isSample)
      type("rm -r node_modules/onnxruntime-node/bin/*/darwin node_modules/onnxruntime-node/bin/*/win32", dir);
    for (const folder of ["src", "models"]) mkdirSync(join(dir, folder));
    writeFileSync(join(dir, "src/job.ts"), job);
    writeFileSync(join(dir, "models/grey.onnx"), linearModel([1, 10, 100]));
    const fleet = await Fleet.start({
      coordinators: ["a"],
      workers: ["w1", "edge"],
      slots: 1,
      hidden: dir,
      edge: ["edge"],
    });
    writeFileSync(join(fleet.dir, "in"), "#010203\n#090807\n");
    /** The bytes that a host has sent and received. */
    const traffic = (): number[] =>
      [desk, "w1", "edge"].map((name) => {
        const devices = readFileSync(`/proc/${fleet.network.host(name).namespace.child.pid}/net/dev`, "utf8");
        const rows = devices
          .split("\n")
          .slice(2)
          .map((line) => line.trim().split(/\s+/));
        return rows
          .filter(([device]) => device && device !== "lo:")
          .reduce((sum, row) => sum + Number(row[1]) + Number(row[9]), 0);
      });
    const mibOf = async (out: string, worker: string): Promise<number[]> => {
      const before = traffic();
      const args = [
        join(dir, "src/job.ts"),
        join(fleet.dir, "in"),
        "--out",
        join(fleet.dir, out),
        "--file",
        join(dir, "models"),
      ];
      const { exitCode, stderr } = await fleet.network
        .host(desk)
        .run(["submit", ...args, "--needs", worker, "--reducers", "1", ...fleet.at()]);
      expect(exitCode, stderr).toBe(0);
      expect(outputLines(join(fleet.dir, out, "scores"))).toEqual(["321", "789"]);
      return traffic().map((bytes, at) => Math.floor((bytes - before[at]!) / 2 ** 20));
    };
    const [sent, received] = await mibOf("first", "w1");
    expect(Math.min(sent!, received!)).toBeGreaterThan(20);
    expect((await mibOf("at the edge", "edge")).slice(0, 2)).toEqual([0, 0]);
    expect(await mibOf("again", "w1")).toEqual([0, 0, 0]);
    expect(readdirSync(`/proc/${fleet.process("w1").child.pid}/root${dir}`)).toEqual([]);
  });

  it("is refused if its secret would cross the network without TLS", async () => {
    const [dir, network] = [tempFolder(), await HostNetwork.open(["a", "b"])];
    try {
      const [a, b] = [network.host("a"), network.host("b")];
      const at = ["--coordinators", `ws://${a.address}:7101`];
      await a
        .start([
          "coordinator",
          "--listen",
          "0.0.0.0:7101",
          "--advertise",
          `${a.address}:7101`,
          "--insecure",
          "--data-dir",
          join(dir, "a"),
        ])
        .printed(/"leading"/);
      await new FanfoldProcess(["worker", "--slots", "1", "--data-dir", join(dir, "b"), ...at], {
        through: b.namespace.through,
      }).printed(/worker is up/);
      writeFileSync(join(dir, "in"), "word\n");
      const submit = [
        "submit",
        join(jobs, "word-count.ts"),
        join(dir, "in"),
        "--out",
        join(dir, "out"),
        "--secret",
        "KEY",
      ];
      const env = { KEY: "a value" };
      const remote = await fanfold([...submit, ...at], { env, through: b.namespace.through });
      expect(remote.stderr).toContain("Secrets need TLS");
      const local = await fanfold([...submit, "--coordinators", "ws://127.0.0.1:7101"], {
        env,
        through: a.namespace.through,
      });
      expect(local.stderr).toContain("whose connection to the leader has no TLS");
    } finally {
      await network.close();
    }
  });
});

it("fetches the binaries of sharp for workers of another platform", async () => {
  const dir = project("sharp@0.34");
  const archive = new ArchiveBuilder({ bytes: 0, files: 0 });
  const tree = new PackageTree(archive, { platforms: ["linux-arm64-musl"], project: dir, dir });
  for (const [name, value] of Object.entries(installEnvironment)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  await tree.add("sharp", join(dir, "node_modules/sharp"), false);
  const binaries = archive.files.filter(({ path }) => /\.node$|\.so\b/.test(path));
  expect(binaries.map(({ path }) => /@img\/([^/]+)/.exec(path)?.[1]).sort()).toEqual([
    "sharp-libvips-linuxmusl-arm64",
    "sharp-linuxmusl-arm64",
  ]);
  // The ELF header names the machine: 183 is AArch64.
  for (const { source } of binaries) expect(readFileSync(source).readUInt16LE(18)).toBe(183);
});
