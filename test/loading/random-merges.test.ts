/** Every row that is gone or changed was asked for by the job's rows and options, or is reported. The counters say what happened. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { delta, from, jsonLines, type Rows, type SaveOptions, type SaveResult } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { postgres, postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it, onTestFailed, vi } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { canTestPyiceberg } from "../iceberg/oracles.js";
import { testCatalog } from "../iceberg/test-catalog.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "../postgres/postgres-server.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import {
  asked,
  type Change,
  checkCounters,
  checkRows,
  drawTrial,
  type MergeOptions,
  type Row,
  type State,
  type Trial,
  tableOf,
} from "./merge-model.js";

interface Target {
  read(): Rows<Row>;
  save(rows: Rows<Change>, options: MergeOptions, more: SaveOptions): Promise<SaveResult>;
  saveAsOther(rows: Rows<Change>, options: MergeOptions): Promise<SaveResult>;
  state(): Promise<State>;
}

const fields = { id: "int32", doc: "string", v: "int32", note: "string" } as const;
const quiet = { onWarning: () => undefined };

function filesOf({ stored, skipsFile }: Trial): Rows<Row> {
  const [folder, bytes] = [tempFolder(), gzipSync(stored.map((row) => `${JSON.stringify(row)}\n`).join(""))];
  writeFileSync(join(folder, "a.jsonl.gz"), bytes);
  if (skipsFile) writeFileSync(join(folder, "b.jsonl.gz"), bytes.subarray(0, 14));
  return from(folder, jsonLines<Row>());
}

/** @param refusal the only failure that is right for this trial; it must change nothing */
async function run(trial: Trial, target: Target, refusal: RegExp | false): Promise<void> {
  onTestFailed(() => console.log(JSON.stringify(trial)));
  const { options, stored, given, meanwhile } = trial;
  let before = await target.state();
  const rows = (trial.readsTarget ? target.read() : filesOf(trial))
    .filter(({ id }) => {
      if (trial.skipsRecord && id === stored[1]!.id) throw new Error("a bad record");
      return id === stored[0]!.id;
    })
    .mapAsync("overlap", async () => {
      if (meanwhile.length === 0) return null;
      await target.saveAsOther(from(meanwhile), { upsert: "id", deleteIf: "gone" });
      before = await target.state();
      return null;
    })
    .flatMap(() => given);
  const result = await target
    .save(rows, options, { ...quiet, skipBadRecords: Number(trial.skipsRecord), skipBadFiles: 1 })
    .catch((error: Error) =>
      refusal !== false && refusal.test(error.message) ? undefined : Promise.reject(error),
    );
  const after = await target.state();
  if (result !== undefined) {
    checkRows(trial, [before, after], result);
    // The tasks count a merge, so a repetition at the commit is not counted.
    const isRepeated =
      meanwhile.length > 0 && result.warnings.join().includes("counters describe the first merge");
    if (!isRepeated) checkCounters(trial, [before, after], result);
  } else expect(after).toEqual(before);
}

it.each(seeds({ sample: 10, full: 150 }))("a merge into Delta does what was asked: seed %i", async (seed) => {
  const [trial, table] = [drawTrial(new Draws(seed), false), join(tempFolder(), "t")];
  await from(trial.stored).save(table, delta({ fields }));
  const read = (): Rows<Row> => from(table, delta({ fields }));
  const save = (rows: Rows<Change>, options: MergeOptions, more: SaveOptions = {}): Promise<SaveResult> =>
    rows.save(table, delta({ fields, ...options }), { ...more, mode: "append" });
  const state = async (): Promise<State> => {
    const rows = await read().toArray();
    expect(rows).toHaveLength(tableOf(rows).size);
    return { rows: tableOf(rows), children: 0 };
  };
  await run(trial, { read, save, saveAsOther: save, state }, trial.meanwhile.length > 0 && /has changed/);
});

describe.skipIf(!canTestPyiceberg())("a merge into Iceberg", { tags: ["breadth"] }, () => {
  const oracles = testCatalog("a disk");

  it.each(seeds({ sample: 10, full: 150 }))("does what was asked: seed %i", async (seed) => {
    const [trial, table] = [drawTrial(new Draws(seed), false), `shop.t${seed}`];
    await from(trial.stored).save(iceberg({ table, fields, partitionBy: seed % 2 ? ["doc"] : [] }));
    const save = (rows: Rows<Change>, options: MergeOptions, more: SaveOptions = {}): Promise<SaveResult> =>
      rows.save(iceberg({ table, fields, ...options }), { ...more, mode: "append" });
    const state = async (): Promise<State> => {
      const rows = (await oracles.pyiceberg.rows(table)) as Row[];
      expect(rows).toHaveLength(tableOf(rows).size);
      return { rows: tableOf(rows), children: 0 };
    };
    const read = (): Rows<Row> => from(iceberg({ table, fields }));
    await run(trial, { read, save, saveAsOther: save, state }, trial.meanwhile.length > 0 && /has changed/);
  });
});

describe.skipIf(!hasPostgres)("a merge into PostgreSQL", () => {
  let server: PostgresServer;
  let client: pg.Client;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    client = new pg.Client(server.url);
    await client.connect();
    await client.query(
      "CREATE ROLE loader LOGIN PASSWORD 'loader'; GRANT ALL ON SCHEMA public TO loader; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO loader",
    );
    vi.stubEnv("OWNER_URL", server.url);
    vi.stubEnv(
      "DATABASE_URL",
      Object.assign(new URL(server.url), { username: "loader", password: "loader" }).href,
    );
  });
  afterAll(async () => {
    await client.end();
    await server.remove();
  });

  async function create({ stored, onDelete, locked }: Trial): Promise<void> {
    await client.query(`DROP TABLE IF EXISTS child, t; CREATE TABLE t (id int PRIMARY KEY, doc text, v int, note text);
      INSERT INTO t SELECT * FROM json_populate_recordset(null::t, '${JSON.stringify(stored)}');
      CREATE TABLE child (id int ${onDelete ? `REFERENCES t ON DELETE ${onDelete}` : ""});
      INSERT INTO child SELECT id FROM t WHERE id % 2 = 0`);
    if (locked.length > 0)
      await client.query(`ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY reading ON t FOR SELECT USING (true);
        CREATE POLICY writing ON t USING (id NOT IN (${locked})) WITH CHECK (true)`);
  }

  const target: Target = {
    read: () => from(postgres({ table: "t", fields })),
    save: (rows, options, more) => rows.save(postgresSink({ table: "t", ...options }), more),
    saveAsOther: (rows, options) =>
      rows.save(postgresSink({ table: "t", urlFrom: "OWNER_URL", ...options }), quiet),
    state: async () => ({
      rows: tableOf((await client.query<Row>("TABLE t")).rows),
      children: (await client.query("SELECT FROM child WHERE id IS NOT NULL")).rowCount!,
    }),
  };

  it.each(seeds({ sample: 16, full: 300 }))("does what was asked: seed %i", async (seed) => {
    const trial = drawTrial(new Draws(seed), true);
    await create(trial);
    const isRefusable =
      trial.options.upsert !== undefined && trial.given.some(({ id }) => trial.locked.includes(id));
    await run(trial, target, isRefusable && /row-level security/);
    expect((await client.query(leftoversQuery)).rows).toEqual([]);
  });

  it.each(seeds({ sample: 2, full: 60 }))(
    "that races with another ends as if one had run first: seed %i",
    async (seed) => {
      const draws = new Draws(seed);
      const [one, other] = [drawTrial(draws, false), drawTrial(draws, false)];
      await create(one);
      const saveOther = draws.pick([target.save, target.saveAsOther]);
      await Promise.all([
        target.save(from(one.given), { ...one.options, commitEvery: 1 }, {}),
        saveOther(from(other.given), { ...other.options, ...draws.pick([{}, { commitEvery: 2 }]) }, {}),
      ]);
      const start = tableOf(one.stored);
      expect([asked(asked(start, one), other), asked(asked(start, other), one)]).toContainEqual(
        (await target.state()).rows,
      );
    },
  );
});
