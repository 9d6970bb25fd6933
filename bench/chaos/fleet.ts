/** A fleet of real processes on this machine, for commands that kill some of them: coordinators and workers. */
import { type ChildProcess, spawn } from "node:child_process";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePorts } from "@fanfold/scripts/free-ports";
import { type ClientOptions, FanfoldError } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import { type NetworkHost, PrivateNetwork } from "./private-network.js";

export const root: string = fileURLToPath(new URL("../../../", import.meta.url));

export interface FleetOptions {
  /** Data folders and logs; the caller removes it. */
  readonly dir: string;
  readonly coordinators: number;
  readonly workers: number;
  readonly slots: number;
  /** Segments are fetched over the network, as between machines; default false. */
  readonly networkShuffle?: boolean;
  /** Further options of the workers. */
  readonly workerFlags?: readonly string[];
  readonly coordinatorFlags?: readonly string[];
  /** A CommonJS script that each daemon runs first. */
  readonly preload?: string;
  /** The built checkout whose daemons run; default: this one. */
  readonly checkout?: string;
}

/** Set in the environment of every process of a fleet, and so of all that they start: its folder. */
export const fleetMark = "CHAOS_FLEET";

/** Ways to fail without closing a connection: SIGSTOP, a power cut, or dropped packets from a host, to it, or both. */
export const silences = ["freeze", "power", "from", "to", "both"] as const;
export type Silence = (typeof silences)[number];

/** One process of the fleet, which can be started again after it was killed. */
export class Member {
  readonly name: string;
  /** `undefined` for the network of this process. */
  readonly host: NetworkHost | undefined;
  readonly #args: readonly string[];
  readonly #dir: string;
  readonly #command: readonly string[];
  #process: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();

  constructor(
    name: string,
    args: readonly string[],
    { dir, checkout, preload }: FleetOptions,
    host?: NetworkHost,
  ) {
    if (preload !== undefined) writeFileSync(join(dir, "preload.cjs"), preload);
    this.#command = [
      ...(preload === undefined ? [] : ["--require", join(dir, "preload.cjs")]),
      commandOf(checkout),
    ];
    this.host = host;
    this.name = name;
    this.#args = args;
    this.#dir = dir;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Undefined when it does not run. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** What it keeps on its disk. */
  get dataDir(): string {
    return join(this.#dir, this.name);
  }

  start(): void {
    if (this.#process !== undefined) return;
    const [file = "", ...before] = [...(this.host?.through ?? []), process.execPath];
    const child = spawn(file, [...before, ...this.#command, ...this.#args, "--data-dir", this.dataDir], {
      env: { ...process.env, FANFOLD_TOKEN: token, TMPDIR: tempDirOf(this.#dir), [fleetMark]: this.#dir },
      stdio: ["ignore", "ignore", "pipe"],
    });
    child.stderr.on("data", (text: Buffer) => appendFileSync(join(this.#dir, `${this.name}.log`), text));
    this.#ended = new Promise((resolve) => {
      child.once("close", () => {
        this.#process = undefined;
        resolve();
      });
    });
    this.#process = child;
  }

  /** Resolves when it is gone. */
  async kill(signal: "SIGKILL" | "SIGTERM" = "SIGKILL"): Promise<void> {
    this.#process?.kill(signal);
    await this.#ended;
  }
}

const token = "a-token-for-chaos-only";

export function commandOf(checkout: string = root): string {
  return join(checkout, "packages/cli/bin/fanfold.js");
}

/** Where the processes of a fleet put what is temporary. */
export function tempDirOf(dir: string): string {
  return join(dir, "tmp");
}

export class Fleet {
  readonly coordinators: readonly Member[];
  readonly workers: readonly Member[];
  readonly target: ClientOptions;
  readonly #network: PrivateNetwork | undefined;

  static async start(options: FleetOptions): Promise<Fleet> {
    const { dir } = options;
    const ports = await freePorts(options.coordinators);
    const ids = ports.map((_, index) => String.fromCharCode(97 + index));
    const network = PrivateNetwork.open();
    const hosts: (NetworkHost | undefined)[] = [];
    for (const _ of ids) hosts.push(await network?.addHost());
    const addresses = ports.map((port, index) => `${hosts[index]?.address ?? "127.0.0.1"}:${port}`);
    const peers = ids.map((id, index) => `${id}=${addresses[index]}`).join(",");
    mkdirSync(tempDirOf(dir), { recursive: true });
    const member = (name: string, args: readonly string[]): Member => new Member(name, args, options);
    const more = options.networkShuffle === true ? ["--network-shuffle"] : [];
    const urls = addresses.map((address) => `ws://${address}`);
    const coordinators = ids.map(
      (id, index) =>
        new Member(
          id,
          [
            "coordinator",
            "--id",
            id,
            "--listen",
            addresses[index] ?? "",
            "--peers",
            peers,
            "--insecure",
            ...(options.coordinatorFlags ?? []),
          ],
          options,
          hosts[index],
        ),
    );
    const workers = Array.from({ length: options.workers }, (_, index) => {
      const name = `w${index + 1}`;
      const slots = String(options.slots);
      const args = ["worker", "--name", name, "--slots", slots, "--coordinators", urls.join(",")];
      return member(name, [...args, "--pass-env", fleetMark, ...more, ...(options.workerFlags ?? [])]);
    });
    const fleet = new Fleet(coordinators, workers, { coordinators: urls, token }, network);
    for (const each of [...coordinators, ...workers]) each.start();
    return fleet;
  }

  private constructor(
    coordinators: readonly Member[],
    workers: readonly Member[],
    target: ClientOptions,
    network: PrivateNetwork | undefined,
  ) {
    this.#network = network;
    this.coordinators = coordinators;
    this.workers = workers;
    this.target = target;
  }

  /** Whoever leads now, waited for until `deadlineMs` of `performance.now()`; undefined when nobody does by then. */
  async leader(deadlineMs: number): Promise<Member | undefined> {
    while (performance.now() < deadlineMs) {
      try {
        const { leader } = await CoordinatorClient.describe(this.target);
        const found = this.coordinators.find(({ name }) => name === leader);
        if (found !== undefined) return found;
      } catch (error) {
        if (!(error instanceof FanfoldError)) throw error;
      }
    }
    return undefined;
  }

  /** The silences that are possible here. */
  get silences(): readonly Silence[] {
    return this.#network === undefined ? ["freeze"] : silences;
  }

  /** Makes a coordinator silent, by SIGSTOP if packets cannot be dropped here. Returns the function that ends this. */
  silence(member: Member, way: Silence): () => Promise<void> {
    const { host, pid } = member;
    if (way === "freeze" || host === undefined || this.#network === undefined) {
      if (pid !== undefined) process.kill(pid, "SIGSTOP");
      return async () => void (pid !== undefined && member.pid === pid && process.kill(pid, "SIGCONT"));
    }
    const heal = this.#network.cut(host, way === "power" ? "both" : way);
    const killed = way === "power" ? member.kill() : undefined;
    return async () => {
      await killed;
      heal();
      member.start();
    };
  }

  async stop(): Promise<void> {
    await Promise.all([...this.coordinators, ...this.workers].map((each) => each.kill()));
  }
}
