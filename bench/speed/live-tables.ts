/** Measures a backfill beside an application that updates single rows, against a script with batches; and `sync` against `replace`. */
import { strictEqual } from "node:assert";
import { tmpdir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import pg from "pg";
import { commandIn, jobFile, repositoryRoot } from "./contender.js";
import { runCommand } from "./run-command.js";
import { slowBackfills } from "./slow-backfill.js";
import { markdownTable } from "./table.js";

const usage =
  "DATABASE_URL=… pnpm bench live [--rows 1000000] [--batch 5000] [--only jobs|calls]; it creates and drops the schema fanfold_bench";
const flags = flagsOf(usage, { rows: "1000000", batch: "5000", only: "" });
const [rows, batch, url] = [
  whole("--rows", flags.rows),
  whole("--batch", flags.batch),
  process.env["DATABASE_URL"],
];
if (url === undefined || !["", "jobs", "calls"].includes(flags.only)) throw new Error(usage);
const [client, application] = [new pg.Client(url), new pg.Client(url)];
const domain = "lower(split_part(email, '@', 2))";

/** Returns the peak memory of the largest child process, in MiB. */
async function job(options: object): Promise<string> {
  const words = [
    commandIn(repositoryRoot),
    "run",
    jobFile("live-table"),
    `--set=options=${JSON.stringify(options)}`,
  ];
  const { exitCode, complaint, use } = await runCommand([process.execPath, ...words], tmpdir());
  strictEqual(exitCode, 0, complaint);
  return ((use?.childBytesPeak ?? Number.NaN) / 2 ** 20).toFixed(0);
}

async function script(): Promise<string> {
  for (let last = 0; ;) {
    const users = (
      await client.query<{ id: number; email: string }>(
        "SELECT id, email FROM users WHERE id > $1 ORDER BY id LIMIT $2",
        [last, batch],
      )
    ).rows;
    if (users.length === 0) return "";
    const values = [users.map(({ id }) => id), users.map(({ email }) => email.split("@")[1]!.toLowerCase())];
    await client.query(
      "UPDATE users SET domain = new.domain FROM unnest($1::int[], $2::text[]) new (id, domain) WHERE users.id = new.id",
      values,
    );
    last = users.at(-1)!.id;
  }
}

async function measure(name: string, table: string, work: () => Promise<string>): Promise<readonly string[]> {
  const [columns, values] =
    table === "users"
      ? [
          "email text",
          `i, 'user' || i || '@Host' || i % 997 || '.example' FROM generate_series(1, ${rows}) i`,
        ]
      : ["note text", `id, null, CASE WHEN id % 100 > 0 THEN ${domain} END FROM users`];
  await client.query(`DROP TABLE IF EXISTS ${table}; CREATE TABLE ${table} (id int, ${columns}, domain text, visits int DEFAULT 0);
    INSERT INTO ${table} SELECT ${values}; ALTER TABLE ${table} ADD PRIMARY KEY (id)`);
  await client.query(`VACUUM ANALYZE ${table}`);
  const startMs = performance.now();
  let [endMs, longestMs] = [0, 0];
  const visit = async (): Promise<void> => {
    for (let state = 1; endMs === 0; await pause(5)) {
      state = (state * 48_271) % 2_147_483_647;
      const beforeMs = performance.now();
      await application.query(`UPDATE fanfold_bench.${table} SET visits = visits + 1 WHERE id = $1`, [
        1 + (state % rows),
      ]);
      longestMs = Math.max(longestMs, performance.now() - beforeMs);
    }
  };
  const [memory] = await Promise.all([
    work().finally(() => {
      endMs = performance.now();
    }),
    visit(),
  ]);
  const right = await client.query(
    `SELECT count(*)::int FROM ${table} JOIN (SELECT id, ${domain} AS domain FROM users) expected USING (id, domain)`,
  );
  strictEqual(right.rows[0].count, rows);
  return [name, ((endMs - startMs) / 1000).toFixed(1), longestMs.toFixed(0), memory];
}

async function jobs(): Promise<string> {
  const table = "fanfold_bench.domains";
  const figures = [
    await measure("backfill: script", "users", script),
    await measure("backfill: commitEvery", "users", () => job({ update: true, commitEvery: batch })),
    await measure("1 % differ: replace", "domains", () => job({ table, replace: true })),
    await measure("1 % differ: sync", "domains", () => job({ table, sync: true })),
  ];
  return markdownTable(["", "s", "longest wait, ms", "MiB"], figures);
}

await Promise.all([client.connect(), application.connect()]);
await client.query("CREATE SCHEMA fanfold_bench; SET search_path = fanfold_bench");
try {
  if (flags.only !== "calls") console.log(await jobs());
  if (flags.only !== "jobs") console.log(await slowBackfills(client, application));
} finally {
  await client.query("DROP SCHEMA fanfold_bench CASCADE");
  await Promise.all([client.end(), application.end()]);
}
