/** Real Apache Kafka brokers on loopback, from the packages that `.ci/install` puts in `FANFOLD_KAFKA`. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { freePorts } from "../free-ports.js";
import { JavaClients } from "./java-clients.js";

/** It has the jars in `lib`, and the client for Node in `node_modules`. */
export const kafkaFolder: string = process.env["FANFOLD_KAFKA"] ?? join(tmpdir(), "fanfold-kafka");
export const hasKafka: boolean = existsSync(join(kafkaFolder, "lib"));
export const kafkaLogin = { KAFKA_USERNAME: "tester", KAFKA_PASSWORD: "a-password-for-tests-only" } as const;

const listeners = ["PLAINTEXT", "SASL_SSL", "SSL", "CONTROLLER"] as const;
type Listener = (typeof listeners)[number];
const run = promisify(execFile);
const clientsSource = fileURLToPath(import.meta.url).replace(
  /(?:dist[\\/])?kafka[\\/][^\\/]+$/,
  "kafka/Clients.java",
);

/** Retention and compaction act at once, and a busy machine must not fence a broker. */
const usualSettings = `
process.roles=broker,controller
controller.listener.names=CONTROLLER
inter.broker.listener.name=PLAINTEXT
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,SSL:SSL,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_${kafkaLogin.KAFKA_USERNAME}="${kafkaLogin.KAFKA_PASSWORD}";
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
listener.name.ssl.ssl.client.auth=required
ssl.keystore.type=PEM
ssl.keystore.location=both.pem
ssl.truststore.type=PEM
ssl.truststore.location=cert.pem
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
log.retention.check.interval.ms=500
log.initial.task.delay.ms=500
log.cleaner.backoff.ms=200
log.cleaner.dedupe.buffer.size=8388608
initial.broker.registration.timeout.ms=300000`;

export class KafkaCluster {
  /** It has `cert.pem` and `key.pem`, which the brokers use and also accept from clients. */
  readonly dir: string = mkdtempSync(join(tmpdir(), "fanfold-brokers-"));
  readonly clients: JavaClients;
  readonly #ports: readonly (readonly number[])[];
  readonly #java: readonly string[];
  readonly #brokers = new Map<number, ChildProcess>();

  private constructor(ports: readonly (readonly number[])[], isTimed: boolean) {
    this.#ports = ports;
    const tuning = isTimed ? [] : ["-XX:TieredStopAtLevel=1"];
    this.#java = [
      "-Xmx500m",
      "-XX:+UseSerialGC",
      ...tuning,
      "-Djava.net.preferIPv4Stack=true",
      "-cp",
      join(kafkaFolder, "lib/*"),
    ];
    this.clients = new JavaClients([...this.#java, clientsSource, this.brokers("PLAINTEXT")]);
  }

  /** Topics are created on demand, as by default, so that tests notice a reader that creates one. */
  static async start({
    count = 1,
    isTimed = false,
  }: {
    count?: number;
    isTimed?: boolean;
  } = {}): Promise<KafkaCluster> {
    const ports = await Promise.all(Array.from({ length: count }, () => freePorts(listeners.length)));
    const cluster = new KafkaCluster(ports, isTimed);
    try {
      await cluster.#makeCertificate();
      await Promise.all(ports.map((_, id) => cluster.#format(id).then(() => cluster.startBroker(id))));
      return cluster;
    } catch (error) {
      await cluster.remove();
      throw error;
    }
  }

  /** Returns the value of `KAFKA_BROKERS`. `SASL_SSL` asks for a login, and `SSL` for a certificate. */
  brokers(listener: Listener): string {
    return this.#ports.map((_, id) => this.#address(id, listener)).join(",");
  }

  async startBroker(id: number): Promise<void> {
    const broker = spawn("java", [...this.#java, "kafka.Kafka", `${id}.properties`], {
      cwd: this.dir,
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#brokers.set(id, broker);
    let log = "";
    await new Promise<void>((resolve, reject) => {
      broker.once("error", reject).once("exit", () => reject(new Error(`broker ${id} has ended:\n${log}`)));
      broker.stderr.setEncoding("utf8").on("data", (text: string) => {
        log = log.slice(-4_000) + text;
        if (log.includes("Kafka Server started")) resolve();
      });
    });
  }

  signal(id: number, signal: "SIGSTOP" | "SIGCONT"): void {
    this.#brokers.get(id)!.kill(signal);
  }

  async kill(id: number): Promise<void> {
    const broker = this.#brokers.get(id)!;
    if (broker.kill("SIGKILL")) await once(broker, "exit");
  }

  async remove(): Promise<void> {
    this.clients.close();
    await Promise.all([...this.#brokers.keys()].map((id) => this.kill(id)));
    rmSync(this.dir, { recursive: true, force: true });
  }

  #address(id: number, listener: Listener): string {
    return `127.0.0.1:${this.#ports[id]![listeners.indexOf(listener)]}`;
  }

  async #makeCertificate(): Promise<void> {
    const options =
      "req -x509 -newkey rsa:2048 -nodes -days 2 -keyout key.pem -out cert.pem -subj /CN=broker -addext subjectAltName=IP:127.0.0.1";
    await run("openssl", options.split(" "), { cwd: this.dir });
    const texts = ["key.pem", "cert.pem"].map((name) => readFileSync(join(this.dir, name), "utf8"));
    writeFileSync(join(this.dir, "both.pem"), texts.join(""));
  }

  async #format(id: number): Promise<void> {
    const urls = listeners.map((listener) => `${listener}://${this.#address(id, listener)}`);
    const settings = [
      `node.id=${id}`,
      `controller.quorum.voters=${this.#ports.map((_, each) => `${each}@${this.#address(each, "CONTROLLER")}`).join(",")}`,
      `listeners=${urls.join(",")}`,
      `advertised.listeners=${urls.slice(0, -1).join(",")}`,
      `log.dirs=topics-${id}`,
      ...(this.#ports.length === 1 ? ["broker.session.timeout.ms=120000"] : []),
    ];
    writeFileSync(join(this.dir, `${id}.properties`), `${usualSettings}\n${settings.join("\n")}\n`);
    const user = `SCRAM-SHA-512=[name=${kafkaLogin.KAFKA_USERNAME},password=${kafkaLogin.KAFKA_PASSWORD}]`;
    const format = ["format", "-c", `${id}.properties`, "-t", "ZmFuZm9sZC10ZXN0LWthZg", "--add-scram", user];
    await run("java", [...this.#java, "kafka.tools.StorageTool", ...format], { cwd: this.dir });
  }
}
