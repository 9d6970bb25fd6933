/** The driver of all `stored-*.test.ts` files: it unpacks what a release stored, starts it, and makes the checks that the records share. */
import { type ChildProcess, execFile, execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { promisify } from "node:util";
import type { DuckDBConnection } from "@duckdb/node-api";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { FanfoldProcess, fanfold, outputLines, startWorker, token } from "../harness/fanfold-process.js";
import { leadersView } from "../harness/replicas.js";
import { PostgresServer } from "../postgres/postgres-server.js";
import { root } from "./built-release.js";
import { lockFolder } from "./lock-folder.js";

interface Job {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly out: string;
}

/** Runs a command that must succeed, and returns what it prints. */
type Ask = (line: string) => Promise<string>;

/** The way to start and reach the stored coordinators. */
interface Access {
  start(id: string, port: number, flags: string): FanfoldProcess;
  readonly ask: Ask;
  get(port: number, path: string): Promise<unknown>;
}

interface RecordOptions {
  /** The ports of the coordinators a, b and c. Since 0.3.0, their folders name them. */
  readonly ports: readonly number[];
  /** The folder in which the log names the jobs' files. */
  readonly dir?: string;
  /** Default: a shared secret, without TLS. */
  readonly access?: Access;
  readonly snapshotShows?: RegExp;
  /** Returns the jobs of the backup, if they are not those of `jobs.json`. */
  readonly backedUp?: (jobs: readonly Job[]) => object[];
  /** Further checks of the cluster that this build restores, and then of the one that the release restored. */
  readonly expectRestored?: (ask: Ask, url: string) => Promise<void>;
}

const members = ["a", "b", "c"];

/** Returns the fields of `fanfold jobs --json` that must survive an upgrade. */
export function essence(jobs: readonly Job[]): Job[] {
  return jobs
    .map(({ id, name, state, out }) => ({ id, name, state, out }))
    .sort((a, b) => a.id.localeCompare(b.id));
}

/** Unpacks the record before each test of the current file or suite, and adds the tests of its snapshot and backup. */
export function storedRecord(release: string, options: RecordOptions): StoredRecord {
  const record = new StoredRecord(release, options);
  let lock: ChildProcess | undefined;
  beforeAll(async () => {
    lock = await lockFolder(record.dir);
  });
  beforeEach(() => record.unpack());
  afterAll(() => {
    if (lock === undefined) return;
    rmSync(record.dir, { recursive: true, force: true });
    lock.stdin?.end();
  });

  const { snapshotShows = /\d nodes[\s\S]*paused/, backedUp, expectRestored } = options;
  if (record.has("cluster.snapshot"))
    it("opens the cluster snapshot", async () => {
      expect(await record.succeed("inspect cluster.snapshot")).toMatch(snapshotShows);
    });
  if (record.has("cluster.backup"))
    it("restores the backup, and starts on the folder that the release restored", async () => {
      await record.succeed("cluster restore cluster.backup --id r --data-dir data/new");
      for (const folder of ["new", "restored"]) {
        const started = record.coordinator(folder, 0, "--id r");
        const url = (await started.printed(/"url":"(ws:[^"]+)"/))[1]!;
        const ask: Ask = (line) => record.succeed(`${line} --coordinators ${url}`);
        expect(essence(JSON.parse(await ask("jobs --json")))).toMatchObject(
          backedUp?.(record.jobs) ?? record.jobs,
        );
        await expectRestored?.(ask, url);
      }
    });
  return record;
}

/** The functions that tests call most are bound, so that a file can destructure them. */
export class StoredRecord {
  readonly dir: string;
  readonly urls: string;
  readonly #ports: readonly number[];
  readonly #archive: string;
  readonly #names: readonly string[];
  readonly #access: Access;
  #coordinators: FanfoldProcess[] = [];
  #duckdb: DuckDBConnection | undefined;

  constructor(release: string, { ports, dir = `/tmp/fanfold-compat-${release}`, access }: RecordOptions) {
    this.dir = dir;
    this.urls = ports.map((port) => `ws://127.0.0.1:${port}`).join();
    this.#ports = ports;
    this.#archive = join(root, "test/released", release, "stored.tar.gz");
    this.#names = execFileSync("tar", ["tzf", this.#archive], { encoding: "utf8" })
      .split("\n")
      .map((name) => join(name));
    const headers = { authorization: `Bearer ${token}` };
    this.#access = access ?? {
      start: (id, port, flags) => this.coordinator(id, port, `--id ${id} ${flags}`),
      ask: (line) => this.succeed(`${line} --coordinators ${this.urls}`),
      get: async (port, path) => (await fetch(`http://127.0.0.1:${port}${path}`, { headers })).json(),
    };
  }

  has(name: string): boolean {
    return this.#names.includes(name);
  }

  unpack(): void {
    rmSync(this.dir, { recursive: true, force: true });
    mkdirSync(this.dir);
    execFileSync("tar", ["xzf", this.#archive, "-C", this.dir]);
  }

  get jobs(): Job[] {
    return essence(JSON.parse(this.text("jobs.json")));
  }

  get endedJobs(): Job[] {
    return this.jobs.filter(({ state }) => !/running|paused|committing/.test(state));
  }

  readonly text = (name: string): string => readFileSync(join(this.dir, name), "utf8");
  readonly lines = (name: string): string[] => this.text(name).trimEnd().split("\n");
  readonly written = (name: string): string[] => outputLines(join(this.dir, "out", name)).sort();
  readonly move = (from: string, to: string): void => renameSync(join(this.dir, from), join(this.dir, to));
  readonly idsOf = (job: string): string[] => this.jobs.flatMap(({ id, name }) => (name === job ? id : []));
  readonly onCluster: Ask = (line) => this.#access.ask(line);

  /** Returns the rows of a DuckDB query, as sorted lines of JSON arrays. */
  readonly rowsOf = async (sql: string): Promise<string[]> => {
    const { DuckDBInstance } = await import("@duckdb/node-api");
    const settings = { autoinstall_known_extensions: "false", file_search_path: this.dir };
    this.#duckdb ??= await (await DuckDBInstance.create(":memory:", settings)).connect();
    const rows = (await this.#duckdb.runAndReadAll(sql)).getRowsJS();
    expect(rows).not.toEqual([]);
    return rows
      .map((row) => JSON.stringify(row, (_, value) => (typeof value === "bigint" ? Number(value) : value)))
      .sort();
  };

  readonly succeed: Ask = async (line) => {
    const words = line.split(" ");
    // The inputs are tiny, so a second executor would only add its start.
    if (words[0] === "run") words.push("--workers", "1");
    for (;;) {
      const { exitCode, stdout, stderr } = await fanfold(words, { cwd: this.dir });
      // On a busy machine, an election may outlast the patience of a client.
      if (stderr.includes("NO_LEADER")) continue;
      expect(exitCode, stderr).toBe(0);
      return stdout;
    }
  };

  async runScript(...words: string[]): Promise<string> {
    if (mkdirSync(join(this.dir, "node_modules"), { recursive: true }) !== undefined)
      symlinkSync(root, join(this.dir, "node_modules/fanfold"));
    return (await promisify(execFile)(process.execPath, words, { cwd: this.dir })).stdout;
  }

  /** Loads the record's dump into a new server, and sets `DATABASE_URL`. */
  async startPostgres(settings: Readonly<Record<string, string>> = {}): Promise<PostgresServer> {
    const server = await PostgresServer.start({ fsync: "off", ...settings });
    onTestFinished(() => server.remove());
    vi.stubEnv("DATABASE_URL", server.url);
    const loaded = spawnSync("psql", [server.url, "-f", "postgres.sql"], { cwd: this.dir, encoding: "utf8" });
    expect(loaded.stderr).toBe("");
    return server;
  }

  coordinator(folder: string, port: number, flags = ""): FanfoldProcess {
    const line = `coordinator --data-dir data/${folder} --listen 127.0.0.1:${port} ${flags}`;
    return new FanfoldProcess(line.trim().split(" "), { cwd: this.dir });
  }

  /** Each further slot would start another process for every job. */
  async startWorker(...flags: string[]): Promise<void> {
    await startWorker("w", this.urls, join(this.dir, "w"), ["--slots", "1", ...flags]);
  }

  /** Starts the coordinators, after killing any that run. Checks their jobs, and their members and history if these were recorded. */
  async start(flags = ""): Promise<void> {
    await Promise.all(this.#coordinators.map(kill));
    const startedMs = Date.now();
    this.#coordinators = members.map((id, n) => this.#access.start(id, this.#ports[n]!, flags));
    await Promise.all(this.#coordinators.map((started) => started.printed(/coordinator is listening/)));
    // An active schedule makes up for the run that it has missed.
    const stored = JSON.parse(await this.onCluster("jobs --json")).filter(
      (job: { schedule?: unknown; times: { submittedMs: number } }) =>
        !(job.schedule && job.times.submittedMs >= startedMs),
    );
    expect(essence(stored)).toEqual(this.jobs);
    if (!this.has("cluster.json") && !this.has("history.json")) return;
    const { view, port } = await this.leader();
    if (this.has("cluster.json")) {
      const { clusterId, replicas } = JSON.parse(this.text("cluster.json"));
      const addresses = replicas.map(({ id, url }: Record<string, string>) => ({ id, url }));
      expect(view).toMatchObject({ clusterId, replicas: addresses });
    }
    if (this.has("history.json")) for (const { id } of this.endedJobs) await this.expectEvents(port, id);
  }

  /** Starts the folders of a release before 0.3.0 three times. They do not list their members until this build has run. */
  async startAndMigrate(): Promise<void> {
    // Alone, this one would lead with a log of its own.
    const alone = await this.coordinator("a", 0).finished;
    expect(alone.stderr).toMatch(/FOLDER_MISMATCH.*--peers a=HOST:PORT,b=HOST:PORT,c=HOST:PORT/);
    const peers = members.map((id, n) => `${id}=127.0.0.1:${this.#ports[n]}`).join();
    for (const _ of [1, 2, 3]) await this.start(`--peers ${peers}`);
    // They are migrated: a coordinator finds the others without --peers.
    await kill(this.#coordinators[0]!);
    this.#coordinators[0] = this.coordinator("a", this.#ports[0]!);
    await this.#coordinators[0].printed(/coordinator is listening/);
    while ((await this.leader()).view.toleratedFailures < 1);
  }

  /** Starts the coordinators, and waits until they have posted a notification about each of these jobs. */
  async startUntilPosted(ids: readonly string[]): Promise<void> {
    let posted = "";
    const receiver = createServer(async (request, response) => {
      const body = await textOf(request);
      posted += body;
      response.end();
      receiver.emit("posted");
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void receiver.close());
    await once(receiver, "listening");
    await this.start(`--notify-url http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`);
    while (!ids.every((id) => posted.includes(id))) await once(receiver, "posted");
  }

  /** Resumes jobs, and waits until all have succeeded. Each is given by its id and any further arguments. */
  async finish(...jobs: string[]): Promise<void> {
    for (const job of jobs) await this.onCluster(`resume ${job}`);
    await this.onCluster(`wait ${jobs.map((job) => job.split(" ")[0]).join(" ")}`);
  }

  async runSchedule(name: string): Promise<void> {
    await this.onCluster(`wait ${(await this.onCluster(`schedules run ${name}`)).trim()}`);
  }

  /** Returns the leader's port, and its own answer to `fanfold cluster --json`. */
  async leader() {
    const view = await leadersView(async () => JSON.parse(await this.onCluster("cluster --json")));
    return { view, port: this.#ports[members.indexOf(view.leader)]! };
  }

  /** Returns a part of a job's history as the release showed it, and as the leader does now. */
  async historyOf(leaderPort: number, id: string, part: "events" | "attempts") {
    const shown = await this.#access.get(leaderPort, `/v1/jobs/${id}/${part}`);
    return { stored: JSON.parse(this.text("history.json"))[id][part], shown };
  }

  async expectEvents(leaderPort: number, id: string): Promise<void> {
    const { stored, shown } = await this.historyOf(leaderPort, id, "events");
    const events = stored.events.map(({ atMs, text }: Record<string, unknown>) =>
      expect.objectContaining({ atMs, text }),
    );
    expect(shown).toMatchObject({ events: expect.arrayContaining(events) });
  }
}

async function kill({ child, finished }: FanfoldProcess): Promise<void> {
  child.kill("SIGKILL");
  await finished;
}
