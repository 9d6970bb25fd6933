/** A real S3 service on loopback, for tests and measurements: Ceph's gateway (RGW), one monitor, and one storage daemon in memory. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { freePort } from "../free-ports.js";

const isInstalled = ["radosgw", "ceph-mon", "ceph-osd"].every((program) =>
  (process.env["PATH"] ?? "").split(delimiter).some((dir) => existsSync(join(dir, program))),
);

/** Why the service cannot be started, if so. */
export const cephProblem: string | undefined = isInstalled
  ? undefined
  : "Ceph is not installed: apt-get install --no-install-recommends radosgw ceph-mon ceph-osd";

/** Two users. Neither has access to the other's buckets. */
export const keys = {
  writer: { accessKeyId: "writer-key", secretAccessKey: "writer-secret" },
  stranger: { accessKeyId: "stranger-key", secretAccessKey: "stranger-secret" },
} as const;

export interface S3Server {
  readonly url: string;
  stop(): Promise<void>;
}

/**
 * A loopback address of this process alone. Seconds pass between choosing a port and listening on it; on 127.0.0.1 another test could
 * take it meanwhile.
 */
export const host: string = `127.${1 + (process.pid >> 16)}.${(process.pid >> 8) & 255}.${process.pid & 255}`;

export async function startS3(): Promise<S3Server> {
  const ceph = new Ceph();
  try {
    return { url: await ceph.start(), stop: () => ceph.stop() };
  } catch (error) {
    await ceph.stop();
    throw error;
  }
}

class Ceph {
  readonly #dir = mkdtempSync(join(tmpdir(), "fanfold-s3-"));
  readonly #config = join(this.#dir, "ceph.conf");
  readonly #daemons: ChildProcess[] = [];

  /** Returns the gateway's URL. */
  async start(): Promise<string> {
    writeFileSync(this.#config, configText(this.#dir, await freePort()));
    mkdirSync(join(this.#dir, "osd"));
    await this.#run("ceph-mon", "-i", "a", "--mkfs");
    await this.#serve(/is new leader/, "ceph-mon", "-i", "a");
    await this.#run("ceph", "osd", "create");
    await this.#run("ceph-osd", "-i", "0", "--mkfs");
    await this.#serve(/state: booting -> active/, "ceph-osd", "-i", "0");
    for (const [name, { accessKeyId, secretAccessKey }] of Object.entries(keys)) {
      const user = [`--uid=${name}`, `--display-name=${name}`];
      const key = [`--access-key=${accessKeyId}`, `--secret=${secretAccessKey}`];
      await this.#run("radosgw-admin", "user", "create", ...user, ...key);
    }
    const endpoint = `${host}:${await freePort()}`;
    await this.#serve(
      /service_daemon_register/,
      "radosgw",
      `--rgw-frontends=beast endpoint=${endpoint} tcp_nodelay=1`,
    );
    return `http://${endpoint}`;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#daemons.map((daemon) => daemon.kill("SIGKILL") && once(daemon, "exit")));
    rmSync(this.#dir, { recursive: true, force: true });
  }

  async #run(program: string, ...args: string[]): Promise<void> {
    await promisify(execFile)("setpriv", this.#command(program, args));
  }

  /** Starts a daemon, and resolves when its log says that it is `ready`. */
  #serve(ready: RegExp, program: string, ...args: string[]): Promise<void> {
    const daemon = spawn("setpriv", this.#command(program, [...args, "-d"]), {
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.#daemons.push(daemon);
    return new Promise((resolve, reject) => {
      let log = "";
      const read = (text: string): void => {
        log = log.slice(-4_000) + text;
        if (ready.test(log)) resolve();
      };
      for (const stream of [daemon.stdout, daemon.stderr]) stream.setEncoding("utf8").on("data", read);
      daemon.once("error", reject);
      daemon.once("close", () => reject(new Error(`${program} did not start:\n${log}`)));
    });
  }

  /** Arguments of `setpriv`, which makes the program end with this process, even if that is killed. */
  #command(program: string, args: readonly string[]): string[] {
    return ["--pdeathsig", "KILL", program, "-c", this.#config, ...args];
  }
}

function configText(dir: string, monitorPort: number): string {
  return `[global]
fsid = ${randomUUID()}
mon host = v2:${host}:${monitorPort}
ms bind msgr1 = false
auth cluster required = none
auth service required = none
auth client required = none
ms mon client mode = crc
run dir = ${dir}
crash dir = ${dir}
admin socket = ""
log to file = false
osd pool default size = 1
osd pool default pg num = 1
osd pool default pg autoscale mode = off
osd crush chooseleaf type = 0

[mon]
public addr = v2:${host}:${monitorPort}
mon data = ${dir}/mon
mon cluster log to file = false
# By default the monitor stops when 5% of the disk is left, and waits a second before each change, such as a new pool.
mon data avail crit = 0
paxos propose interval = 0.01
paxos min wait = 0.001

[osd]
public addr = ${host}
cluster addr = ${host}
osd data = ${dir}/osd
osd objectstore = memstore
memstore device bytes = 4G

[client]
rgw data = ${dir}
rgw thread pool size = 16
rgw override bucket index max shards = 1
rgw enable gc threads = false
rgw enable lc threads = false
`;
}
