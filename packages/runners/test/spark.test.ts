import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { spark } from "../src/index.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-spark-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));
writeFileSync(
  join(dir, "spark-submit"),
  "#!/bin/sh\necho 'INFO nothing'; echo 'no such master' >&2; exit 3\n",
);
chmodSync(join(dir, "spark-submit"), 0o755);

describe("Spark", () => {
  it("is refused before any work without its command, or without a master", () => {
    const args = ["--master", "local[2]"];
    expect(() => spark({ args, env: { PATH: "/nowhere" } }).check()).toThrow("spark-submit was not found");
    expect(() => spark({ args: [], env: { PATH: dir } }).check()).toThrow("No Spark master is set. Add");
    expect(() => spark({ args, env: { PATH: `/nowhere:${dir}` } }).check()).not.toThrow();
    expect(() => spark({ args: ["--conf", "spark.master=yarn"], env: { PATH: dir } }).check()).not.toThrow();
  });

  it("is refused with a driver on the cluster, which could not read the job's files", () => {
    const engine = (mode: string) =>
      spark({ args: ["--master", "yarn", "--deploy-mode", mode], env: { PATH: dir } });
    expect(engine("cluster").check).toThrow("use --deploy-mode client");
    expect(engine("client").check).not.toThrow();
  });

  it("takes its master and deploy mode from spark-defaults.conf, unless the arguments have them", () => {
    const conf = join(dir, "spark-defaults.conf");
    writeFileSync(
      conf,
      "# spark.submit.deployMode client\nspark.master  yarn\nspark.submit.deployMode=cluster\n",
    );
    const env = { PATH: dir, SPARK_CONF_DIR: dir };
    expect(spark({ args: [], env }).check).toThrow("use --deploy-mode client");
    expect(spark({ args: [`--properties-file=${conf}`], env: { PATH: dir } }).check).toThrow(
      "use --deploy-mode client",
    );
    expect(spark({ args: ["--deploy-mode", "client"], env }).check).not.toThrow();
  });

  it("refuses Spark Connect by name", () => {
    expect(spark({ args: ["--remote", "sc://127.0.0.1"], env: { PATH: dir } }).check).toThrow(
      "Spark Connect",
    );
  });

  it("names the application after the job, unless the user has named it, and passes its notes on", async () => {
    const home = join(dir, "echo");
    mkdirSync(join(home, "bin"), { recursive: true });
    writeFileSync(join(home, "bin/spark-submit"), '#!/bin/sh\necho "fanfold-note $1%20first"\n', {
      mode: 0o755,
    });
    const firstWordOf = async (...args: string[]) => {
      const lines: unknown[] = [];
      const onLine = ({ text }: { text: string }) => lines.push(text);
      await spark({ args, env: { SPARK_HOME: home } }).start("/nowhere", { name: "sales", onLine }).ended;
      return lines;
    };
    expect(await firstWordOf("--master", "x")).toEqual(["--name=sales first"]);
    expect(await firstWordOf("--conf", "spark.app.name=own")).toEqual(["--conf first"]);
  });

  it("tells what its command says, without what is no error", async () => {
    const run = spark({ args: ["--master", "x"], env: { PATH: dir } }).start("/nowhere", {
      name: "n",
      onLine: () => undefined,
    });
    const { isDone, how } = await run.ended;
    expect(isDone).toBe(false);
    expect(how).toBe(`${join(dir, "spark-submit")} ended with exit code 3\nno such master`);
  });
});
