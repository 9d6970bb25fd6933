/** Delta and PostgreSQL choose the same among the changes of a key, and refuse the same loads. `deltalake` and the server read the results. */
import { join } from "node:path";
import { count, delta, from, jsonLines, newFiles, saveAll } from "fanfold";
import { postgresSink } from "fanfold/postgres";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "../postgres/postgres-server.js";
import { testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { rowsOf } from "./lake.js";
import { Project } from "./project.js";

type Change = { id: number; at: number | null; seq: number | null; note: string; gone?: boolean };

const fields = { id: "int32", at: "int32?", seq: "int32?", note: "string?" } as const;
const shown = "SELECT id, coalesce(at, -1) AS at, coalesce(seq, -1) AS seq, note FROM t";
let server: PostgresServer;

describe.skipIf(!hasPostgres || !hasPython(["deltalake", "pyarrow"], "tied changes"))("a merge", () => {
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
  });
  afterAll(() => server.remove());
  beforeEach(async () => {
    vi.stubEnv("DATABASE_URL", server.url);
    await server.query(
      "DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, at int, seq int, note text)",
    );
  });

  const inPostgres = async () =>
    (await server.query(shown)).map((row) => Object.values(row).join(" ")).sort();
  async function expectBoth(project: Project, rows: readonly string[]): Promise<void> {
    expect([await rowsOf(project.table, shown), await inPostgres()]).toEqual([rows, rows]);
    expect(await server.query(leftoversQuery)).toEqual([]);
  }

  it.each([[["at"]], [["at", "seq"]]] as const)(
    "equals the changes applied one by one, in many tasks, with newer %j",
    async (newer) => {
      const options = `upsert: "id", newer: ${JSON.stringify(newer)}, deleteIf: "gone"`;
      const project = new Project().define(
        "jsonLines()",
        `t: rows.write(delta({ fields: ${JSON.stringify(fields)}, ${options} })), p: rows.write(postgresSink({ table: "t", ${options} }))`,
      );
      const [draws, stored] = [new Draws(testSeed), new Map<number, Change>()];
      const rankOf = (row: Change): string => newer.map((name) => row[name] ?? "-").join();
      const apply = (table: Map<number, Change>, row: Change): void => {
        if (!table.has(row.id) || rankOf(table.get(row.id)!) <= rankOf(row)) table.set(row.id, row);
      };
      for (let run = 0; run < 2; run += 1) {
        const changes = Array.from({ length: 2_000 }, (_, n): Change => {
          const [at, seq] = [draws.pick([null, 1, 2]), draws.pick([null, 1, 2])];
          return {
            id: draws.below(400),
            at,
            seq,
            note: `${"n".repeat(1 + draws.below(90))}${n}`,
            gone: draws.oneIn(5),
          };
        });
        await project.runOn(changes, { reducers: 3, splitBytes: 50_000 });
        for (const row of changes) apply(stored, row);
        for (const { id, gone } of stored.values()) if (gone) stored.delete(id);
      }
      const rows = [...stored.values()].map(
        ({ id, at, seq, note }) => `${id} ${at ?? -1} ${seq ?? -1} ${note}`,
      );
      await expectBoth(project, rows.sort());
    },
  );

  it("refuses different rows without an order, until a column or a sort decides", async () => {
    const project = new Project();
    const log = join(project.dir, "log");
    const changes = [
      // Neither a repeated row nor a tie among outdated ones needs a decision.
      ...[1, 2].map((seq) => ({ id: 1, at: 1, seq, note: "old" })),
      ...[1, 2].map(() => ({ id: 1, at: 2, seq: 3, note: "twice" })),
      ...[2, 3, 1].map((seq) => ({ id: 2, at: 1, seq, note: `step ${seq}` })),
    ];
    await from(changes).save(log, delta({ fields }));
    const rows = from(log, delta({ fields }));
    const saves = (chain: ReturnType<typeof rows.orderBy>, newer: "at" | ["at", "seq"]) => [
      () => chain.save(project.table, delta({ fields, upsert: "id", newer }), { mode: "append" }),
      () => chain.save(postgresSink({ table: "t", upsert: true, newer })),
      () =>
        chain
          .filter(({ id }) => id === 2)
          .pipelined()
          .save(postgresSink({ table: "t", upsert: true, newer, commitEvery: 1 })),
    ];
    for (const save of saves(rows, "at"))
      await expect(save()).rejects.toThrow(
        /key \(id\)=\(2\) have the same at.*\["at", "sequence"\].*orderBy/,
      );
    for (const save of saves(rows, ["at", "seq"])) await save();
    await expectBoth(project, ["1 2 3 twice", "2 1 3 step 3"]);
    for (const save of saves(rows.orderBy("-seq"), "at")) await save();
    await expectBoth(project, ["1 2 3 twice", "2 1 1 step 1"]);
  });

  it("takes the counts of new rows only if their groups are whole", async () => {
    const project = new Project();
    const counts = from(project.input, newFiles(jsonLines({ fields })))
      .groupBy("id", { at: count() })
      .map((row) => ({ ...row, seq: 0, note: "n" }));
    const outputsWith = (wholeGroups: boolean) => ({
      t: counts.write(delta({ fields, upsert: "id", wholeGroups })),
      p: counts.write(postgresSink({ table: "t", upsert: "id", wholeGroups })),
    });
    for (const id of [1, 2]) {
      project.put(`${id}.jsonl`, Array(id + 1).fill({ id }));
      for (const [name, output] of Object.entries(outputsWith(false)))
        await expect(saveAll(project.out, { [name]: output }, { mode: "append" })).rejects.toThrow(
          "wholeGroups: true",
        );
      await saveAll(project.out, outputsWith(true), { mode: "append" });
    }
    await expectBoth(project, ["1 2 0 n", "2 3 0 n"]);
  });

  it("keeps a lookup beside a load once, where an append is refused", async () => {
    const project = new Project();
    const lookup = from([{ id: 7, at: 1, seq: 1, note: "north" }]);
    const rows = from(project.input, newFiles(jsonLines({ fields })));
    const save = (options: { upsert?: "id" }) =>
      saveAll(
        project.out,
        {
          rows,
          t: lookup.write(delta({ fields, ...options })),
          p: lookup.write(postgresSink({ table: "t", ...options })),
        },
        { mode: "append" },
      );
    for (const id of [1, 2]) {
      project.put(`${id}.jsonl`, [{ id }]);
      await expect(save({})).rejects.toThrow(/output t has rows that do not depend on newFiles.*upsert/);
      await save({ upsert: "id" });
    }
    await expectBoth(project, ["7 1 1 north"]);
  });
});
