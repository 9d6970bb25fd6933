/** A real Apicurio Registry on loopback, with its schemas in memory. `.ci/install --all` puts it in `FANFOLD_KAFKA`. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../free-ports.js";
import { kafkaFolder } from "./kafka-cluster.js";

const jar = join(kafkaFolder, "registry/quarkus-run.jar");
export const hasRegistry: boolean = existsSync(jar);

export class SchemaRegistry {
  /** The root of Confluent's API. */
  readonly url: string;
  readonly #child: ChildProcess;

  private constructor(url: string, child: ChildProcess) {
    this.url = url;
    this.#child = child;
  }

  static async start(): Promise<SchemaRegistry> {
    const [port, managementPort] = await freePorts(2);
    const settings = [
      "http.host=127.0.0.1",
      `http.port=${port}`,
      "management.host=127.0.0.1",
      `management.port=${managementPort}`,
      "otel.sdk.disabled=true",
    ].map((setting) => `-Dquarkus.${setting}`);
    const tuning = ["-Xmx400m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
    const child = spawn("java", [...tuning, ...settings, "-jar", jar], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    let log = "";
    await new Promise<void>((resolve, reject) => {
      child.once("error", reject).once("exit", () => reject(new Error(`the registry has ended:\n${log}`)));
      child.stdout.setEncoding("utf8").on("data", (text: string) => {
        log = log.slice(-4_000) + text;
        if (log.includes("Listening on:")) resolve();
      });
    });
    return new SchemaRegistry(`http://127.0.0.1:${port}/apis/ccompat/v7`, child);
  }

  /** Returns the schema's id. */
  async register(subject: string, schema: unknown, more: object = {}): Promise<number> {
    const response = await fetch(`${this.url}/subjects/${subject}/versions`, {
      method: "POST",
      headers: { "content-type": "application/vnd.schemaregistry.v1+json" },
      body: JSON.stringify({ schema: JSON.stringify(schema), ...more }),
    });
    if (!response.ok) throw new Error(`${subject} was not registered: ${await response.text()}`);
    return ((await response.json()) as { id: number }).id;
  }

  async stop(): Promise<void> {
    if (this.#child.kill("SIGKILL")) await once(this.#child, "exit");
  }
}
