/** Runs three coordinators and three workers on this machine, for screenshots. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { JobSummary } from "fanfold";
import { freePort } from "../free-ports.js";

export const root: string = fileURLToPath(new URL("../../../", import.meta.url));
const command: string = join(root, "packages/cli/bin/fanfold.js");
export const token = "only-for-screenshots-0000";
const slots = 3;

export class DemoCluster {
  readonly #children: ChildProcess[] = [];
  readonly #dir: string;
  #urls: readonly string[] = [];

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** The address of the first coordinator's page. */
  get origin(): string {
    return (this.#urls[0] ?? "").replace("ws", "http");
  }

  async start(): Promise<void> {
    const ports = await Promise.all([freePort(), freePort(), freePort()]);
    this.#urls = ports.map((port) => `ws://127.0.0.1:${port}`);
    const ids = ["a", "b", "c"];
    const peers = ids.map((id, i) => `${id}=127.0.0.1:${ports[i]}`).join(",");
    const started = ids.map((id, i) =>
      this.#spawn(
        [
          "coordinator",
          "--id",
          id,
          "--listen",
          `127.0.0.1:${ports[i]}`,
          "--peers",
          peers,
          "--data-dir",
          join(this.#dir, id),
        ],
        "coordinator is listening",
      ),
    );
    await Promise.all(started);
    for (const name of ["oak", "elm", "ash"]) {
      const dataDir = join(this.#dir, name);
      await this.#spawn(
        [
          "worker",
          "--name",
          name,
          "--slots",
          String(slots),
          "--coordinators",
          this.#urls.join(),
          "--data-dir",
          dataDir,
        ],
        "worker is up",
      );
    }
  }

  /** Resolves with the job's id as soon as it is accepted. */
  async submit(args: readonly string[]): Promise<string> {
    return (JSON.parse(await this.#run(["submit", ...args, "--detach", "--json"])) as { id: string }).id;
  }

  async cancel(jobId: string): Promise<void> {
    await this.#run(["cancel", jobId]);
  }

  /** Resolves with the id when the job meets the condition. @throws if it ends without doing so */
  async until(jobId: string, holds: (job: JobSummary) => boolean): Promise<string> {
    for (; ; await sleep(200)) {
      const response = await fetch(`${this.origin}/v1/jobs/${jobId}`, {
        headers: { authorization: `Bearer ${token}` },
      });
      const { job } = (await response.json()) as { job: JobSummary };
      if (holds(job)) return jobId;
      if (job.times.finishedMs !== null)
        throw new Error(`${job.name} has ${job.state}: ${job.error?.message}`);
    }
  }

  async close(): Promise<void> {
    const running = this.#children.filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
  }

  async #run(args: readonly string[]): Promise<string> {
    const all = [command, ...args, "--coordinators", this.#urls.join()];
    return (await promisify(execFile)(process.execPath, all, { env: environment })).stdout;
  }

  /** Resolves when the process has said that it is ready. */
  #spawn(args: readonly string[], ready: string): Promise<void> {
    const child = spawn(process.execPath, [command, ...args], {
      env: environment,
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#children.push(child);
    return new Promise((resolve, reject) => {
      let text = "";
      child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
        text += chunk;
        if (text.includes(ready)) resolve();
      });
      child.once("exit", () => reject(new Error(`${args[0]} ended: ${text}`)));
    });
  }
}

const environment: NodeJS.ProcessEnv = { ...process.env, FANFOLD_TOKEN: token };
