/** Keys and loads whose inputs, outputs or names have changed. Each refusal is followed, and has the healthy work that resembles it. */
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { delta, from, jsonLines, type NewFilesOptions, newFiles, type SaveOptions, saveAll } from "fanfold";
import { describe, expect, it } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";

const fields = { id: "int32" } as const;
const writers = { files: jsonLines(), delta: delta({ fields }), merged: delta({ fields, upsert: ["id"] }) };
const quiet = { mode: "append", onWarning() {} } as const;

class Shop {
  dir = tempFolder();
  readonly #kind: keyof typeof writers;

  constructor(kind: keyof typeof writers) {
    this.#kind = kind;
  }

  at(name: string): string {
    return join(this.dir, name);
  }

  put(name: string, ...ids: unknown[]): void {
    mkdirSync(dirname(this.at(name)), { recursive: true });
    writeFileSync(this.at(name), ids.map((id) => `${JSON.stringify({ id })}\n`).join(""));
  }

  async keyed(input: string, options: SaveOptions = {}, least = 0) {
    const rows = from(this.at(input), jsonLines({ fields })).filter(({ id }) => id >= least);
    const all = { ...quiet, name: "sales", once: "monday", ...options };
    const { isRepeat, rows: added } = await saveAll(
      this.at("lake"),
      { t: rows.write(writers[this.#kind]) },
      all,
    );
    return isRepeat ? "repeat" : added;
  }

  async load(options: SaveOptions = {}, input = "in", rules: NewFilesOptions = {}) {
    const rows = from(this.at(input), newFiles(jsonLines({ fields }), rules));
    return (await saveAll(this.at("lake"), { t: rows.write(writers[this.#kind]) }, { ...quiet, ...options }))
      .rows;
  }

  async ids(): Promise<string> {
    const reader = this.#kind === "files" ? jsonLines({ fields }) : delta({ fields });
    return String((await from(this.at("lake/t"), reader).toArray()).map(({ id }) => id).sort());
  }

  /** Copies the project as a backup does that keeps no times. */
  move(): void {
    const copy = join(tempFolder(), "restored");
    cpSync(this.dir, copy, { recursive: true });
    this.dir = copy;
  }
}

describe.each(["files", "delta"] as const)("in an output of %s", (kind) => {
  it("a key is refused for other inputs or parameters, but not after the project has moved", async () => {
    const shop = new Shop(kind);
    shop.put("east/a.jsonl", 1);
    shop.put("west/a.jsonl", 2);
    const params = { region: "e", limit: 5n };
    await shop.keyed("east", { params });
    shop.move();
    expect(await shop.keyed("east", { params: { limit: 5n, region: "e" } })).toBe("repeat");
    for (const run of [() => shop.keyed("west", { params }), () => shop.keyed("east")])
      await expect(run()).rejects.toThrow(
        /"monday" from a run of this job with other inputs.*recover: "repeat"/,
      );
    expect(await shop.keyed("east", { recover: "repeat" })).toBe("repeat");
    expect([await shop.keyed("west", { once: "monday-west" }), await shop.ids()]).toEqual([1, "1,2"]);
  });

  it("an output that a confirmed repeat has filled is known under another name", async () => {
    const shop = new Shop(kind);
    shop.put("a.jsonl", 1);
    await shop.keyed("a.jsonl", { recover: "repeat" });
    await expect(shop.keyed("a.jsonl", { name: "daily" })).rejects.toThrow("from a job named sales");
  });

  it("a key is refused under another name only for the same inputs and parameters", async () => {
    const shop = new Shop(kind);
    for (const id of [1, 2]) shop.put(`${id}.jsonl`, id);
    await shop.keyed("1.jsonl");
    await expect(shop.keyed("1.jsonl", { name: "daily" })).rejects.toThrow("from a job named sales");
    expect(await shop.keyed("1.jsonl", { name: "daily", recover: "repeat" })).toBe("repeat");
    shop.put("moved/1.jsonl", 1);
    await expect(shop.keyed("moved", { name: "daily" })).rejects.toThrow("from a job named sales");
    expect(await shop.keyed("moved", { name: "daily", recover: "repeat" })).toBe("repeat");
    expect([await shop.keyed("2.jsonl", { name: "other" }), await shop.ids()]).toEqual([1, "1,2"]);
  });

  it("a renamed load is refused once, and a job with other files is not", async () => {
    const shop = new Shop(kind);
    shop.put("in/a.jsonl", 1);
    shop.put("other/a.jsonl", 2);
    await shop.load();
    expect(await shop.load({ name: "other" }, "other")).toBe(1);
    await expect(shop.load({ name: "orders" })).rejects.toThrow('recover: "name=load"');
    expect(await shop.load({ name: "orders", recover: "name=load" })).toBe(0);
    shop.put("in/b.jsonl", 3);
    expect([await shop.load({ name: "orders" }), await shop.ids()]).toEqual([1, "1,2,3"]);
    await expect(shop.load()).rejects.toThrow("load was renamed to orders");
  });

  it("a first load into a table with rows may fail and be repeated", async () => {
    const shop = new Shop(kind);
    shop.put("old.jsonl", 1);
    await shop.keyed("old.jsonl");
    shop.put("in/a.jsonl", "bad");
    await expect(shop.load()).rejects.toMatchObject({ code: expect.stringMatching(/^RECORD_/) });
    shop.put("in/a.jsonl", 2);
    expect([await shop.load(), await shop.ids()]).toEqual([1, "1,2"]);
  });
});

it.each(["files", "delta", "merged"] as const)(
  "a run whose filter leaves no rows stores no key in %s",
  async (kind) => {
    const shop = new Shop(kind);
    shop.put("a.jsonl", 1);
    expect(await shop.keyed("a.jsonl", {}, 5)).toBe(0);
    shop.put("a.jsonl", 1, 7);
    expect([await shop.keyed("a.jsonl", {}, 5), await shop.keyed("a.jsonl", {}, 5)]).toEqual([1, "repeat"]);
  },
);

describe("a loaded file", () => {
  it("is the same after a touch and in a copy of the project, but not with other rows of the same size", async () => {
    const shop = new Shop("files");
    for (const id of [1, 2]) shop.put(`in/${id}.jsonl`, id);
    await shop.load();
    utimesSync(shop.at("in/1.jsonl"), 1e6, 1e6);
    expect(await shop.load()).toBe(0);
    shop.move();
    shop.put("in/copy.jsonl", 1);
    expect(await shop.load()).toBe(1);
    shop.put("in/2.jsonl", 3);
    await expect(shop.load()).rejects.toThrow(/have changed since they were loaded: \S+2\.jsonl/);
    expect([await shop.load({ recover: "ignore" }), await shop.load(), await shop.ids()]).toEqual([
      0,
      0,
      "1,1,2",
    ]);
  });

  it("is loaded in each version with ifChanged, and then cannot fill a new output", async () => {
    const shop = new Shop("files");
    for (const id of [1, 2, 2, 3]) {
      rmSync(shop.at("in"), { recursive: true, force: true });
      shop.put("in/export.jsonl", id);
      await shop.load({}, "in", { ifChanged: "load" });
    }
    expect(await shop.ids()).toBe("1,2,3");
    const rows = from(shop.at("in"), newFiles(jsonLines({ fields }), { ifChanged: "load" }));
    const both = (more: SaveOptions) => saveAll(shop.at("lake"), { t: rows, u: rows }, { ...quiet, ...more });
    await expect(both({})).rejects.toThrow(/export\.jsonl is loaded into some outputs.*recover: "missing"/);
    await both({ recover: "missing" });
    expect([await from(shop.at("lake/u")).toArray(), await shop.ids()]).toEqual([[{ id: 3 }], "1,2,3"]);
  });

  it("may have moved with its input alone, but the same file in the next day's folder is new", async () => {
    const shop = new Shop("files");
    for (const day of ["mon", "tue"]) shop.put(`days/${day}/a.jsonl`, 1);
    expect([await shop.load({}, "days/mon"), await shop.load({}, "days/tue")]).toEqual([1, 1]);
    cpSync(shop.at("days"), shop.at("disk/2"), { recursive: true });
    await expect(shop.load({}, "disk/2/tue")).rejects.toThrow(
      "resemble those that were loaded from another folder",
    );
    await shop.load({ recover: "ignore" }, "disk/2/tue");
    expect([await shop.load({}, "disk/2/tue"), await shop.ids()]).toEqual([0, "1,1"]);
  });
});

describe("a file that moves", () => {
  it("is known if it was delivered again before, in a run without new files", async () => {
    const shop = new Shop("files");
    shop.put("in/a.jsonl", 1);
    await shop.load();
    cpSync(shop.at("in/a.jsonl"), shop.at("upload"));
    renameSync(shop.at("upload"), shop.at("in/a.jsonl"));
    await shop.load();
    shop.put("in/b.jsonl", 2);
    renameSync(shop.at("in/a.jsonl"), shop.at("in/done.jsonl"));
    expect([await shop.load(), await shop.load(), await shop.ids()]).toEqual([1, 0, "1,2"]);
  });

  it("to another disk stops the load, unlike another file with its size and time", async () => {
    const shop = new Shop("files");
    const replace = (name: string, id: number) => {
      shop.put(`next/${name}`, id);
      utimesSync(shop.at(`next/${name}`), 1e6, 1e6);
      rmSync(shop.at("in"), { recursive: true, force: true });
      renameSync(shop.at("next"), shop.at("in"));
      return shop.load();
    };
    expect([await replace("a.jsonl", 1), await replace("b.jsonl", 2)]).toEqual([1, 1]);
    await expect(replace("done/b.jsonl", 2)).rejects.toThrow("resemble those");
    expect([await shop.load({ recover: "ignore" }), await shop.load(), await shop.ids()]).toEqual([
      0,
      0,
      "1,2",
    ]);
  });

  it("through the names of a rotated log is loaded once", async () => {
    const shop = new Shop("files");
    for (const id of [1, 2, 3, 4]) {
      for (let age = id - 1; age > 0; age -= 1)
        renameSync(shop.at(`in/${age - 1}.jsonl`), shop.at(`in/${age}.jsonl`));
      shop.put("in/0.jsonl", id);
      await shop.load({}, "in", { ifChanged: "load" });
    }
    expect(await shop.ids()).toBe("1,2,3,4");
  });
});

it("a folder that has lost its manifest is not loaded again", async () => {
  const shop = new Shop("files");
  shop.put("in/a.jsonl", 1);
  await shop.load();
  rmSync(shop.at("lake/_SUCCESS"));
  shop.put("in/b.jsonl", 2);
  const refusal = await shop.load().then(String, ({ message }: Error) => message);
  await shop.load({ recover: /list=\d+/.exec(refusal)?.[0] ?? expect.fail(refusal) });
  expect(await shop.ids()).toBe("1,2");
});

describe("a Delta table", () => {
  it("that is replaced by its copy after a failed run goes on from the run before", async () => {
    const shop = new Shop("delta");
    shop.put("in/a.jsonl", 1);
    await shop.load();
    shop.put("in/b.jsonl", "bad");
    await expect(shop.load()).rejects.toThrow();
    await from(shop.at("lake/t"), delta({ fields })).save(shop.at("copy"), delta({ fields }));
    rmSync(shop.at("lake/t"), { recursive: true });
    renameSync(shop.at("copy"), shop.at("lake/t"));
    shop.put("in/b.jsonl", 2);
    const refusal = await shop.load().then(String, ({ message }: Error) => message);
    const [, recover] = /b\.jsonl\)\n.*"(list=\d+)".*a\.jsonl\)/.exec(refusal) ?? expect.fail(refusal);
    expect([await shop.load({ recover: recover! }), await shop.load(), await shop.ids()]).toEqual([
      1,
      0,
      "1,2",
    ]);
    rmSync(shop.at("lake/t"), { recursive: true });
    expect([await shop.load(), await shop.ids()]).toEqual([2, "1,2"]);
  });

  it("takes the rows again that a restore has removed, and only those", async () => {
    const shop = new Shop("delta");
    const entry = (version: number) => shop.at(`lake/t/_delta_log/${String(version).padStart(20, "0")}.json`);
    /** Writes a restore by time, which reverses the files of one version. */
    const reverse = (undone: number, version: number) => {
      const actions = readFileSync(entry(undone), "utf8")
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
      const files = actions.flatMap(({ add, remove }): object[] =>
        add ? [{ remove: add }] : remove ? [{ add: remove }] : [],
      );
      writeFileSync(
        entry(version),
        [{ commitInfo: { operation: "RESTORE" } }, ...files].map((each) => JSON.stringify(each)).join("\n"),
      );
    };
    for (const id of [1, 2]) shop.put(`${id}.jsonl`, id);
    await shop.keyed("1.jsonl", { once: "1" });
    await shop.keyed("2.jsonl", { once: "2" });
    reverse(1, 2);
    reverse(2, 3);
    expect(await shop.keyed("2.jsonl", { once: "2" })).toBe("repeat");
    reverse(3, 4);
    const runs = [];
    for (const once of ["1", "2", "2"]) runs.push(await shop.keyed(`${once}.jsonl`, { once }));
    expect([runs, await shop.ids()]).toEqual([["repeat", 1, "repeat"], "1,2"]);
  });
});
