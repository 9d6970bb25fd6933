/** Programs that embed Fanfold, and programs that jobs start. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { runJob } from "fanfold";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";

const library = JSON.stringify(fileURLToPath(new URL("../../dist/index.js", import.meta.url)));
let dir: string;

beforeEach(() => {
  dir = tempFolder();
});

function saved(name: string, code: string): string {
  writeFileSync(join(dir, name), code);
  return join(dir, name);
}

const jobWith = (steps: string, before = ""): string =>
  saved(
    "job.mjs",
    `import { definePipeline, range } from "fanfold"; ${before}
    export default definePipeline({ name: "n", inputs: { n: range(1) }, plan: ({ n }) => ({ n: n.${steps} }) });`,
  );

it("a cluster runs jobs after its working directory is removed", () => {
  jobWith("map(() => typeof process.cwd())");
  mkdirSync(join(dir, "gone"));
  const program = saved(
    "program.mjs",
    `import { rmdirSync } from "node:fs";
    import { LocalCluster, runJob } from ${library};
    process.chdir("gone");
    const cluster = await LocalCluster.start({ workers: 1 });
    process.chdir("..");
    rmdirSync("gone");
    for (const _ of [1, 2, 3]) for await (const row of (await runJob("job.mjs", { cluster })).output()) console.log(row);
    await cluster.close();`,
  );
  const { stdout, stderr } = spawnSync(process.execPath, [program], { cwd: dir, encoding: "utf8" });
  expect(stdout, stderr).toBe("string\n".repeat(3));
});

it("a program that has bundled Fanfold is told to leave it external", async () => {
  jobWith("map(String)");
  const program = saved(
    "program.mjs",
    `import { runJob, submitJob } from ${library};
    const tell = (error) => console.log(error.message);
    await runJob("job.mjs", {}).catch(tell);
    await submitJob("job.mjs", { coordinators: [], token: "t" }).catch(tell);`,
  );
  const outfile = join(dir, "dist/program.mjs");
  await build({
    entryPoints: [program],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    packages: "external",
    logLevel: "error",
  });
  const { stdout, stderr } = spawnSync(process.execPath, [outfile], { cwd: dir, env: {}, encoding: "utf8" });
  expect(stdout.match(/bundled .* external/g), stdout + stderr).toHaveLength(2);
});

it("a program that a sink's commit starts outlives the job, unlike one of prepare", async () => {
  const sockets: Socket[] = [];
  const server = createServer({ pauseOnConnect: true }, (socket) => sockets.push(socket)).listen(
    0,
    "127.0.0.1",
  );
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const start = `import { spawn } from "node:child_process"; import { once } from "node:events"; import { connect } from "node:net";
    async function echo() {
      const socket = connect(${(server.address() as AddressInfo).port}, "127.0.0.1");
      await once(socket, "connect");
      spawn("cat", { stdio: [socket, socket, "ignore"] });
    }`;
  const run = await runJob(jobWith("write({ prepare: echo, commit: echo, abort() {} })", start), {
    workers: 1,
  });
  await run.result().finally(() => run.close());
  expect(await text(sockets[0]!)).toBe("");
  expect(await text(sockets[1]!.end("alive"))).toBe("alive");
});
