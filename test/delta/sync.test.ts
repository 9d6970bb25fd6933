/** `update` and `sync` of Delta tables, against a plain model. `deltalake` writes meanwhile, and reads the results. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delta, from, list, mapOf, optional, struct } from "fanfold";
import { describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { commitPublication, publish } from "../../packages/tables/src/kinds/publish.js";
import { logPath, python } from "../../packages/tables/test/delta-oracle.js";
import { type Fault, rowsOf, started, succeeded } from "../loading/lake.js";
import { expectFailure, Project } from "../loading/project.js";
import { testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";

interface Chunk {
  readonly id: number | null;
  readonly doc: string;
  readonly at: number;
  readonly note: string;
  readonly gone?: boolean;
}

const none = { inserted: 0, updated: 0, deleted: 0, unchanged: 0, unmatched: 0 };
const whole = `fields: { id: "bigint", doc: "string", at: "bigint", note: "string" }`;
const variants = {
  sync: `${whole}, sync: "id", maxDeleted: 1`,
  within: `${whole}, sync: "id", within: "doc", maxDeleted: 1, partitionBy: ["doc"]`,
  update: `fields: { id: "bigint", doc: "string", at: "bigint" }, update: "id", newer: "at", deleteIf: "gone"`,
};
type Variant = keyof typeof variants;
const names = Object.keys(variants) as Variant[];
const commit = /_delta_log\/\d+\.json$/;

const textOf = ({ id, doc, at, note }: Chunk): string => `${id ?? "None"} ${doc} ${at} ${note}`;
const chunks = (...ids: number[]): Chunk[] => ids.map((id) => ({ id, doc: "d0", at: 1, note: "n" }));
const filesOf = (table: string): string[] =>
  readdirSync(table, { recursive: true })
    .map(String)
    .filter((name) => /\.(parquet|json)$/.test(name))
    .sort();

class Trial extends Project {
  readonly #variant: Variant;
  readonly #draws = new Draws(testSeed);
  #stored: Chunk[] = [];

  constructor(variant: Variant, options = variants[variant], reader = "jsonLines()") {
    super();
    this.#variant = variant;
    this.define(reader, `t: rows.write(delta({ ${options} }))`);
  }

  /** Returns rows for three of five documents. A few keys have moved to another one. */
  draw(keys: number): Chunk[] {
    const below = (end: number): number => this.#draws.below(end);
    const first = below(3);
    return Array.from({ length: keys }, (_, id) => ({ id, doc: below(9) === 0 ? below(5) : id % 5 }))
      .filter(({ doc }) => doc >= first && doc < first + 3 && below(4) > 0)
      .map(({ id, doc }) => ({
        id,
        doc: `d${doc}`,
        at: below(3),
        note: `n${below(2)}`,
        gone: below(9) === 0,
      }));
  }

  async appendAsOther(rows: readonly Chunk[]): Promise<void> {
    const schema = `pa.schema({"id": pa.int64(), "doc": pa.string(), "at": pa.int64(), "note": pa.string()})`;
    const code = `write_deltalake(path, pa.Table.from_pylist(rows, ${schema}), mode="append", partition_by=by)`;
    await python(this.table, code, { rows, by: this.#variant === "sync" ? [] : ["doc"] });
    this.#stored.push(...rows);
  }

  /** Applies a run to the model, and returns its counters. */
  apply(rows: readonly Chunk[]): Record<string, number> {
    const [counts, before] = [{ ...none }, this.#stored];
    const own = new Map(rows.map((row) => [row.id, row]));
    const absent = rows.filter(({ id }) => !before.some((row) => row.id === id)).length;
    if (this.#variant === "update") {
      counts.unmatched = absent;
      this.#stored = before.flatMap((row) => {
        const change = own.get(row.id);
        if (change === undefined) return row;
        const next = change.at < row.at ? row : change.gone ? undefined : { ...change, note: row.note };
        if (next !== undefined) counts[textOf(next) === textOf(row) ? "unchanged" : "updated"] += 1;
        return next ?? [];
      });
    } else {
      const others = before.filter(({ id, doc }) => !own.has(id) && !rows.some((row) => row.doc === doc));
      const texts = new Set(before.map(textOf));
      this.#stored = [...rows, ...(this.#variant === "within" ? others : [])];
      counts.inserted = absent;
      counts.unchanged = rows.filter((row) => texts.has(textOf(row))).length;
      counts.updated = rows.length - absent - counts.unchanged;
    }
    counts.deleted = before.length + counts.inserted - this.#stored.length;
    return Object.fromEntries(Object.entries(counts).map(([name, count]) => [`t.${name}`, count]));
  }

  get expected(): string[] {
    return this.#stored.map(textOf).sort();
  }

  read(): Promise<string[]> {
    return rowsOf(this.table, "select id, doc, at, note from t");
  }

  start(rows: readonly Chunk[], fault: Fault): ReturnType<typeof started> {
    this.put("rows.jsonl", rows);
    return started(this.dir, ["run", "job.ts", "in", "--out", "lake", "--workers", "1"], fault);
  }

  async overtaken(
    rows: readonly Chunk[],
    theirs: readonly Chunk[],
    hold = commit,
  ): Promise<ReturnType<typeof started>> {
    const held = this.start(rows, { hold });
    await held.printed(/held/);
    await this.appendAsOther(theirs);
    held.child.stdin?.end();
    return held;
  }
}

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "update and sync of Delta tables"))(
  "a merge of differences",
  () => {
    it.each(names)("equals the model with %s, and changes no file when it runs again", async (variant) => {
      const trial = new Trial(variant);
      for (const [run, keys] of [600, 900, 0].entries()) {
        await trial.appendAsOther([...trial.draw(500), { id: null, doc: `d${run}`, at: 1, note: "no key" }]);
        const rows = trial.draw(keys);
        const { counters, warnings } = await trial.runOn(rows, { reducers: run + 1, force: run === 1 });
        expect([counters, keys > 0 ? warnings : []]).toEqual([trial.apply(rows), []]);
        expect(await trial.read()).toEqual(trial.expected);
        const files = filesOf(trial.table);
        expect((await trial.run()).counters).toEqual(trial.apply(rows));
        expect(filesOf(trial.table)).toEqual(files);
      }
    });

    it.each(names)("covers the rows of a writer that commits first, with %s", async (variant) => {
      const trial = new Trial(variant);
      await trial.appendAsOther(trial.draw(60));
      const rows = trial.draw(60);
      const theirs =
        variant === "update"
          ? trial.draw(60)
          : [rows[0]!.doc, "other"].map((doc, at) => ({ id: 900 + at, doc, at, note: "theirs" }));
      await succeeded(await trial.overtaken(rows, theirs));
      trial.apply(rows);
      expect(await trial.read()).toEqual(trial.expected);
    });

    it.each(names)(
      "is all or nothing after a kill before each step, with %s",
      { timeout: 300_000, tags: "breadth" },
      async (variant) => {
        const trial = new Trial(variant);
        await trial.appendAsOther(trial.draw(60));
        let killed = "";
        for (let kill = 1; ; kill += 1) {
          const [rows, before] = [trial.draw(60), trial.expected];
          const { exitCode, stderr } = await trial.start(rows, { kill }).finished;
          expect([null, 0], stderr).toContain(exitCode);
          trial.apply(rows);
          expect([before, trial.expected]).toContainEqual(await trial.read());
          if (exitCode === null) await trial.run();
          expect(await trial.read()).toEqual(trial.expected);
          if (exitCode === 0) break;
          killed += stderr;
        }
        expect(killed).not.toContain("failed attempt");
        expect(killed).toMatch(/killed before .*_delta_log/);
      },
    );

    it("commits after all if another writer changes a table that had no differences", async () => {
      const trial = new Trial("sync");
      await trial.appendAsOther(chunks(1, 2));
      const commitAsOther = `(row) => { if (row.id === 1) { writeFileSync(${JSON.stringify(logPath(trial.table, 1))}, entry); } return row; }`;
      await python(trial.table, "DeltaTable(path).delete()");
      const entry = readFileSync(logPath(trial.table, 1), "utf8");
      rmSync(logPath(trial.table, 1));
      trial.define(
        "jsonLines()",
        `t: rows.map(${commitAsOther}).write(delta({ ${variants.sync} }))`,
        `import { writeFileSync } from "node:fs"; const entry = ${JSON.stringify(entry)};`,
      );
      expect((await trial.runOn(chunks(1, 2))).warnings.join()).toContain("merged again");
      expect(await trial.read()).toEqual(trial.expected);
    });

    it("can repeat a publication whose staging is gone only if it had nothing to commit", async () => {
      const { table } = new Project();
      const format = delta({ fields: { id: "int32" }, sync: "id" });
      await from([{ id: 1 }]).save(table, format);
      const request = {
        out: table,
        jobId: "job-1",
        jobName: "load",
        force: false,
        tables: [{ writer: format.writer }],
        tasks: [],
        totals: {},
        fanfoldVersion: "0",
        createdAt: new Date().toISOString(),
      };
      await publish({ ...request, counters: none });
      await expect(
        commitPublication({ ...request, counters: { ...none, updated: 1 } }),
      ).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
    });

    it("deletes at most maxDeleted of the whole table, also without statistics and after a conflict", async () => {
      const trial = new Trial("within", variants.within.replace("maxDeleted: 1,", ""));
      await trial.appendAsOther([...chunks(1, 2, 3, 4, 5), { id: 9, doc: "d1", at: 1, note: "n" }]);
      const log = logPath(trial.table, 0);
      const entry = readFileSync(log, "utf8");
      // Null comes last, because delta-rs cannot read a table with the bare NaN.
      for (const stats of ['{"numRecords":5,"maxValues":{"at":NaN}}', null]) {
        writeFileSync(log, entry.replace(/"stats":"(\\.|[^"\\])*"/, `"stats":${JSON.stringify(stats)}`));
        await expectFailure(trial.runOn(chunks(1)), "LIMIT_EXCEEDED", "would delete 4 of the 6 rows");
      }
      const { stderr } = await (await trial.overtaken(chunks(1, 2), chunks(6))).finished;
      expect(stderr).toContain("would delete 4 of the 7 rows");
      expect(await trial.read()).toEqual(trial.expected);
    });

    it("records new files that change no row", async () => {
      const trial = new Trial("within", variants.within, "newFiles(jsonLines())");
      for (const [index, rows] of [chunks(1, 2, 3), chunks(1, 2, 3), chunks(1)].entries()) {
        trial.put(`${index}.jsonl`, rows);
        expect((await trial.run()).counters).toEqual(trial.apply(rows));
      }
      expect(await trial.read()).toEqual(trial.expected);
    });

    it("compares and copies values of every type in a chain", async () => {
      const { table } = new Project();
      const fields = {
        id: "int32",
        x: "number?",
        floats: "float32[]",
        labels: mapOf("string?"),
        price: "decimal(30,2)",
        time: "timestamp_us",
        day: "date",
        bytes: "bytes",
        box: optional(struct({ parts: list(struct({ n: "bigint" })) })),
      } as const;
      const usual = {
        x: Number.NaN,
        floats: Float32Array.of(0.1, Number.NaN),
        labels: { a: "1", b: null },
        price: "1234567890123456789012.5",
        time: 1772359200123456n,
        day: new Date(0),
        bytes: Uint8Array.of(1),
        box: { parts: [{ n: 2n ** 62n }] },
      };
      const changes = [
        { x: null },
        { floats: [0.1, 0] },
        { labels: { a: "1" } },
        { price: "1234567890123456789012.51" },
        { time: usual.time + 1n },
        { day: new Date("2026-01-01") },
        { bytes: Uint8Array.of(2) },
        { box: { parts: [{ n: 2n ** 62n + 1n }] } },
        { box: null },
        { labels: { b: null, a: "1" }, floats: [0.1, Number.NaN] },
      ];
      const sync = async (rows: readonly object[]): Promise<unknown> =>
        (
          await from(rows.map((row, id) => ({ ...usual, ...row, id }))).save(
            table,
            delta({ fields, sync: "id", partitionBy: ["day"] }),
          )
        ).counters;
      expect(await sync(changes.map(() => ({})))).toEqual({ ...none, inserted: 10 });
      expect(await sync(changes)).toEqual({ ...none, updated: 9, unchanged: 1 });
      expect(await sync(changes)).toEqual({ ...none, unchanged: 10 });
      await expectFailure(sync([]), "LIMIT_EXCEEDED", "10 of the 10 rows");
      const read = `select ${Object.keys(fields).join()}`;
      const before = await rowsOf(table, `${read} from t`);
      const backfill = delta({ fields: { id: "int32", tag: "string?" }, update: "id", addColumns: true });
      const { counters } = await from(changes.map((_, id) => ({ id: id + 1, tag: "new" }))).save(
        table,
        backfill,
      );
      expect(counters).toEqual({ ...none, updated: 9, unmatched: 1 });
      expect(await rowsOf(table, `${read}, tag from t`)).toEqual(
        before.map((text, id) => `${text} ${id === 0 ? "None" : "new"}`),
      );
      expect(await python(table, "result = DeltaTable(path).to_pyarrow_table().num_rows")).toBe(10);
    });

    it.each(["id", "doc"])("fails for a row without %s", (name) => {
      const trial = new Trial("sync", 'fields: { id: "bigint?", doc: "string?" }, sync: "id", within: "doc"');
      return expectFailure(
        trial.runOn([{ id: 1, doc: "a", [name]: null }]),
        "VALUE_UNSUPPORTED",
        `"${name}" has a missing value`,
      );
    });

    it.each([
      ['sync: "id"', "all earlier files of newFiles()"],
      ['update: "id", commitEvery: 5', '"commitEvery" is not an option'],
      ['sync: "id", within: "page"', 'within has "page", which is not in fields'],
      ['sync: "id", update: "id"', "cannot be used together"],
    ])("refuses %s before the first task", (options, text) =>
      expectFailure(
        new Trial("sync", `${whole}, ${options}`, "newFiles(jsonLines())").runOn(["not JSON"]),
        "JOB_INVALID",
        text,
      ),
    );

    it("refuses to update a table that is missing, or has a column that it cannot copy", async () => {
      const trial = new Trial("update");
      await expectFailure(trial.runOn(["not JSON"]), "OUTPUT_UNWRITABLE", "update never inserts");
      await python(
        trial.table,
        'write_deltalake(path, pa.table({"id": [1], "tags": pa.array([[(1, "a")]], pa.map_(pa.int64(), pa.string()))}))',
      );
      await expectFailure(trial.run(), "OUTPUT_UNWRITABLE", '"tags" as map<long, string>');
    });
  },
);
