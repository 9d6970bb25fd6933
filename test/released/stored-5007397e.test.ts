/** The schedules, loads and nested tables that 5007397e stored, under today's command, against DuckDB: see `README.md` beside this file. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { outputLines, startWorker, tempFolder } from "../harness/fanfold-process.js";
import { hasPostgres, psql } from "../postgres/postgres-server.js";
import { itEach } from "../tags.js";
import { storedRecord } from "./stored-record.js";

const record = storedRecord("5007397e", { ports: [17141, 17142, 17143], expectRestored });
const { dir, text, written, move, idsOf, rowsOf, succeed, onCluster } = record;

const secretDigest = createHash("sha256").update("made-up-for-this-record").digest("hex").slice(0, 8);
const ordersIn = (path: string): string => `read_json('${path}', columns = {
  id: 'bigint', shop: 'varchar', 'at': 'timestamp', customer: 'struct(id int, address struct(city varchar))',
  items: 'struct(sku varchar, price decimal(12, 2), count int)[]', labels: 'map(varchar, varchar)', payload: 'json'})`;

function expected(sql: string): Promise<string[]> {
  return rowsOf(`with orders as (from ${ordersIn("in/orders.jsonl")}),
    lines as (select id, shop, customer, unnest(items, recursive := true) from orders),
    changes as (from read_json('in/changes/*.jsonl', filename = true, columns = {id: 'bigint', updated: 'varchar',
      title: 'varchar', price: 'varchar', owner: 'struct(login varchar, teams varchar[])', erased: 'boolean'}))
    from (${sql})`);
}

function addLateFiles(): void {
  for (const name of ["4.jsonl", "5.jsonl"]) move(`late/changes/${name}`, `in/changes/${name}`);
}

/** The ids in the shards of a branch, in the order in which the release wrote them. */
function idsInShards(branch: string): string[] {
  const folder = join(dir, "out/shards", branch);
  return readdirSync(folder)
    .sort()
    .flatMap(
      (name) =>
        gunzipSync(readFileSync(join(folder, name)))
          .toString()
          .match(/\d+/g) ?? [],
    );
}

async function expectUnfinishedJobs(): Promise<void> {
  const [baskets, priced, late] = ["baskets", "priced", "late"].map((name) => idsOf(name)[0]);
  move("late/priced.ts", "jobs/priced.ts");
  await record.finish(baskets!, `${priced} jobs/priced.ts`, `${late} --deadline 1h`);

  const idsIn = (branch: string) =>
    outputLines(join(dir, "out/baskets", branch)).map((line) => /\d+/.exec(line)![0]);
  expect(idsIn("train")).toEqual(idsInShards("train"));
  expect(idsIn("test").sort()).toEqual(idsInShards("test").sort());
  expect(written("baskets/shops")).toEqual(
    await expected(
      "select shop, sum(price * count)::varchar, count(distinct customer.id), max(price)::varchar from lines group by shop",
    ),
  );
  expect(written("baskets/prices")).toEqual(await expected("select count(distinct price) from lines"));
  expect(written("priced/cities")).toEqual(
    await expected(`
      select coalesce(orders.customer.address.city, 'none'), 'then', sum(price * count)::varchar,
        count(distinct orders.customer.id), 'tea', '${secretDigest}'
      from orders left join lines using (id) where id in (${idsInShards("train")}) group by 1`),
  );
  expect(written("late/total")).toEqual(["[4950]"]);
}

it("posts the waiting failures, finishes its jobs, and runs the schedules with their stored package, file and secret", async () => {
  addLateFiles();
  await record.startUntilPosted(["priced", "late"].flatMap(idsOf));
  const schedules = async () => JSON.parse(await onCluster("schedules --json"));
  expect(await schedules()).toMatchObject(
    JSON.parse(text("schedules.json")).map(
      ({ nextMs: _next, lastRun: _last, ...same }: Record<string, unknown>) => same,
    ),
  );
  await onCluster("schedules resume often");
  // A missed run may have started, and a schedule has one run at a time.
  await onCluster("schedules pause nightly");
  await record.startWorker();
  await expectUnfinishedJobs();

  await onCluster(`wait ${(await schedules())[0].lastRun.jobId}`);
  await record.runSchedule("nightly");
  expect(written("nightly/tagged")).toEqual(
    await expected(
      `select title, if(title < 'change 3', 'then', 'now'), 'TEA!', '${secretDigest}', 'ü', 'string' from changes`,
    ),
  );
  await expect
    .poll(() => written("often/due")[0], { timeout: 120_000 })
    .toMatch(/^\["now","tea",".*:[024]0\.000Z"\]$/);
});

async function expectRestored(ask: (line: string) => Promise<string>, url: string): Promise<void> {
  expect(JSON.parse(await ask("schedules --json"))).toMatchObject([{ state: "paused" }, { state: "paused" }]);
  const before = written("often/due");
  await startWorker("w", url, tempFolder(), ["--slots", "1"]);
  // The former cluster may have run the latest due time. After another restore, the output may have its key.
  const id = (await ask("schedules run often --yes")).trim();
  const [{ schedule }] = JSON.parse(await ask(`wait ${id} --json`));
  const row = JSON.stringify(["now", "tea", new Date(schedule.dueMs)]);
  expect(written("often/due")).toEqual([...new Set([...before, row])].sort());
}

itEach(["lake", "behind"], (out) => out === "behind")(
  "loads each file once into every output of %s",
  async (out) => {
    addLateFiles();
    // An output that is behind catches up in a run of its own.
    for (const _ of [1, 2]) await succeed(`run jobs/load.ts in/changes --out out/${out} --mode append`);
    const inputs = Object.entries({ issues: "issues", first: "issues", seen: "seen", kept: "kept" });
    await succeed(
      `run jobs/read-lake.ts ${inputs.map(([name, table]) => `--input ${name}=out/${out}/${table}`).join(" ")} --out out/read`,
    );
    const all = "select id, updated, title, price, owner from changes";
    expect(written("read/seen")).toEqual(await expected(all));
    expect(written("read/kept")).toEqual(await expected(`${all} where id > 0`));
    expect(written("read/issues")).toEqual(
      await expected(
        `${all} where id > 0 qualify row_number() over (partition by id order by updated desc) = 1 and erased is not true`,
      ),
    );
    const rejected = await expected("select title from changes where id <= 0");
    expect(await rowsOf(`select json->>0 from read_ndjson_objects('out/${out}/rejected/*.gz')`)).toEqual(
      rejected,
    );
    expect(await rowsOf(`select parse_filename(file, true) from glob('out/${out}/notes/*')`)).toEqual(
      rejected,
    );
  },
);

it.skipIf(!hasPostgres)("loads each file once into a database that is restored from its dump", async () => {
  const server = await record.startPostgres();
  addLateFiles();
  await succeed("run jobs/into-postgres.ts in/changes --out out/postgres --mode append");
  expect(
    psql(server.url, "select json_build_array(title) from seen").stdout.trim().split("\n").sort(),
  ).toEqual(await expected("select title from changes"));
});

it("appends to the shards, and reads every value of both runs", async () => {
  const train = idsInShards("train");
  await succeed("run jobs/shards.ts in/orders.jsonl --out out/shards --mode append");
  const inputs = ["parquet", "arrow", "delta", "zstd", "train", "tar", "targz"];
  await succeed(
    `run jobs/read-shards.ts ${inputs.map((name) => `--input ${name}=out/shards/${name}`).join(" ")} --out out/read`,
  );
  const whole = ", labels, json(payload)";
  for (const [name, more] of Object.entries({ parquet: whole, zstd: whole, delta: ", labels", arrow: "" })) {
    const values = `select row(id, shop, "at", customer, items${more})::varchar from`;
    expect(await rowsOf(`${values} ${ordersIn(`out/read/${name}/part-*`)}`), name).toEqual(
      await expected(`${values} orders, range(2)`),
    );
  }
  expect(idsInShards("train")).toEqual([...train, ...train]);
  expect(written("read/train")).toEqual([...train, ...train].map((id) => `["${id}"]`).sort());
  const members = await expected(`
    select id || '.txt', lower(hex(shop)) from orders, range(2)
    union all select id || '.bin', printf('ff%02x', len(items)) from orders, range(2)`);
  for (const name of ["tar", "targz"]) expect(written(`read/${name}`)).toEqual(members);
});

it("calls only for the nested rows that have no cached result", async () => {
  const cached = written("labels/labels").length;
  await succeed(`run jobs/labels.ts in/orders.jsonl --out out/labels --force --set last=${cached + 2}`);
  expect(written("labels/labels")).toEqual(
    await expected(`
      select id::varchar, [(item.price * 2 + 0.001)::varchar for item in items], if(n <= ${cached}, 'then', 'now')
      from (select *, id - 9007199254740992 n from orders) where n <= ${cached + 2}`),
  );
});
