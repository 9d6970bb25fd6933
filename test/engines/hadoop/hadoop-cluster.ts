/**
 * A real Hadoop on this machine: HDFS and YARN, each process with one of its daemons. Some of them listen on every address, so they get a
 * network that has nothing but loopback.
 */
import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { promisify } from "node:util";
import { type Namespace, openLoopback } from "../../hosts/host-network.js";
import { type Daemon, startDaemon } from "../start-daemon.js";

const java = ["--add-opens=java.base/java.lang=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
/** Hadoop 3.4 does not run on a current Java, so it shares that of Spark 3.5. */
const javaHome = join(process.env["FANFOLD_TEST_SPARK_3"] ?? "", "lib/jvm");
const local = "127.0.0.1";

/** Each with what it prints once it works. */
const daemons = [
  ["hdfs.server.namenode.NameNode", /NameNode RPC up at/],
  ["hdfs.server.datanode.DataNode", /successfully registered with NN/i],
  ["yarn.server.resourcemanager.ResourceManager", /Transitioned to active state/],
  ["yarn.server.nodemanager.NodeManager", /Registered with ResourceManager/],
] as const;

export class HadoopCluster {
  /** `HADOOP_HOME` of its commands. */
  readonly home: string;
  readonly #namespace: Namespace;
  readonly #classPath: string;
  readonly #daemons: Daemon[] = [];

  /** @param jars folder with the programs of Hadoop */
  static async start(home: string, jars: string): Promise<HadoopCluster> {
    const cluster = new HadoopCluster(home, jars, await openLoopback());
    cluster.#writeFiles(jars);
    const [file = "", ...args] = cluster.#commandOf("hdfs.server.namenode.NameNode");
    execFileSync(file, [...args, "-format", "-nonInteractive"], { stdio: "ignore" });
    const starting = daemons.map(([name, ready]) =>
      startDaemon(cluster.#commandOf(name), ready, { JAVA_HOME: javaHome }),
    );
    cluster.#daemons.push(...(await Promise.all(starting)));
    return cluster;
  }

  private constructor(home: string, jars: string, namespace: Namespace) {
    this.home = home;
    this.#namespace = namespace;
    this.#classPath = `${join(home, "conf")}:${jars}/*`;
  }

  /** What runs a command where it can reach the cluster. */
  get through(): readonly string[] {
    return this.#namespace.through;
  }

  /** Runs `hadoop fs`, and returns its output. */
  fs(...args: readonly string[]): Promise<string> {
    return this.run(join(this.home, "bin", "hadoop"), "fs", ...args);
  }

  /** Runs a command in the cluster's network. Not synchronously: the daemons stop when nobody reads their logs. */
  async run(...command: readonly string[]): Promise<string> {
    const [file = "", ...args] = [...this.through, ...command];
    return (await promisify(execFile)(file, args)).stdout;
  }

  /** Makes a service on this machine's loopback reachable in the cluster's network, through a socket file. */
  async forward({ hostname, port }: URL): Promise<void> {
    const path = join(this.home, `${port}.socket`);
    const outside = createServer((link) =>
      pipeline(link, connect(Number(port), hostname), link, () => undefined),
    );
    await once(outside.listen(path).unref(), "listening");
    const inside = `net
      .createServer((link) => stream.pipeline(link, net.connect(${JSON.stringify(path)}), link, () => undefined))
      .listen(${port}, "${hostname}", () => console.error("listening"))`;
    this.#daemons.push(await startDaemon([...this.through, process.execPath, "-e", inside], /^listening/));
  }

  async stop(): Promise<void> {
    for (const daemon of this.#daemons.toReversed()) await daemon.stop();
    await this.#namespace.close();
  }

  #commandOf(name: string): readonly string[] {
    return [
      ...this.through,
      join(javaHome, "bin/java"),
      ...java,
      "-Xmx512m",
      "-cp",
      this.#classPath,
      `org.apache.hadoop.${name}`,
    ];
  }

  #writeFiles(jars: string): void {
    const conf = join(this.home, "conf");
    for (const name of ["hdfs", "datanode", "cluster", "node"])
      mkdirSync(join(conf, "webapps", name), { recursive: true });
    for (const [file, settings] of Object.entries(settingsOf(this.home, jars)))
      writeFileSync(join(conf, `${file}-site.xml`), xmlOf(settings));
    writeFileSync(join(conf, "log4j.properties"), log);
    mkdirSync(join(this.home, "bin"));
    const commands = {
      mapred: { streaming: "streaming.HadoopStreaming", job: "mapred.JobClient" },
      hadoop: { fs: "fs.FsShell" },
    };
    for (const [name, classes] of Object.entries(commands)) {
      const cases = Object.entries(classes).map(([verb, program]) => `${verb}) class=${program} ;;`);
      const start = `exec '${javaHome}/bin/java' ${java.join(" ")} -cp '${this.#classPath}' org.apache.hadoop.$class "$@"`;
      const path = join(this.home, "bin", name);
      writeFileSync(path, ["#!/bin/sh", 'case "$1" in', ...cases, "esac", "shift", start, ""].join("\n"));
      chmodSync(path, 0o755);
    }
  }
}

function settingsOf(home: string, jars: string): Readonly<Record<string, Readonly<Record<string, string>>>> {
  return {
    core: { "fs.defaultFS": `hdfs://${local}:9000`, "hadoop.tmp.dir": join(home, "data") },
    hdfs: {
      "dfs.replication": "1",
      "dfs.namenode.http-address": `${local}:9870`,
      "dfs.datanode.hostname": local,
      "dfs.datanode.address": `${local}:9866`,
      "dfs.datanode.http.address": `${local}:9864`,
      "dfs.datanode.ipc.address": `${local}:9867`,
    },
    yarn: {
      "yarn.resourcemanager.hostname": local,
      "yarn.resourcemanager.scheduler.class":
        "org.apache.hadoop.yarn.server.resourcemanager.scheduler.fifo.FifoScheduler",
      "yarn.scheduler.minimum-allocation-mb": "128",
      "yarn.nodemanager.hostname": local,
      "yarn.nodemanager.aux-services": "mapreduce_shuffle",
      "yarn.nodemanager.resource.memory-mb": "4096",
      "yarn.nodemanager.log-dirs": join(home, "data", "logs"),
      "yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage": "100",
      "yarn.application.classpath": `${join(home, "conf")},${jars}/*`,
    },
    mapred: {
      "mapreduce.framework.name": "yarn",
      "mapreduce.application.classpath": `${jars}/*`,
      "yarn.app.mapreduce.am.resource.mb": "512",
      "yarn.app.mapreduce.am.command-opts": `-Xmx256m ${java.slice(1).join(" ")}`,
    },
  };
}

function xmlOf(settings: Readonly<Record<string, string>>): string {
  const properties = Object.entries(settings).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
  );
  return `<configuration>\n${properties.join("\n")}\n</configuration>\n`;
}

const log = `log4j.rootLogger=INFO,console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.target=System.err
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=%d{ISO8601} %p %c: %m%n
`;
