/** A topic, and a project that has the client installed and loads that topic into `lake`. */
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { ProducerSettings, SentMessage } from "../../scripts/kafka/java-clients.js";
import { hasKafka, type KafkaCluster, kafkaFolder } from "../../scripts/kafka/kafka-cluster.js";
import { type FanfoldProcess, tempFolder } from "../harness/fanfold-process.js";
import { type Fault, started, succeeded } from "../loading/lake.js";
import { notTested } from "../oracles.js";

export const canTestKafka: boolean = hasKafka;
if (!canTestKafka) notTested("Kafka, which needs the packages in FANFOLD_KAFKA");

export const runArguments: readonly string[] = ["job.ts", "--out", "lake", "--mode", "append", "--json"];
let topics = 0;

export class TopicLoad {
  readonly dir: string = tempFolder();
  readonly topic: string = `orders.${++topics}`;
  readonly env: Record<string, string>;
  readonly #cluster: KafkaCluster;
  #ids = 0;

  constructor(cluster: KafkaCluster, client: string | null = "@platformatic/kafka") {
    this.#cluster = cluster;
    this.env = { KAFKA_BROKERS: cluster.brokers("PLAINTEXT") };
    mkdirSync(join(this.dir, "node_modules/@platformatic"), { recursive: true });
    if (client !== null)
      symlinkSync(
        join(kafkaFolder, "node_modules", client),
        join(this.dir, "node_modules/@platformatic/kafka"),
      );
    this.define();
  }

  async create(partitions = 1, config: object = {}, replicas = 1): Promise<this> {
    await this.ask("create", { partitions, config, replicas });
    return this;
  }

  ask<T>(action: string, request: object = {}): Promise<T> {
    return this.#cluster.clients.ask<T>(action, { topic: this.topic, ...request });
  }

  /** Saves the job. Both arguments are code, and `rows` is the chain of new rows. */
  define(options = "fields", outputs = "{ rows }"): this {
    writeFileSync(
      join(this.dir, "job.ts"),
      `import { count, decimal, delta, from, newRows, optional, struct } from "fanfold";
      import { kafka } from "fanfold/kafka";
      import { postgresSink } from "fanfold/postgres";
      const fields = { id: "int32" } as const;
      const source = kafka({ topic: "${this.topic}", ${options} });
      const rows = from(newRows(source));
      export default ${outputs};`,
    );
    return this;
  }

  send(messages: readonly SentMessage[], producer?: ProducerSettings): Promise<void> {
    return this.#cluster.clients.send(this.topic, messages, producer);
  }

  /** Sends messages with new ids, and returns those. */
  async arrive(
    count: number,
    more: Partial<SentMessage> & { padding?: string } = {},
    producer?: ProducerSettings,
  ): Promise<number[]> {
    const ids = Array.from({ length: count }, () => ++this.#ids);
    const { padding, ...rest } = more;
    await this.send(
      ids.map((id) => ({ key: `k${id}`, value: JSON.stringify({ id, padding }), ...rest })),
      producer,
    );
    return ids;
  }

  /** Returns the ids that Kafka's own consumer gets. */
  async committed(): Promise<number[]> {
    return sorted((await this.#cluster.clients.read(this.topic)).map(({ value }) => JSON.parse(value!).id));
  }

  start(more: readonly string[] = [], fault: Fault = {}): FanfoldProcess {
    return started(this.dir, ["run", ...runArguments, ...more], fault, this.env);
  }

  async run(...more: string[]) {
    const { stdout, stderr } = await succeeded(this.start(more));
    return { ...JSON.parse(stdout), stderr };
  }

  async fails(pattern: RegExp, ...more: string[]): Promise<void> {
    const [before, { exitCode, stderr }] = [this.rows(), await this.start(more).finished];
    expect(stderr).toMatch(pattern);
    expect(stderr).not.toContain("a-password");
    expect(exitCode).toBeGreaterThan(0);
    expect(this.rows()).toEqual(before);
  }

  /** Returns the rows of an output of JSON lines. */
  rows(output = "rows") {
    const folder = join(this.dir, "lake", output);
    return (existsSync(folder) ? readdirSync(folder) : [])
      .filter((name) => name.endsWith(".jsonl"))
      .flatMap((name) => readFileSync(join(folder, name), "utf8").split("\n").filter(Boolean))
      .map((line) => JSON.parse(line));
  }

  ids(output = "rows"): number[] {
    return sorted(this.rows(output).map(({ id }) => id));
  }
}

export function sorted(ids: readonly (number | string)[]): number[] {
  return ids.map(Number).sort((one, other) => one - other);
}
