/** Coordinators that come and go on free ports, each with a folder of its own. */
import { join } from "node:path";
import { CoordinatorClient } from "fanfold/internal";
import { freePorts } from "../../scripts/free-ports.js";
import { FanfoldProcess, type Finished, fanfold, token } from "./fanfold-process.js";

/** The log begins with the term in Paxos, the term in the job table, and the members. */
const firstRosterIndex = 3;

export class GrowingCluster {
  readonly #dir: string;
  readonly processes = new Map<string, FanfoldProcess>();
  readonly addresses = new Map<string, string>();
  /** The only address that commands are given. */
  entry = "";

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** Gives a coordinator a new address, and returns `id=host:port`. */
  async place(id: string): Promise<string> {
    this.addresses.set(id, `127.0.0.1:${(await freePorts(1))[0]}`);
    this.entry ||= `ws://${this.addresses.get(id)}`;
    return `${id}=${this.addresses.get(id)}`;
  }

  launch(id: string, more: readonly string[] = []): FanfoldProcess {
    const args = [
      "coordinator",
      "--id",
      id,
      "--listen",
      this.addresses.get(id) ?? "",
      "--data-dir",
      join(this.#dir, id),
    ];
    const started = new FanfoldProcess([...args, ...more]);
    this.processes.set(id, started);
    return started;
  }

  async start(id: string, more: readonly string[] = []): Promise<void> {
    await this.launch(id, more).printed(/coordinator is listening/);
  }

  /** Founds a cluster, and resolves with its `--peers` when all members know each other from the log. */
  async found(...ids: readonly string[]): Promise<string> {
    const members: string[] = [];
    for (const id of ids) members.push(await this.place(id));
    await Promise.all(ids.map((id) => this.start(id, ["--peers", members.join(",")])));
    await this.untilWhole(ids);
    return members.join(",");
  }

  /** Starts a coordinator that asks to join, and returns `id=host:port`. */
  async newcomer(id: string, through: string = this.entry): Promise<string> {
    const member = await this.place(id);
    await this.start(id, ["--join", through]);
    return member;
  }

  async kill(...ids: readonly string[]): Promise<void> {
    for (const id of ids) this.processes.get(id)?.child.kill("SIGKILL");
    for (const id of ids) await this.processes.get(id)?.finished;
  }

  /** Commands remember the members in this cluster's folder. */
  get env(): NodeJS.ProcessEnv {
    return { XDG_STATE_HOME: join(this.#dir, "state") };
  }

  run(args: readonly string[], input = ""): Promise<Finished> {
    return fanfold([...args, "--coordinators", this.entry], { env: this.env, input });
  }

  async succeed(...args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(args);
    if (exitCode !== 0) throw new Error(`fanfold ${args.join(" ")}: ${stderr}`);
    return stdout;
  }

  /** Waits until exactly these are the members, all vote and none lags. Returns the leader. */
  async untilWhole(ids: readonly string[]): Promise<string> {
    const coordinators = ids.map((id) => `ws://${this.addresses.get(id)}`);
    for (;;) {
      const { replicas, leader, isLeader, epoch } = await CoordinatorClient.describe({ coordinators, token });
      const isWhole = replicas.every(
        ({ reachable, role, decidedIndex }) =>
          reachable && role !== "rejoining" && (decidedIndex ?? 0) >= Math.max(epoch, firstRosterIndex),
      );
      if (
        isLeader &&
        isWhole &&
        replicas
          .map(({ id }) => id)
          .sort()
          .join() === [...ids].sort().join()
      )
        return leader ?? "";
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}
