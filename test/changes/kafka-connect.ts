/** A real Kafka Connect worker with Debezium's connector, on loopback. `.ci/install --all` puts its jars in `FANFOLD_DEBEZIUM`. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { notTested } from "../oracles.js";
import { isNarrow } from "../sweeps.js";

const folder = process.env["FANFOLD_DEBEZIUM"] ?? "";

export function canTestDebezium(): boolean {
  if (isNarrow) return false;
  if (!existsSync(folder)) notTested("Debezium, which `.ci/install --all` installs");
  return existsSync(folder);
}

export class KafkaConnect {
  /** The end of the worker's log. */
  log = "";
  readonly #settings: string;
  readonly #url: string;
  #worker: ChildProcess | undefined;

  constructor({ dir, brokers, port }: { dir: string; brokers: string; port: number }) {
    this.#url = `http://127.0.0.1:${port}`;
    this.#settings = join(dir, "connect.properties");
    const lines = [
      `bootstrap.servers=${brokers}`,
      `listeners=${this.#url}`,
      "rest.advertised.host.name=127.0.0.1",
      "group.id=connect",
      "exactly.once.source.support=enabled",
      "plugin.discovery=service_load",
      "enable.metrics.push=false",
      // A new worker takes over from a killed one after this time.
      "session.timeout.ms=10000",
      "scheduled.rebalance.max.delay.ms=0",
      ...["key", "value"].map((part) => `${part}.converter=org.apache.kafka.connect.json.JsonConverter`),
      ...["config", "offset", "status"].flatMap((kind) => [
        `${kind}.storage.topic=connect-${kind}`,
        `${kind}.storage.replication.factor=1`,
      ]),
      "offset.storage.partitions=1",
      "status.storage.partitions=1",
    ];
    writeFileSync(this.#settings, lines.join("\n"));
  }

  async start(): Promise<void> {
    const tuning = [
      "-Xmx500m",
      "-XX:+UseSerialGC",
      "-XX:TieredStopAtLevel=1",
      "-Djava.net.preferIPv4Stack=true",
    ];
    const main = ["-cp", join(folder, "*"), "org.apache.kafka.connect.cli.ConnectDistributed"];
    const worker = spawn("java", [...tuning, ...main, this.#settings], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#worker = worker;
    worker.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.log = this.log.slice(-20_000) + text;
    });
    const isSettled = async (): Promise<boolean> =>
      worker.exitCode !== null || (await fetch(`${this.#url}/health`)).ok;
    await expect.poll(isSettled, { timeout: 240_000, interval: 500 }).toBe(true);
    expect(worker.exitCode, this.log).toBeNull();
  }

  async kill(): Promise<void> {
    if (this.#worker?.kill("SIGKILL")) await once(this.#worker, "exit");
  }
}
