/** An operator's project: one job that appends ids to some outputs, and the things that happen to it in a week. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import type { TopicLoad } from "../kafka/topic-load.js";
import { root } from "../released/built-release.js";
import type { Draws } from "../tables/draws.js";
import { type Kind, kinds, type Outputs } from "./week-outputs.js";

export type Feed = "files" | "keys" | TopicLoad;
interface Run {
  readonly day?: string | undefined;
  readonly kill?: number;
  readonly host?: string;
  readonly reload?: readonly string[];
  readonly recover?: readonly string[];
}

/** More than the changes of a run with all outputs. */
const changesMax = 30;

export class Week {
  readonly story: string[] = [];
  readonly #draws: Draws;
  readonly #feed: Feed;
  readonly #outputs: Outputs;
  readonly #kinds: Kind[];
  /** The ids that have arrived, by their file or day. */
  readonly #arrived = new Map<string, number[]>();
  /** The ids whose file was overwritten, and those of them that the operator has given up for an output. */
  readonly #overwritten: number[] = [];
  readonly #givenUp = new Map<string, number[]>();
  #name = "orders";
  #ids = 0;

  constructor(draws: Draws, feed: Feed, outputs: Outputs) {
    [this.#draws, this.#feed, this.#outputs] = [draws, feed, outputs];
    this.#kinds = draws.some(kinds, 1, 3);
    const modules = join(outputs.dir, "node_modules");
    fs.mkdirSync(modules);
    fs.symlinkSync(root, join(modules, "fanfold"));
    if (typeof feed !== "string")
      fs.symlinkSync(join(feed.dir, "node_modules/@platformatic"), join(modules, "@platformatic"));
    fs.copyFileSync(new URL("week-run.mjs", import.meta.url), join(outputs.dir, "run.mjs"));
  }

  /** Plays each action once in a random order, and then random ones. */
  async play(more: number): Promise<void> {
    const all = Object.entries(this.#actions());
    await this.#finish(await this.#arrive());
    const order = [
      ...this.#draws.some(all, all.length),
      ...Array.from({ length: more }, () => this.#draws.pick(all)),
    ];
    for (const [name, act] of order) {
      this.story.push(name);
      await act();
    }
  }

  #actions(): Record<string, () => Promise<void>> {
    const [draws, outputs] = [this.#draws, this.#outputs];
    const killed = async (host?: string): Promise<void> => {
      const day = await this.#arrive();
      await this.#run({
        day,
        kill: 1 + draws.below((changesMax * this.#kinds.length) / 4),
        ...(host && { host }),
      });
      await this.#check([]);
      if (host) outputs.letTimePass();
      if (draws.oneIn(2)) await this.#finish(await this.#arrive());
      await this.#finish(day);
    };
    const changeTable = async (
      fitting: readonly Kind[],
      change: (kind: Kind) => Promise<void>,
    ): Promise<void> => {
      const kind = draws.pick(fitting);
      if (!this.#kinds.includes(kind)) await this.#add(kind);
      await this.#finish(await this.#arrive());
      this.story.push(kind);
      await change(kind);
      await this.#arrive();
      await this.#finishAll();
    };
    return {
      kill: () => killed(),
      "kill again": () => killed(),
      "kill on another host": () => killed("another-host"),
      overlap: async () => {
        const day = await this.#arrive();
        const first = this.#run({ day });
        const other = draws.oneIn(2) ? day : await this.#arrive();
        for (const refusal of await Promise.all([first, this.#run({ day: other })]))
          expect(refusal ?? "OUTPUT_CONFLICT").toMatch(/^OUTPUT_CONFLICT/);
        await this.#finish(day);
        await this.#finish(other);
      },
      redeliver: () => this.#redeliver(),
      rename: async () => {
        this.#name = `orders-${this.story.length}`;
        await this.#arrive();
        await this.#finishAll();
      },
      move: async () => {
        const copy = join(tempFolder(), "project");
        fs.cpSync(outputs.dir, copy, { recursive: true, verbatimSymlinks: true });
        outputs.dir = copy;
        await this.#arrive();
        await this.#finishAll();
      },
      add: () => this.#add(draws.pick(kinds)),
      // The keys of Delta and Iceberg are in the table alone, so its copy has none.
      swap: () =>
        changeTable(this.#feed === "keys" ? ["postgres"] : ["delta", "iceberg", "postgres"], (kind) =>
          outputs.swap(kind),
        ),
      "roll back": () =>
        changeTable(["delta", "iceberg"], async (kind) => {
          await outputs.rollBack(kind, 1 + draws.below(2));
          this.#givenUp.set(kind, [...this.#overwritten]);
        }),
    };
  }

  async #add(kind: Kind): Promise<void> {
    if (!this.#kinds.includes(kind)) this.#kinds.push(kind);
    await this.#finishAll();
  }

  /** Returns the day, if the job has keys. A late file has an old time, and a name before the others. */
  async #arrive(): Promise<string | undefined> {
    const feed = this.#feed;
    const name = String(this.#draws.oneIn(3) ? 1000 - this.#ids : 1001 + this.#ids).padStart(4, "0");
    if (typeof feed !== "string") {
      this.#ids += 2;
      return void this.#arrived.set(name, await feed.arrive(2));
    }
    if (feed === "keys" && this.#draws.oneIn(3)) {
      this.#write(name, []);
      expect(await this.#run({ day: name })).toBeUndefined();
    }
    this.#write(name, [++this.#ids, ++this.#ids]);
    if (name < "1001") fs.utimesSync(this.#pathOf(name), 1_000_000, 1_000_000);
    return feed === "keys" ? name : undefined;
  }

  /** One file comes again as it was. In a load, another one has new rows under its old name. */
  async #redeliver(): Promise<void> {
    if (typeof this.#feed !== "string") return;
    const [same, other] = this.#draws.some([...this.#arrived.keys()], 2, 2);
    this.#write(same!, this.#arrived.get(same!)!);
    if (other !== undefined && this.#feed === "files") {
      this.#overwritten.push(...this.#arrived.get(other)!);
      this.#write(other, [++this.#ids, ++this.#ids]);
    }
    await this.#arrive();
    await this.#finishAll();
  }

  #pathOf(name: string): string {
    return join(this.#outputs.dir, "inbox", this.#feed === "keys" ? `${name}/a.jsonl` : `${name}.jsonl`);
  }

  #write(name: string, ids: number[]): void {
    fs.mkdirSync(dirname(this.#pathOf(name)), { recursive: true });
    fs.writeFileSync(this.#pathOf(name), ids.map((id) => `{"id":${id}}\n`).join(""));
    this.#arrived.set(name, ids);
  }

  async #finishAll(): Promise<void> {
    for (const day of this.#feed === "keys" ? this.#arrived.keys() : [undefined]) await this.#finish(day);
  }

  /** Runs the job until it succeeds, and follows the advice of each refusal. */
  async #finish(day: string | undefined): Promise<void> {
    const answers = { reload: [] as string[], recover: [] as string[] };
    for (let tries = 0; ; tries += 1) {
      const before = await this.#outputs.read(this.#kinds);
      const refusal = await this.#run({ day, ...(tries > 0 && answers) });
      if (refusal === undefined && answers.reload.length === 0) break;
      expect(tries, refusal).toBeLessThan(12);
      if (refusal === undefined) answers.reload = [];
      else this.#answer(refusal, answers);
      if (refusal?.includes("are loaded.") === false)
        expect(await this.#outputs.read(this.#kinds), refusal).toEqual(before);
    }
    await this.#check(
      day === undefined
        ? [...[...this.#arrived.values()].flat(), ...this.#overwritten]
        : this.#arrived.get(day)!,
    );
  }

  #answer(refusal: string, { reload, recover }: Record<"reload" | "recover", string[]>): void {
    const [, behind] = /is loaded into some outputs, but not yet into (.*), and it/.exec(refusal) ?? [];
    const changed = /have changed since they were loaded: (\S+)\. /.exec(refusal)?.[1];
    for (const kind of kinds)
      if (behind?.includes(this.#outputs.nameOf(kind))) this.#givenUp.set(kind, [...this.#overwritten]);
    // The operator has made each copy after a complete run, which is the first that is offered.
    const answer = /recover: "((?:list|name)=[\w-]+|repeat|missing|ignore)"/.exec(refusal)?.[1];
    if (changed !== undefined) reload.push(changed);
    else recover.push(answer ?? expect.fail(refusal));
  }

  /** No output has an id twice, and each has those that are due. */
  async #check(due: readonly number[]): Promise<void> {
    for (const [kind, ids] of Object.entries(await this.#outputs.read(this.#kinds))) {
      expect(ids, kind).toEqual([...new Set(ids)]);
      expect(
        due.filter((id) => !ids.includes(id) && !this.#givenUp.get(kind)?.includes(id)),
        kind,
      ).toEqual([]);
    }
  }

  /** Returns the error, if the run has failed by itself. */
  async #run(run: Run): Promise<string | undefined> {
    const [{ dir, out, table }, feed] = [this.#outputs, this.#feed];
    const topic = typeof feed === "string" ? undefined : feed;
    const settings = { ...run, name: this.#name, kinds: this.#kinds, out, table, topic: topic?.topic };
    const env = { ...process.env, ...topic?.env, TMPDIR: tempFolder(), WEEK_RUN: JSON.stringify(settings) };
    const child = spawn(process.execPath, ["run.mjs"], { cwd: dir, env });
    const [refusal, errors, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, "close"),
    ]);
    this.story.push(`  ${JSON.stringify(run)} ${this.#kinds}: ${code ?? "killed"} ${refusal}`);
    expect(code === 0 || refusal !== "" || run.kill !== undefined, errors).toBe(true);
    return refusal || undefined;
  }
}
