/** A PostgreSQL server of a test's own: on loopback, on a free port, in a folder that goes with it. */
import { type ChildProcess, execFileSync, type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import pg from "pg";
import { freePorts } from "../../scripts/free-ports.js";
import { oncePerRun } from "../harness/once-per-run.js";
import { notTested } from "../oracles.js";

/** Where Debian keeps the programs of each version. */
const debian = "/usr/lib/postgresql";

function programsDir(): string | undefined {
  const versions = existsSync(debian) ? readdirSync(debian).sort((a, b) => Number(b) - Number(a)) : [];
  const dirs = [
    ...versions.map((version) => join(debian, version, "bin")),
    ...(process.env["PATH"] ?? "").split(":"),
  ];
  return dirs.find((dir) => existsSync(join(dir, "initdb")) && existsSync(join(dir, "postgres")));
}

const programs = programsDir();
/** Whether tests can have a server. */
export const hasPostgres: boolean = programs !== undefined;
if (!hasPostgres) notTested("sources and sinks of PostgreSQL, which is not installed");

/** Returns the folder with the programs of a server that has pgvector, if there is one. */
export function pgvectorPrograms(): string | undefined {
  const prefix = process.env["FANFOLD_PGVECTOR"];
  if (prefix !== undefined && existsSync(join(prefix, "bin/initdb"))) return join(prefix, "bin");
  notTested("pgvector, which is not installed in FANFOLD_PGVECTOR");
  return undefined;
}

/** The server refuses to run as root. */
export function unprivileged(): { readonly uid?: number; readonly gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const idOf = (option: string): number =>
    Number(execFileSync("id", [option, "nobody"], { encoding: "utf8" }).trim());
  return { uid: idOf("-u"), gid: idOf("-g") };
}

export const password = "a-password-for-tests-only";

/** Runs one command in PostgreSQL's own client, with only these variables. */
export function psql(
  connection: string,
  command: string,
  env: Readonly<Record<string, string | undefined>> = {},
): SpawnSyncReturns<string> {
  const options = ["--no-psqlrc", "--no-password", "--quiet", "--no-align", "--tuples-only"];
  return spawnSync(join(programs!, "psql"), [...options, "--dbname", connection, "--command", command], {
    env,
    encoding: "utf8",
    maxBuffer: Number.POSITIVE_INFINITY,
  });
}

/** A server as it is installed has no prepared transactions. */
export const defaultSettings = { max_prepared_transactions: "0" };

/** Lists the outputs that wait for a commit or an abort. */
export const leftoversQuery =
  "SELECT gid AS name FROM pg_prepared_xacts UNION ALL SELECT tablename FROM pg_tables WHERE tablename LIKE 'fanfold_staging%'";

/** Tests create roles, and inspect all sessions and prepared transactions. So they share only this folder, which is the costly part. */
function initialize(path: string, bin: string): void {
  // The server's user cannot enter the folder of the run.
  const dir = mkdtempSync(join(tmpdir(), "fanfold-postgres-"));
  const user = unprivileged();
  if (user.uid !== undefined && user.gid !== undefined) chownSync(dir, user.uid, user.gid);
  writeFileSync(join(dir, "password"), password);
  const options = "-D data -U tester -A scram-sha-256 --pwfile=password --no-sync -E UTF8 --locale=C";
  execFileSync(join(bin, "initdb"), options.split(" "), { ...user, cwd: dir });
  renameSync(dir, path);
}

export class PostgresServer {
  readonly port: number;
  readonly #dir: string;
  #programs = programs!;
  #settings: Readonly<Record<string, string>>;
  #process: ChildProcess | undefined;

  private constructor(dir: string, port: number, settings: Readonly<Record<string, string>>) {
    this.#dir = dir;
    this.port = port;
    this.#settings = settings;
  }

  /** @param files for its data folder, by name, such as `pg_hba.conf` and `server.key` */
  static async start(
    settings: Readonly<Record<string, string>> = {},
    files: Readonly<Record<string, string>> = {},
    bin: string = programs!,
  ): Promise<PostgresServer> {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-postgres-"));
    const user = unprivileged();
    const template = oncePerRun(`postgres-${encodeURIComponent(bin)}`, (path) => initialize(path, bin));
    execFileSync("cp", ["-a", `${template}/.`, dir]);
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(dir, "data", name), content, { mode: 0o600 });
      if (user.uid !== undefined && user.gid !== undefined)
        chownSync(join(dir, "data", name), user.uid, user.gid);
    }
    const server = new PostgresServer(dir, Number(settings["port"] ?? (await freePorts(1))[0]), {
      max_prepared_transactions: "10",
      ...settings,
    });
    server.#programs = bin;
    await server.startAgain();
    return server;
  }

  /** What a worker needs to find it. */
  get environment(): Readonly<Record<string, string>> {
    const { port } = this;
    return {
      PGHOST: "127.0.0.1",
      PGPORT: `${port}`,
      PGUSER: "tester",
      PGPASSWORD: password,
      PGDATABASE: "postgres",
      // Saves the first connection, which only finds out that the server has no TLS.
      PGSSLMODE: "disable",
    };
  }

  get url(): string {
    return `postgres://tester:${password}@127.0.0.1:${this.port}/postgres`;
  }

  async startAgain(settings: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#settings = { ...this.#settings, ...settings };
    // What is left of a killed server may hold its memory for a moment.
    while (!(await this.#begin())) await pause(50);
  }

  async #begin(): Promise<boolean> {
    const fixed = { listen_addresses: "127.0.0.1", unix_socket_directories: "", port: String(this.port) };
    const settings = Object.entries({ ...fixed, ...this.#settings }).flatMap(([name, value]) => [
      "-c",
      `${name}=${value}`,
    ]);
    const started = spawn(join(this.#programs, "postgres"), ["-D", join(this.#dir, "data"), ...settings], {
      ...unprivileged(),
      cwd: this.#dir,
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#process = started;
    let printed = "";
    const isReady = await new Promise<boolean>((resolve) => {
      started.stderr.setEncoding("utf8").on("data", (text: string) => {
        printed = `${printed}${text}`.slice(-10_000);
        if (text.includes("ready to accept connections")) resolve(true);
      });
      started.once("close", () => resolve(false));
    });
    if (isReady) return true;
    if (/shared memory|lock file/.test(printed)) return false;
    throw new Error(`the server did not start: ${printed}`);
  }

  /** As a machine that loses its power. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  async stop(): Promise<void> {
    await this.#end("SIGINT");
  }

  async #end(signal: "SIGKILL" | "SIGINT"): Promise<void> {
    const ended = this.#process;
    if (ended === undefined || ended.exitCode !== null || ended.signalCode !== null) return;
    const exit = once(ended, "exit");
    ended.kill(signal);
    await exit;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.#dir, { recursive: true, force: true });
  }

  async query<T extends pg.QueryResultRow>(
    text: string,
    values: readonly unknown[] = [],
  ): Promise<readonly T[]> {
    const client = new pg.Client({
      host: "127.0.0.1",
      port: this.port,
      user: "tester",
      password,
      database: "postgres",
    });
    await client.connect();
    try {
      return (await client.query<T>(text, [...values])).rows;
    } finally {
      await client.end();
    }
  }
}
