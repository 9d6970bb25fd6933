/** A folder with arriving files and the outputs of `load-issues.ts`, and a plain model of what those must hold. */
import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { python } from "../../packages/tables/test/delta-oracle.js";
import { FanfoldProcess, type Finished, tempFolder } from "../harness/fanfold-process.js";
import { type PostgresServer, psql } from "../postgres/postgres-server.js";

export const loadIssues: string = fileURLToPath(new URL("./jobs/load-issues.ts", import.meta.url));
export const faults: string = new URL("./faults.mjs", import.meta.url).href;

export interface IssueEvent {
  readonly id: number;
  readonly updated: number;
  readonly title: string;
  readonly team: string;
  readonly erased?: boolean;
}

export interface Fault {
  /** The number of the step before which the process is killed. */
  readonly kill?: number;
  /** Matches the path before whose creation the process waits. */
  readonly hold?: RegExp;
}

/** Starts a command in `dir`. A process that is held goes on when its standard input ends. */
export function started(
  dir: string,
  args: readonly string[],
  { kill, hold }: Fault = {},
  env: object = {},
): FanfoldProcess {
  const fault = {
    NODE_OPTIONS: `--import=${faults}`,
    FAULT_FOLDER: dir,
    FAULT_KILL: String(kill),
    FAULT_HOLD: hold?.source,
  };
  const process = new FanfoldProcess(args, { cwd: dir, env: { ...fault, TMPDIR: tempFolder(), ...env } });
  if (hold === undefined) process.child.stdin?.end();
  return process;
}

export async function succeeded(run: Pick<FanfoldProcess, "finished">): Promise<Finished> {
  const finished = await run.finished;
  expect(finished.exitCode, finished.stderr).toBe(0);
  return finished;
}

/** Returns the rows of a query on the Delta table `t`, as `deltalake` reads it: sorted, and each as one text. */
export async function rowsOf(table: string, sql: string, version?: number): Promise<string[]> {
  const code = `result = [" ".join(map(str, row.values())) for row in query(path, sql, at)]`;
  return ((await python(table, code, { sql, at: version ?? null })) as string[]).sort();
}

/** Makes the versions up to `newest`, and the last vacuum, older than the 30 days for which a log stays. */
export function ageLog(table: string, newest: number = Number.POSITIVE_INFINITY): void {
  const [log, time] = [join(table, "_delta_log"), new Date(Date.now() - 31 * 86_400_000)];
  for (const name of readdirSync(log))
    if (!(Number.parseInt(name, 10) > newest)) utimesSync(join(log, name), time, time);
}

/** The rows of a table with `upsert`, `newer` and `deleteIf`. */
export class IssueModel {
  readonly rows: Map<number, IssueEvent> = new Map();

  /** Applies the events of one run. */
  load(events: readonly IssueEvent[]): void {
    const newest = new Map(
      events.toSorted((one, other) => one.updated - other.updated).map((event) => [event.id, event]),
    );
    for (const [id, event] of newest) {
      if (event.updated < (this.rows.get(id)?.updated ?? 0)) continue;
      if (event.erased) this.rows.delete(id);
      else this.rows.set(id, event);
    }
  }

  get texts(): string[] {
    return [...this.rows.values()]
      .map(({ id, updated, title, team }) => `${id} ${updated} ${title} ${team}`)
      .sort();
  }
}

export class Lake {
  readonly dir: string = tempFolder();
  readonly out: string = join(this.dir, "lake");
  readonly events: IssueEvent[] = [];
  /** The rows that another program has added to `history`. */
  readonly otherTitles: string[] = [];
  readonly #args: readonly string[];
  readonly #server: PostgresServer | undefined;
  #files = 0;

  constructor(
    options: {
      readonly server?: PostgresServer | undefined;
      readonly isPartitioned?: boolean;
      readonly hasUpkeep?: boolean;
    } = {},
  ) {
    this.#server = options.server;
    const params = [
      options.server && "database=1",
      options.isPartitioned && "partitioned=1",
      options.hasUpkeep && "upkeep=1",
    ];
    this.#args = params.flatMap((param) => (param ? ["--set", param] : []));
    mkdirSync(join(this.dir, "events"));
  }

  /** Adds a file, and returns its path. A late file has an old time, and a name before all others. */
  arrive(events: readonly IssueEvent[], isLate = false): string {
    this.#files += 1;
    const path = join(this.dir, "events", `${isLate ? 1000 - this.#files : 1000 + this.#files}.jsonl`);
    writeFileSync(path, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
    if (isLate) utimesSync(path, 1_000_000, 1_000_000);
    this.events.push(...events);
    return path;
  }

  start(fault: Fault = {}, more: readonly string[] = []): FanfoldProcess {
    const args = ["run", loadIssues, "events", "--out", "lake", "--mode", "append", "--workers", "1"];
    return started(this.dir, [...args, ...this.#args, ...more], fault, { DATABASE_URL: this.#server?.url });
  }

  load(...more: readonly string[]): Promise<Finished> {
    return succeeded(this.start({}, more));
  }

  issues(version?: number): Promise<string[]> {
    return rowsOf(join(this.out, "issues"), "select id, updated, title, team from t", version);
  }

  inDatabase(query: string): string[] {
    return psql(this.#server!.url, query).stdout.split("\n").filter(Boolean).sort();
  }

  /** Checks that the outputs without a key have each event exactly once. */
  async expectEachOnce(): Promise<void> {
    const titles = (isWanted: (event: IssueEvent) => unknown): string[] =>
      this.events.flatMap((event) => (isWanted(event) ? event.title : [])).sort();
    expect(await rowsOf(join(this.out, "history"), "select title from t")).toEqual(
      [...titles(({ erased }) => !erased), ...this.otherTitles].sort(),
    );
    const { files } = JSON.parse(readFileSync(join(this.out, "_SUCCESS"), "utf8")) as {
      files: { name: string }[];
    };
    const lines = files.flatMap(({ name }) =>
      readFileSync(join(this.out, name), "utf8").split("\n").filter(Boolean),
    );
    expect(lines.map((line) => JSON.parse(line).title).sort()).toEqual(titles(({ erased }) => erased));
    if (this.#server !== undefined)
      expect(this.inDatabase("SELECT title FROM log")).toEqual(titles(() => true));
  }
}
