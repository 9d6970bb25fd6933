import { join } from "node:path";
import { FanfoldError } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import { freePorts } from "../../scripts/free-ports.js";
import { FanfoldProcess, fanfold, token } from "./fanfold-process.js";

export interface Replica {
  readonly id: string;
  readonly url: string;
  process: FanfoldProcess;
  start(): Promise<void>;
  /** Starts it without waiting for anything: it may refuse. */
  again(): FanfoldProcess;
}

export interface ClusterView {
  readonly leader: string | null;
  readonly isLeader: boolean;
  readonly toleratedFailures: number;
  readonly replicas: readonly {
    readonly id: string;
    readonly url: string;
    readonly role: string;
    readonly reachable: boolean;
    readonly problem: string | null;
    readonly decidedIndex: number | null;
  }[];
  readonly workers: readonly { readonly name: string; readonly running: number }[];
}

export class Replicas {
  readonly all: readonly Replica[];

  static async start(dir: string, count = 3): Promise<Replicas> {
    const ports = await freePorts(count);
    const ids = ports.map((_, index) => String.fromCharCode(97 + index));
    const peers = ids.map((id, index) => `${id}=127.0.0.1:${ports[index]}`).join(",");
    const all = ids.map((id, index): Replica => {
      const listen = `127.0.0.1:${ports[index]}`;
      const args = [
        "coordinator",
        "--id",
        id,
        "--listen",
        listen,
        "--peers",
        peers,
        "--data-dir",
        join(dir, id),
      ];
      const replica: Replica = {
        id,
        url: `ws://${listen}`,
        process: new FanfoldProcess(args),
        again() {
          replica.process = new FanfoldProcess(args);
          return replica.process;
        },
        async start() {
          replica.process = new FanfoldProcess(args);
          await replica.process.printed(/coordinator is listening/);
        },
      };
      return replica;
    });
    await Promise.all(all.map((replica) => replica.process.printed(/coordinator is listening/)));
    return new Replicas(all);
  }

  private constructor(all: readonly Replica[]) {
    this.all = all;
  }

  get urls(): string {
    return this.all.map(({ url }) => url).join(",");
  }

  async view(): Promise<ClusterView> {
    const { stdout } = await fanfold(["cluster", "--json", "--coordinators", this.urls]);
    return JSON.parse(stdout) as ClusterView;
  }

  /** Asks until somebody leads; from this process, which costs a tenth of what the command does. */
  async leader(): Promise<Replica> {
    const target = { coordinators: this.all.map(({ url }) => url), token };
    const { leader } = await leadersView(() => CoordinatorClient.describe(target));
    return this.all.find(({ id }) => id === leader)!;
  }

  /** A client's command, again as long as it finds no leader: see `patiently`. */
  async run(args: readonly string[], urls: string = this.urls): ReturnType<typeof fanfold> {
    for (;;) {
      const done = await fanfold([...args, "--coordinators", urls]);
      if (!done.stderr.includes("NO_LEADER")) return done;
    }
  }

  async kill(replica: Replica): Promise<void> {
    replica.process.child.kill("SIGKILL");
    await replica.process.finished;
  }
}

/**
 * Reads the state of a cluster until the answer is the leader's own. A leader that a busy machine stalls for half a second is replaced,
 * so any single answer may name no leader, or a former one. A new leader names itself only when a majority has reported its status.
 */
export async function leadersView<View extends Pick<ClusterView, "leader" | "isLeader">>(
  read: () => Promise<View>,
): Promise<View> {
  for (;;) {
    const view = await read();
    if (view.isLeader && view.leader !== null) return view;
  }
}

/** Tries again as long as nobody leads: on a busy machine, elections may outlast the patience of a client. */
export async function patiently<T>(attempt: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof FanfoldError) || error.code !== "NO_LEADER") throw error;
    }
  }
}
