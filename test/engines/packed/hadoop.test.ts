/** Packed jobs on a real YARN, in cluster deploy mode. The client exits as soon as YARN has accepted the application. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pythonAnswers } from "../../../packages/formats/test/python.js";
import { fanfold } from "../../harness/fanfold-process.js";
import { hostsProblem } from "../../hosts/host-network.js";
import { notTested } from "../../oracles.js";
import { HadoopCluster } from "../hadoop/hadoop-cluster.js";
import { asConf, sparkEnv } from "../spark-cluster.js";
import { filesBelow, submit } from "./submit.js";

const jars = fileURLToPath(new URL("../../../.fanfold/hadoop", import.meta.url));
const problem = existsSync(jars) ? hostsProblem : "its programs are not here: run bash .ci/all hadoop";
if (problem !== undefined) notTested(`packed jobs on YARN. ${problem}`);

const idsOf = pythonAnswers<string, number[]>(`
from deltalake import DeltaTable
def answer(path):
    return sorted(DeltaTable(path).to_pyarrow_table()["id"].to_pylist())`);

const job = `import { csv, delta, from, newFiles } from "fanfold";
const fields = { id: "int32" };
export default ({ path, isLoad, refused }) =>
  from(path, isLoad ? newFiles(csv({ fields })) : csv({ fields }))
    .filter(({ id }) => {
      if (String(id) === String(refused)) throw new Error("this order is damaged");
      return true;
    })
    .distinct()
    .write(delta({ fields }));`;

/** Kills the driver's container, once, at a call that places a file of the table. */
const killer = `const fs = require("node:fs");
const { KILL_MARK: mark, KILL_AT: at } = process.env;
const kill = (now) => {
  if (now !== at || fs.existsSync(mark)) return;
  fs.writeFileSync(mark, "");
  process.kill(0, "SIGKILL");
};
const isEntry = (path) => /_delta_log\\/\\d+\\.json$/.test(path);
for (const [owner, name] of [[fs, "renameSync"], [fs.promises, "rename"]]) {
  const own = owner[name];
  owner[name] = (from, to) => (/\\.parquet$/.test(to) && kill("before"), own(from, to));
}
const { link } = fs.promises;
fs.promises.link = async (from, to) => {
  if (isEntry(to)) kill("during");
  await link(from, to);
  if (isEntry(to)) kill("after");
};`;

interface Application {
  readonly finalStatus: string;
  readonly diagnostics: string;
  readonly amContainerLogs: string;
}

describe.skipIf(problem !== undefined)("a packed job on YARN", { timeout: 900_000 }, () => {
  let dir: string;
  let cluster: HadoopCluster;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-yarn-"));
    writeFileSync(join(dir, "job.mjs"), job);
    writeFileSync(join(dir, "killer.cjs"), killer);
    expect(await fanfold(["pack", "job.mjs", "--out", "app"], { cwd: dir })).toMatchObject({ exitCode: 0 });
    cluster = await HadoopCluster.start(join(dir, "hadoop"), jars);
  }, 300_000);

  afterAll(async () => {
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  }, 60_000);

  function addOrders(folder: string, ids: readonly number[]): string {
    mkdirSync(join(dir, folder), { recursive: true });
    writeFileSync(join(dir, folder, `${ids[0]}.csv`), ["id", ...ids, ""].join("\n"));
    return `--set=path=${join(dir, folder)}`;
  }

  async function run(args: readonly string[], ...more: readonly string[]): Promise<Application> {
    const python = sparkEnv.PYSPARK_PYTHON;
    const lib = join(dirname(dirname(python)), "lib");
    const settings = [
      `spark.yarn.jars=local:${join(lib, readdirSync(lib)[0]!, "site-packages/pyspark/jars")}/*`,
      ...[
        "spark.yarn.submit.waitAppCompletion=false",
        "spark.ui.enabled=false",
        "spark.executor.instances=1",
      ],
      ...["driver", "executor"].flatMap((role) => [
        `spark.${role}.memory=512m`,
        `spark.${role}.extraJavaOptions=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC`,
      ]),
      ...["yarn.appMasterEnv", "executorEnv"].map((role) => `spark.${role}.SPARK_LOCAL_IP=127.0.0.1`),
      `spark.pyspark.python=${python}`,
      ...more,
    ];
    const where = [
      "--master",
      "yarn",
      "--deploy-mode",
      "cluster",
      "--archives",
      "app/fanfold.tar.gz#fanfold",
    ];
    const env = { ...sparkEnv, HADOOP_CONF_DIR: join(cluster.home, "conf") };
    const words = [...where, ...asConf(settings), "app/main.py", "--reducers", "2", ...args];
    const { exitCode, printed } = await submit(words, { cwd: dir, env, through: cluster.through });
    expect(exitCode, printed).toBe(0);
    const url = `http://127.0.0.1:8088/ws/v1/cluster/apps/${/application_\d+_\d+/.exec(printed)![0]}`;
    const ask = async (): Promise<Application> => JSON.parse(await cluster.run("curl", "-s", url)).app;
    expect(await ask()).toMatchObject({ finalStatus: "UNDEFINED" });
    await expect
      .poll(ask, { timeout: 600_000, interval: 1_000 })
      .not.toMatchObject({ finalStatus: "UNDEFINED" });
    return await ask();
  }

  async function runKilled(at: string, args: readonly string[]): Promise<void> {
    const mark = join(mkdtempSync(join(dir, "kill-")), "mark");
    const variables = [`NODE_OPTIONS=--require=${dir}/killer.cjs`, `KILL_AT=${at}`, `KILL_MARK=${mark}`];
    const application = await run(args, ...variables.map((each) => `spark.yarn.appMasterEnv.${each}`));
    const logs = filesBelow(join(cluster.home, "data/logs"), /000001\/stdout$/);
    expect(application.finalStatus, application.diagnostics + Object.values(logs).at(-1)).toBe("SUCCEEDED");
    expect(existsSync(mark)).toBe(true);
    expect(application.amContainerLogs).toMatch(/_02_000001/);
  }

  it("has Fanfold's message as the diagnostics of a failure, and publishes nothing", async () => {
    const args = [addOrders("bad", [1, 2]), "--set=refused=2", `--out=${dir}/failed`];
    const application = await run(args, "spark.yarn.maxAppAttempts=1");
    expect(application.diagnostics).toMatch(/^error USER_CODE_FAILED: .*this order is damaged/);
    expect(application.finalStatus).toBe("FAILED");
    expect(existsSync(join(dir, "failed"))).toBe(false);
  });

  it("loads each row once, though the driver is killed before, during and after its commit", async () => {
    const ids: number[] = [];
    for (const [night, at] of ["before", "during", "after"].entries()) {
      const added = [1, 2, 3].map((id) => 10 * night + id);
      await runKilled(at, [addOrders("new", added), "--set=isLoad=1", `--out=${dir}/lake`, "--mode=append"]);
      ids.push(...added);
      expect(await idsOf(join(dir, "lake/result"))).toEqual(ids);
    }
  });

  it("does not append again after a driver that was killed after its commit", async () => {
    await runKilled("after", [addOrders("all", [5, 6]), `--out=${dir}/appended`, "--mode=append"]);
    expect(await idsOf(join(dir, "appended/result"))).toEqual([5, 6]);
  });
});
