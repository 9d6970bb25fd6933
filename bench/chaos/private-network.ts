/**
 * Gives each coordinator a network namespace, so that its packets can be dropped. The command runs itself again in a
 * namespace of its own, which has the bridge: nothing of the machine's network is touched, and nothing is left behind.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";

const insideVariable = "CHAOS_PRIVATE_NETWORK";
const unshare = ["--map-root-user", "--net"];
/** No host has this address, so frames to it are lost without an error. */
const nobodysMac = "02:00:00:00:00:00";

/** Returns the exit code of this command's run in a private network; `undefined` within that run, or if there can be none. */
export function runInPrivateNetwork(): number | undefined {
  if (process.env[insideVariable] !== undefined) {
    ip([], "link set lo up");
    return undefined;
  }
  const probe = spawnSync("unshare", [
    ...unshare,
    "sh",
    "-c",
    "ip link add name br0 type bridge && ip link add name v0 type veth peer name v1",
  ]);
  if (probe.status !== 0) {
    console.log("No packets are dropped: that needs iproute2 and user namespaces.");
    return undefined;
  }
  const env = { ...process.env, [insideVariable]: "1" };
  return spawnSync("unshare", [...unshare, ...process.argv], { stdio: "inherit", env }).status ?? 1;
}

export interface NetworkHost {
  readonly address: string;
  readonly device: string;
  /** Runs the command that follows it on this host. */
  readonly through: readonly string[];
}

export class PrivateNetwork {
  /** This process and the workers are on the first one. */
  readonly #hosts: NetworkHost[] = [{ address: "10.78.0.1", device: "bridge", through: [] }];

  /** Returns `undefined` outside of `runInPrivateNetwork`. */
  static open(): PrivateNetwork | undefined {
    return process.env[insideVariable] === undefined ? undefined : new PrivateNetwork();
  }

  private constructor() {
    // A bridge without an address of its own would change it with each new host.
    const bridge = [
      "link add bridge address 02:00:00:00:00:01 type bridge",
      "addr add 10.78.0.1/24 dev bridge",
      "link set bridge up",
    ];
    ip([], ...bridge);
  }

  async addHost(): Promise<NetworkHost> {
    // The namespace lasts until this process ends, and with it the holder's input.
    const holder = spawn("unshare", ["--net", "sh", "-c", "echo up; exec cat"], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    await once(holder.stdout, "data");
    for (const handle of [holder, holder.stdin as Socket, holder.stdout as Socket]) handle.unref();
    const number = this.#hosts.length + 1;
    const host = {
      address: `10.78.0.${number}`,
      device: "eth0",
      through: ["nsenter", "--target", String(holder.pid), "--net", "--"],
    };
    ip(
      [],
      `link add host${number} type veth peer name eth0 netns ${holder.pid}`,
      `link set host${number} master bridge up`,
    );
    ip(host.through, "link set lo up", `addr add ${host.address}/24 dev eth0`, "link set eth0 up");
    this.#hosts.push(host);
    return host;
  }

  /** Drops the packets from a host, to it, or both. Returns the function that ends this. */
  cut(host: NetworkHost, way: "from" | "to" | "both"): () => void {
    const pairs = this.#hosts
      .filter((other) => other !== host)
      .flatMap((other) => [
        ...(way === "to" ? [] : [[host, other] as const]),
        ...(way === "from" ? [] : [[other, host] as const]),
      ]);
    for (const [from, to] of pairs)
      ip(from.through, `neigh replace ${to.address} lladdr ${nobodysMac} dev ${from.device} nud permanent`);
    return () => {
      for (const [from, to] of pairs)
        ip(from.through, `neigh flush to ${to.address} dev ${from.device} nud all`);
    };
  }
}

function ip(through: readonly string[], ...lines: readonly string[]): void {
  const [file = "", ...args] = [...through, "ip", "-batch", "-"];
  execFileSync(file, args, { input: `${lines.join("\n")}\n`, stdio: ["pipe", "ignore", "pipe"] });
}
