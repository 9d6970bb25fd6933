/** Every file counts once after the same command has run again, despite kills and concurrent writers. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { python } from "../../packages/tables/test/delta-oracle.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "../postgres/postgres-server.js";
import { sampled, seeds, sweep } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { ageLog, type IssueEvent, IssueModel, Lake, succeeded } from "./lake.js";

let server: PostgresServer;
beforeAll(async () => {
  if (hasPostgres) server = await PostgresServer.start();
});
afterAll(() => server?.remove());
beforeEach(async () => void (await server?.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public")));

/** More than the number of renames and links of a run. */
const stepsMax = 26;
const firstCommit = /issues\/_delta_log\/\d+\.json$/;

/** Drives a lake with random events, and keeps a model of each table with a key. */
class Trial {
  readonly lake: Lake;
  readonly #draws: Draws;
  readonly #delta = new IssueModel();
  readonly #database: IssueModel | undefined;
  /** The events that have arrived since the outputs last had all. */
  #pending: IssueEvent[] = [];
  #times = 0;

  constructor(seed: number, hasDatabase: boolean, hasUpkeep = false) {
    this.#draws = new Draws(seed);
    this.#database = hasDatabase ? new IssueModel() : undefined;
    this.lake = new Lake({
      server: hasDatabase ? server : undefined,
      isPartitioned: seed % 3 === 0,
      hasUpkeep,
    });
  }

  /** Times are in random order, but unique, so that the model need not break ties. */
  #event(id: number, mayErase: boolean): IssueEvent {
    const updated = this.#draws.below(1000) * 1000 + ++this.#times;
    const erased = mayErase && this.#draws.below(5) === 0;
    return { id, updated, title: `t${this.#times}`, team: "abc"[this.#draws.below(3)]!, erased };
  }

  /** A file's erasures are the last events of their keys in a round, unless `mayErase`, so that it does not matter which run loads it. */
  arrive(mayErase = true): void {
    const events = Array.from({ length: 1 + this.#draws.below(8) }, () =>
      this.#event(this.#draws.below(20), mayErase),
    );
    this.lake.arrive(events, this.#draws.below(3) === 0);
    this.#pending.push(...events);
  }

  /** Commits to the table of issues with `deltalake`. */
  async writeAsOther(): Promise<void> {
    const [table, rows] = [join(this.lake.out, "issues"), this.#delta.rows];
    const id = this.#draws.below(20);
    const kind = this.#draws.below(3);
    if (kind === 0) await python(table, "DeltaTable(path).optimize.compact()");
    else if (kind === 1 || rows.has(id)) {
      await python(table, "DeltaTable(path).delete(f'id = {id}')", { id });
      rows.delete(id);
    } else {
      const { erased: _, ...row } = this.#event(id, false);
      const code =
        "table = DeltaTable(path); write_deltalake(table, pa.Table.from_pylist([row], pa.schema(table.schema().to_arrow())), mode='append')";
      await python(table, code, { row });
      rows.set(id, row);
    }
  }

  async killed(step: number): Promise<boolean> {
    this.arrive();
    const { exitCode, stderr } = await this.lake.start({ kill: step }).finished;
    expect([null, 0], stderr).toContain(exitCode);
    return exitCode === null;
  }

  /** Gives the next run small files to join, and old versions to delete. Returns the one version of `issues` that is retained. */
  async #makeUpkeepDue(): Promise<unknown> {
    const [issues, history] = [join(this.lake.out, "issues"), join(this.lake.out, "history")];
    const events = Array.from({ length: 10 }, () => this.#event(0, false));
    const code =
      "for each in events: write_deltalake(path, pa.table({'title': [each['title']]}), mode='append')";
    await python(history, code, { events });
    this.lake.otherTitles.push(...events.map(({ title }) => title));
    for (const table of [issues, history]) ageLog(table);
    return python(issues, "result = DeltaTable(path).version()");
  }

  /** Runs one random scene. */
  async play(): Promise<void> {
    const { lake } = this;
    const [version, earlier] = [await this.#makeUpkeepDue(), this.#delta.texts];
    const scene = this.#draws.below(5);
    if (scene === 0) {
      await this.killed(1 + this.#draws.below(stepsMax));
      await lake.start({ kill: 1 + this.#draws.below(stepsMax) }).finished;
    } else if (scene === 1) {
      this.arrive();
      const held = lake.start({ hold: firstCommit });
      await held.printed(/held/);
      await this.writeAsOther();
      held.child.stdin?.end();
      await succeeded(held);
    } else if (scene === 2) await this.#overtake();
    else if (scene === 3) {
      this.arrive(false);
      const first = lake.start();
      const second = lake.start();
      this.arrive(false);
      for (const { exitCode, stderr } of await Promise.all([first.finished, second.finished]))
        if (exitCode !== 0) expect(stderr).toContain("OUTPUT_CONFLICT");
    } else {
      await this.writeAsOther();
      this.arrive();
      this.arrive();
    }
    await this.check();
    expect(await lake.issues(version as number)).toEqual(earlier);
  }

  /** A run falls silent in the middle of its commit, and wakes up after another has loaded the same files and more. */
  async #overtake(): Promise<void> {
    this.arrive(false);
    const held = this.lake.start({
      hold: this.#draws.below(2) === 0 ? firstCommit : /history\/_delta_log\/\d+\.json$/,
    });
    await held.printed(/held/);
    if (this.#draws.below(2) === 0) this.arrive(false);
    await this.lake.load();
    held.child.stdin?.end();
    const { exitCode, stderr } = await held.finished;
    if (exitCode !== 0) expect(stderr).toContain("OUTPUT_CONFLICT");
  }

  async check(): Promise<void> {
    const { lake } = this;
    await lake.load();
    for (const model of [this.#delta, this.#database]) model?.load(this.#pending);
    this.#pending = [];
    expect(await lake.issues()).toEqual(this.#delta.texts);
    if (this.#database !== undefined)
      expect(lake.inDatabase("SELECT concat_ws(' ', id, updated, title, team) FROM issues")).toEqual(
        this.#database.texts,
      );
    await lake.expectEachOnce();
  }
}

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "loads into Delta tables") || !hasPostgres)(
  "a load",
  () => {
    it.each(seeds({ sample: 1, full: 8 }))(
      "equals a plain model after random faults and other writers, with seed %i",
      { timeout: 900_000, tags: "breadth" },
      async (seed) => {
        const trial = new Trial(seed, seed % 2 === 0, true);
        trial.arrive(false);
        await trial.check();
        for (let scene = 0; scene < sweep({ sample: 3, full: 8 }); scene += 1) await trial.play();
      },
    );

    it("is completed by the next run after a kill before each step", { timeout: 900_000 }, async () => {
      const trial = new Trial(1, true);
      for (const step of sampled(
        Array.from({ length: stepsMax }, (_, index) => index + 1),
        9,
      )) {
        const isKilled = await trial.killed(step);
        if (step === 1 || step === stepsMax) expect(isKilled).toBe(step === 1);
        await trial.check();
      }
      // A later run removes what the killed ones have staged.
      trial.arrive();
      await trial.check();
      expect(await server.query(leftoversQuery)).toEqual([]);
    });

    it("reads only the files that the other outputs lack after an interrupted commit, and then the new ones", async () => {
      const lake = new Lake();
      const event = (id: number): IssueEvent => ({ id, updated: 1, title: `t${id}`, team: "a" });
      lake.arrive([event(1)]);
      await lake.load();
      lake.arrive([event(2), event(3)]);
      const held = lake.start({ hold: /history\/_delta_log/ });
      await held.printed(/held/);
      held.child.kill("SIGKILL");
      await held.finished;
      lake.arrive([event(4)]);
      const { stdout, stderr } = await lake.load("--json");
      expect(stderr).toMatch(/lake\/history and \S+lake\/erasures lacks files/);
      expect(JSON.parse(stdout)).toMatchObject({ recordsIn: 1, newFiles: { loaded: 1, waiting: 0 } });
      await lake.expectEachOnce();
      const log = join(lake.out, "issues/_delta_log");
      const commits = readdirSync(log).filter((name) => name.endsWith(".json"));
      expect(commits.map((name) => readFileSync(join(log, name), "utf8").includes('"remove"'))).toEqual([
        false,
        false,
        false,
      ]);
    });
  },
);
