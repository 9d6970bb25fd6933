/** Jobs that the installed package has packed, started by `spark-submit` alone on a cluster without a usable Node. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, type TestOptions } from "vitest";
import { S3Store } from "../../../packages/stores/src/services/s3-store.js";
import { keys, s3Problem, startProxy } from "../../../packages/stores/test/s3-server.js";
import { GuideReader } from "../../docs/guide-reader.js";
import { fanfold, tempFolder } from "../../harness/fanfold-process.js";
import { install, type } from "../../npm.js";
import { notTested } from "../../oracles.js";
import { testSeed } from "../../sweeps.js";
import { randomTables, schemas } from "../../tables/random-tables.js";
import { S3Runs } from "../s3-runs.js";
import { type SparkCluster, sparkEnv, startSparkCluster } from "../spark-cluster.js";
import { filesBelow, submit } from "./submit.js";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const pythons = {
  "Spark 4": process.env["FANFOLD_PYTHON"] ?? "",
  "Spark 3.5": join(process.env["FANFOLD_TEST_SPARK_3"] ?? "", "bin/python3"),
};

function write(folder: string, files: Readonly<Record<string, string>>): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const report = `import { readFileSync } from "node:fs";
import { from, sum } from "fanfold";
import shout from "shout";
const rate = Number(readFileSync(new URL("rate.txt", import.meta.url), "utf8"));
export default ({ refused }) =>
  from("sales.csv")
    .map(({ shop, amount }) => {
      if (shop === refused) throw new Error("this shop is closed");
      return { shop: shout(shop), amount: amount * rate };
    })
    .groupBy("shop", { total: sum("amount") });`;
const sales = { "sales.csv": "shop,amount\nlyon,1\nporto,2\nlyon,3\nosaka,4\n" };

let dir: string;
let tarball: string;

beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-packed-"));
  install(`npm pack --ignore-scripts --pack-destination ${dir}`, root);
  tarball = join(dir, readdirSync(dir)[0]!);
  write(dir, { "bin/README": "" });
  writeFileSync(join(dir, "bin/node"), "#!/bin/sh\nexit 127\n", { mode: 0o755 });
}, 120_000);

afterAll(() => rmSync(dir, { recursive: true, force: true }));

const archiveOf = (app: string): string => `${encodeURI(app)}/fanfold.tar.gz#fanfold`;

/** Packs `job.mjs` in a new project, and removes that project. Returns the folder of the application. */
function packed(files: Readonly<Record<string, string>>, options = "", packages = ""): string {
  const [project, app] = [mkdtempSync(join(dir, "project-")), mkdtempSync(join(dir, "an app-"))];
  install(`npm install --prefix . --omit=peer ${tarball} ${packages}`, project);
  const printed = type(
    `node_modules/.bin/fanfold pack job.mjs --out '${app}' ${options}`,
    write(project, files),
  );
  expect(printed).toContain(`--archives '${archiveOf(app)}' '${app}/main.py'`);
  rmSync(project, { recursive: true });
  return app;
}

describe.each(Object.entries(pythons))("a packed job on %s", { timeout: 900_000 }, (version, python) => {
  let cluster: SparkCluster;
  let env: NodeJS.ProcessEnv;
  let work: string;
  let app: string;

  beforeAll(async () => {
    if (!existsSync(join(dirname(python), "spark-submit"))) return;
    env = {
      ...sparkEnv,
      ...(version === "Spark 3.5" && { JAVA_HOME: join(python, "../../lib/jvm") }),
      PYSPARK_PYTHON: python,
      PATH: `${dir}/bin:${dirname(python)}:${process.env["PATH"]}`,
    };
    work = mkdtempSync(join(dir, "work-"));
    cluster = await startSparkCluster(work, env);
    const shout = {
      "node_modules/shout/package.json": '{ "name": "shout", "version": "1.0.0" }',
      "node_modules/shout/index.js": "module.exports = (text) => text.toUpperCase();",
    };
    app = packed({ "job.mjs": report, "rate.txt": "10", ...shout }, "--file rate.txt --external shout");
  }, 300_000);

  afterAll(() => cluster?.stop());

  /** Like `it`, for a test that needs this version of Spark. */
  const onSpark = (name: string, test: () => Promise<void>, options: TestOptions = {}) =>
    it(name, options, async ({ skip }) => {
      if (cluster !== undefined) return await test();
      notTested(`packed jobs on ${version}, which is not installed. Run bash .ci/install --all.`);
      skip();
    });
  const start = (folder: string, cwd: string, args: readonly string[], ...settings: string[]) => {
    const files = ["--archives", archiveOf(folder), `${folder}/main.py`];
    return submit([...cluster.options(...settings), ...files, ...args], { cwd, env });
  };

  onSpark(
    "runs on hosts without Node, with its package and its file",
    async () => {
      const cwd = write(tempFolder(), sales);
      const { exitCode, printed } = await start(app, cwd, ["--out", "out", "--reducers", "2"]);
      expect(exitCode, printed).toBe(0);
      expect(
        Object.values(filesBelow(join(cwd, "out"), /part-/))
          .join("")
          .split("\n")
          .sort(),
      ).toEqual([
        "",
        '{"shop":"LYON","total":40}',
        '{"shop":"OSAKA","total":40}',
        '{"shop":"PORTO","total":20}',
      ]);
    },
    { tags: version === "Spark 4" ? ["smoke"] : [] },
  );

  onSpark("fails the application with its message, and publishes nothing", async () => {
    const cwd = write(tempFolder(), sales);
    const { exitCode, printed } = await start(app, cwd, ["--out", "out", "--set", "refused=osaka"]);
    expect(printed).toMatch(/The job has failed:\nerror USER_CODE_FAILED: .*this shop is closed/);
    expect(exitCode).toBe(1);
    expect(readdirSync(cwd)).toEqual(["sales.csv"]);
  });

  if (version !== "Spark 4") return;

  onSpark(
    "removes what it has written after Ctrl-C, and refuses a secret that the driver lacks",
    async () => {
      const cwd = write(tempFolder(), {
        "script.py": `import os, signal, sys, threading, time
sys.path.insert(0, ${JSON.stringify(app)})
import main
try:
    main.run(["--out", "out", "--secret", "API_KEY"])
except main.FanfoldError as error:
    print(error)
def interrupt():
    while not any(name.startswith(".out") for name in os.listdir()):
        time.sleep(0.05)
    os.kill(os.getpid(), signal.SIGINT)
signal.signal(signal.SIGINT, signal.default_int_handler)
threading.Thread(target=interrupt).start()
try:
    main.run(["--out", "out"])
except KeyboardInterrupt:
    print("left:", sorted(os.listdir()))
`,
        ...sales,
      });
      const { printed } = await submit([...cluster.options(), "script.py"], { cwd, env });
      expect(printed).toContain("The secret API_KEY is not set on the driver");
      expect(printed).toContain("left: ['sales.csv', 'script.py']");
    },
  );

  onSpark("works as its guide says", async () => {
    const guide = new GuideReader("run-on-spark.md", { env: { ...sparkEnv } });
    expect(await guide.follow("3. Move to a cluster")).toContain('"Porto"');
  });

  onSpark("names the platform if its Node is for another CPU", async () => {
    const elf = Buffer.alloc(64).fill("\x7fELF", 0, 4, "latin1");
    elf.writeUInt16LE(21, 18);
    const node = write(tempFolder(), { LICENSE: "", "bin/README": "" });
    writeFileSync(join(node, "bin/node"), elf, { mode: 0o755 });
    const foreign = packed({ "job.mjs": "export default {};" }, `--node ${node}`);
    const { exitCode, printed } = await start(foreign, tempFolder(), ["--out", "out"]);
    expect(printed).toMatch(/\(Linux \w+ glibc [\d.]+\) cannot start .* packed for linux-ppc64-glibc/);
    expect(exitCode).toBe(2);
  });

  onSpark(
    "renews the credentials of a role for S3, and keeps them and its secret out of Spark's logs",
    async () => {
      const s3 = await S3Runs.start();
      await new S3Store("jobs").write("in/a.txt", Buffer.from("line\n"));
      const leases = { driver: 0, task: 0 };
      const roles = createServer(({ url }, response) => {
        const expiresMs = Date.now() + leaseMs;
        leases[url === "/task" ? "task" : "driver"] = expiresMs;
        const { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey } = keys.writer;
        response.end(
          JSON.stringify({ AccessKeyId, SecretAccessKey, Token: "", Expiration: new Date(expiresMs) }),
        );
      });
      await once(roles.listen(0, "127.0.0.1"), "listening");
      const [leaseMs, role] = [15_000, `http://127.0.0.1:${(roles.address() as AddressInfo).port}`];
      const proxy = await startProxy(s3.url, () =>
        Date.now() > leases.task ? { status: 400, code: "ExpiredToken" } : undefined,
      );
      onTestFinished(() => Promise.all([proxy.stop(), roles.close()]).then(() => undefined));
      const job = `import { createHash } from "node:crypto";
        import { from, textLines } from "fanfold";
        export default from("s3://jobs/in", textLines()).map(() => {
          console.log("connecting with", process.env.DATABASE_URL.slice(0, 30));
          // The task outlives the credentials with which it has read its input.
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${leaseMs + 1_000});
          return { hash: createHash("sha256").update(process.env.DATABASE_URL).digest("hex") };
        });`;
      const own = packed({ "job.mjs": job }, "", "@aws-sdk/credential-providers@3.901.0");
      const secret = "postgres://ada:correct-horse-battery@127.0.0.1/shop";
      const cwd = write(tempFolder(), { DATABASE_URL: `${secret}\n`, "events/README": "" });
      const settings = [
        ...[
          "spark.eventLog.enabled=true",
          "spark.eventLog.compress=false",
          `spark.eventLog.dir=${cwd}/events`,
        ],
        `spark.executorEnv.AWS_CONTAINER_CREDENTIALS_FULL_URI=${role}/task`,
        `spark.executorEnv.AWS_ENDPOINT_URL_S3=${proxy.url}`,
      ];
      const args = ["--out", "s3://jobs/out", "--s3-endpoint", s3.url, "--secret", "DATABASE_URL"];
      const { exitCode, printed } = await submit(
        [...cluster.options(...settings), "--files", "DATABASE_URL", `${own}/main.py`, ...args],
        { cwd, env: { ...env, AWS_CONTAINER_CREDENTIALS_FULL_URI: `${role}/driver` } },
      );
      expect(exitCode, printed).toBe(0);
      expect(Object.values(await s3.objectsBelow("out/"))).toContain(
        `{"hash":"${createHash("sha256").update(secret).digest("hex")}"}\n`,
      );
      const logs = [
        printed,
        ...Object.values({ ...filesBelow(work, /std(?:err|out)$/), ...filesBelow(cwd, /^events\//) }),
      ];
      expect(logs.join()).toContain("connecting with ***");
      expect(logs.join()).toContain("SparkListenerTaskEnd");
      expect(logs.filter((log) => /correct-horse|writer-secret/.test(log))).toEqual([]);
    },
    { skip: s3Problem !== undefined },
  );

  onSpark(
    "gives the files of fanfold run for fifty random pipelines, in a context that it leaves as it was",
    async () => {
      const cwd = tempFolder();
      const job = fileURLToPath(new URL("../../tables/jobs/random-queries.ts", import.meta.url));
      expect(await fanfold(["pack", job, "--out", cwd])).toMatchObject({ exitCode: 0 });
      const runs = Array.from({ length: 10 }, (_, run) => {
        const inputs = Object.entries(randomTables(testSeed + run)).map(([name, rows]) => {
          const nulls = Object.fromEntries(Object.keys(schemas[name as "a"]).map((field) => [field, null]));
          write(cwd, {
            [`in-${run}/${name}`]: rows.map((row) => `${JSON.stringify({ ...nulls, ...row })}\n`).join(""),
          });
          return `--input=${name}=in-${run}/${name}`;
        });
        const seeds = Array.from({ length: 5 }, (_, n) => 50 * testSeed + 5 * run + n);
        return [...inputs, "--set", `seeds=${seeds}`, "--reducers", "2", "--quiet"];
      });
      const notebook = `import main
from pyspark import SparkContext
context = SparkContext.getOrCreate()
context.setJobGroup("cell", "a cell")
try:
    main.run(["--out", "nothing"])
except main.FanfoldError as error:
    print("refused:", error)
for run, arguments in enumerate(${JSON.stringify(runs)}):
    main.run(arguments + ["--out", "there-%d" % run])
print("afterwards:", context.getLocalProperty("spark.jobGroup.id"), context._jsc.getPersistentRDDs().size(), context.range(4).sum())
`;
      write(cwd, { "notebook.py": notebook });
      const { exitCode, printed } = await submit(
        [...cluster.options("spark.log.level=WARN"), "notebook.py"],
        { cwd, env },
      );
      expect(exitCode, printed).toBe(0);
      expect(printed).toContain("refused: error USAGE");
      expect(printed).toContain("afterwards: cell 0 6");
      for (const [run, args] of runs.entries()) {
        expect(await fanfold(["run", job, ...args, "--out", `own-${run}`], { cwd })).toMatchObject({
          exitCode: 0,
        });
        const files = filesBelow(join(cwd, `own-${run}`), /part-/);
        expect(filesBelow(join(cwd, `there-${run}`), /part-/), args.join(" ")).toEqual(files);
        expect(Object.keys(files)).toContainEqual(expect.stringMatching(/^seed\d+\/part-/));
      }
    },
  );
});
