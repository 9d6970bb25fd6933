/** Measures a backfill with a slow call for each row: by a script, by a chain, and by a pipelined chain. */
import { strictEqual } from "node:assert";
import { setTimeout as pause } from "node:timers/promises";
import { from } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";
import pMap from "p-map";
import type pg from "pg";
import { markdownTable } from "./table.js";

interface Note {
  readonly id: number;
  readonly body: string;
}

const table = "fanfold_bench.notes";
const [rows, batch, concurrency, callMs] = [10_000, 500, 32, 20];

function call({ id, body }: Note): Promise<{ id: number; label: string }> {
  return pause(callMs, { id, label: body.toUpperCase() });
}

async function script(client: pg.Client): Promise<void> {
  for (let last = 0; ;) {
    const page = await client.query<Note>(
      `SELECT id, body FROM ${table} WHERE id > $1 ORDER BY id LIMIT ${batch}`,
      [last],
    );
    if (page.rows.length === 0) return;
    const done = await pMap(page.rows, call, { concurrency });
    await client.query(
      `UPDATE ${table} SET label = new.label FROM unnest($1::int[], $2::text[]) new (id, label) WHERE notes.id = new.id`,
      [done.map(({ id }) => id), done.map(({ label }) => label)],
    );
    last = done.at(-1)!.id;
  }
}

function chain(isPipelined: boolean): Promise<unknown> {
  const notes = from(postgres({ table, fields: { id: "int32", body: "string" } }));
  return (isPipelined ? notes.pipelined() : notes)
    .mapAsync("label", call, { concurrency })
    .save(postgresSink({ table, update: "id", commitEvery: batch }));
}

async function measure(watcher: pg.Client, work: () => Promise<unknown>): Promise<readonly string[]> {
  await watcher.query(`DROP TABLE IF EXISTS ${table}; CREATE TABLE ${table} (id int PRIMARY KEY, body text, label text);
    INSERT INTO ${table} SELECT n, md5(n::text) FROM generate_series(1, ${rows}) n; ANALYZE ${table}`);
  const startMs = performance.now();
  let [firstMs, longestMs, totalMs] = [0, 0, 0];
  const watch = async (): Promise<void> => {
    for (; totalMs === 0; await pause(10)) {
      const seen = await watcher.query(
        `SELECT (SELECT label FROM ${table} WHERE id = 1), extract(epoch FROM now() - min(xact_start))::float8 * 1000 AS ms
         FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'`,
      );
      if (seen.rows[0].label !== null) firstMs ||= performance.now() - startMs;
      longestMs = Math.max(longestMs, seen.rows[0].ms);
    }
  };
  await Promise.all([
    work().finally(() => {
      totalMs = performance.now() - startMs;
    }),
    watch(),
  ]);
  strictEqual((await watcher.query(`SELECT FROM ${table} WHERE label = upper(body)`)).rowCount, rows);
  return [firstMs || totalMs, longestMs, totalMs].map((ms) => (ms / 1000).toFixed(2));
}

export async function slowBackfills(client: pg.Client, watcher: pg.Client): Promise<string> {
  return markdownTable(
    [`${rows} calls of ${callMs} ms`, "first write, s", "longest snapshot, s", "total, s"],
    [
      ["script", ...(await measure(watcher, () => script(client)))],
      ["pipelined chain", ...(await measure(watcher, () => chain(true)))],
      ["chain", ...(await measure(watcher, () => chain(false)))],
    ],
  );
}
