/** A real Spark on loopback: a standalone master, and a worker with two cores. */
import { startDaemon } from "./start-daemon.js";

const local = "127.0.0.1";

export const sparkEnv = {
  SPARK_LOCAL_IP: local,
  // Spark finds itself through Python. `PATH` may lead to another one, because npx puts the folder of a global pnpm first.
  PYSPARK_PYTHON: process.env["FANFOLD_PYTHON"] ?? "python3",
  SPARK_MASTER_OPTS: "-Dspark.master.rest.enabled=false",
  // These short jobs would spend most of their time in Java's optimizing compiler.
  JAVA_TOOL_OPTIONS: "-XX:TieredStopAtLevel=1",
};

const settings = [
  "spark.ui.enabled=false",
  `spark.driver.host=${local}`,
  "spark.executor.cores=1",
  "spark.scheduler.minRegisteredResourcesRatio=1",
  "spark.cores.max=2",
];

export interface SparkCluster {
  /** Returns the options of `spark-submit` for this cluster, with further settings. */
  options(...more: readonly string[]): string[];
  stop(): Promise<void>;
}

export const asConf = (all: readonly string[]): string[] => all.flatMap((setting) => ["--conf", setting]);

/** @param dir the worker's folder, which gets the logs of the executors */
export async function startSparkCluster(
  dir: string,
  env: NodeJS.ProcessEnv = sparkEnv,
): Promise<SparkCluster> {
  const address = ["--host", local, "--port", "0", "--webui-port", "0"];
  const start = (name: string, args: readonly string[], ready: RegExp) =>
    startDaemon(["spark-class", `org.apache.spark.deploy.${name}`, ...address, ...args], ready, env);
  const master = await start("master.Master", [], /spark:\/\/[\d.]+:\d+/);
  const resources = ["--cores", "2", "--memory", "2g", "--work-dir", dir];
  const worker = await start("worker.Worker", [...resources, master.printed], /Successfully registered/);
  return {
    options: (...more) => ["--master", master.printed, ...asConf([...settings, ...more])],
    async stop() {
      await worker.stop();
      await master.stop();
    },
  };
}
