/** A PgBouncer of a test's own, on loopback, in transaction mode. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../../scripts/free-ports.js";
import { notTested } from "../oracles.js";
import { programPath } from "../programs.js";
import { password, unprivileged } from "./postgres-server.js";

const program = programPath("pgbouncer", ["/usr/sbin"]);
export const hasPgBouncer: boolean = program !== undefined;
if (!hasPgBouncer) notTested("PostgreSQL behind PgBouncer, which is not installed");

export class PgBouncer {
  readonly #dir = mkdtempSync(join(tmpdir(), "fanfold-pgbouncer-"));
  #process: ChildProcess | undefined;
  #port = 0;

  /** The database `single` has a pool of one session, so every client sees what the one before has left. `postgres` has four. */
  async start(serverPort: number): Promise<void> {
    [this.#port = 0] = await freePorts(1);
    const server = `host=127.0.0.1 port=${serverPort} dbname=postgres`;
    const settings = [
      ...["[databases]", `single = ${server} pool_size=1`, `postgres = ${server} pool_size=4`],
      ...["[pgbouncer]", "listen_addr = 127.0.0.1", `listen_port = ${this.#port}`, "unix_socket_dir ="],
      ...[
        "pool_mode = transaction",
        "server_round_robin = 1",
        "auth_type = scram-sha-256",
        "auth_file = users",
      ],
    ];
    chmodSync(this.#dir, 0o755);
    writeFileSync(join(this.#dir, "users"), `"tester" "${password}"\n`);
    writeFileSync(join(this.#dir, "pgbouncer.ini"), `${settings.join("\n")}\n`);
    const started = spawn(program!, ["pgbouncer.ini"], {
      ...unprivileged(),
      cwd: this.#dir,
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#process = started;
    let printed = "";
    await new Promise<void>((resolve, reject) => {
      started.stderr.setEncoding("utf8").on("data", (text: string) => {
        printed = `${printed}${text}`.slice(-10_000);
        if (printed.includes("process up")) resolve();
      });
      started.once("close", () => reject(new Error(`PgBouncer did not start: ${printed}`)));
    });
  }

  urlOf(database: "single" | "postgres"): string {
    return `postgres://tester:${password}@127.0.0.1:${this.#port}/${database}`;
  }

  async remove(): Promise<void> {
    if (this.#process?.kill("SIGKILL")) await once(this.#process, "exit");
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
