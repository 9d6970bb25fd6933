/** The groups, windows, warnings and unfinished commits that 78d2814e stored, under today's build, against DuckDB: see `README.md` beside this file. */
import { expect, it } from "vitest";
import { fanfold } from "../harness/fanfold-process.js";
import { storedRecord } from "./stored-record.js";

const record = storedRecord("78d2814e", {
  ports: [17171, 17172, 17173],
  // The backup is older than the two commits.
  backedUp: (jobs) => jobs.filter(({ name }) => name !== "book"),
  async expectRestored(ask) {
    const schedules: { name: string; state: string }[] = JSON.parse(await ask("schedules --json"));
    expect(schedules.map(({ name, state }) => `${name} ${state}`).sort()).toEqual([
      "doubtful paused",
      "nightly paused",
    ]);
  },
});
const { text, lines, written, move, idsOf, rowsOf, onCluster } = record;

const valuesOf = (rows: readonly string[]): string[] =>
  rows.map((row) => JSON.stringify(Object.values(JSON.parse(row)))).sort();

/** `big` rises in the order of the input. */
function expected(sql: string): Promise<string[]> {
  return rowsOf(`with sales as (from read_csv('in/sales/*.csv', types = {day: 'varchar', big: 'varchar', exact: 'varchar'})),
    firsts as (from sales qualify row_number() over (partition by id order by big) = 1) from (${sql})`);
}

/** Of several most frequent items, Fanfold takes the smallest, and DuckDB any. */
const usualItem = (rows: string): string =>
  `(select item from ${rows} group by item order by count(*) desc, item limit 1)`;

async function expectPausedJobs(): Promise<void> {
  await record.finish(...["moved", "groups", "windows"].flatMap(idsOf));
  expect(valuesOf(written("moved/result"))).toEqual(
    await expected("from sales qualify row_number() over (partition by id order by day desc) = 1"),
  );
  expect(valuesOf(written("groups/result"))).toEqual(
    await expected(`
      select rest, latest, ${usualItem("sales where id % 44 = rest")}, high
      from (select id % 44 rest, last(item order by big) latest, quantile_cont(id, 0.75) high from sales group by rest)`),
  );
  // The stored journals lack the last 3 of the 36 batches that had been sent, so exactly those are sent again.
  expect(valuesOf(lines("sent").toSpliced(33, 3))).toEqual(
    await expected(`
      select *, ${usualItem("firsts where shop = own.shop")}, last_value(price ignore nulls) over w,
        sum(id) over (w rows between 1 preceding and 1 following), 'then'
      from firsts own window w as (partition by shop order by id)`),
  );
}

async function expectWarnings(): Promise<void> {
  const visits = ["[1,2026,2]", "[2,2026,3]"];
  expect(JSON.parse(await onCluster("schedules nightly --json"))).toMatchObject(
    JSON.parse(text("schedule.json")),
  );
  move("late/good.csv", "in/visits/good.csv");
  await record.runSchedule("nightly");
  const outputOf = () => ({
    rows: valuesOf(written("nightly/result")),
    manifest: text("out/nightly/_SUCCESS"),
  });
  const good = outputOf();
  expect(good.rows).toEqual([...visits, "[3,2026,4]"]);

  move("late/lacking.csv", "in/visits/lacking.csv");
  const id = (await onCluster("schedules run nightly")).trim();
  const { stdout } = await fanfold(["wait", id, "--json", "--coordinators", record.urls]);
  expect(JSON.parse(stdout)).toMatchObject([
    { state: "failed", error: { code: "DOUBTFUL_RESULT", details: { warningCode: "COLUMN_MISSING" } } },
  ]);
  expect(outputOf()).toEqual(good);

  await record.finish(
    `${idsOf("visits")[1]} --ignore-warning COLUMN_MISSING --ignore-warning DATE_AMBIGUOUS`,
  );
  expect(valuesOf(written("doubtful/result"))).toEqual([...visits, "[4,2026,null]"]);
}

/** Scripts have appended the rows 0 and 3, and the job the two between them. */
function expectBooked(lake: string, jobId: string, lastEra: string): void {
  const rows = ["then", "then", "then", lastEra].map((made, id) => JSON.stringify({ lake, id, made }));
  for (const table of ["a", "b"]) expect(written(`${lake}/${table}`)).toEqual(rows);
  expect(JSON.parse(text(`out/${lake}/_SUCCESS`)).files).toHaveLength(2 * rows.length);
  expect(lines(`out/ledger/${jobId}.rows`)).toEqual(rows.slice(1, 3));
}

it("finishes a job's commit in a script, reports both commits, ends the paused jobs, and stops at the same warnings", async () => {
  const [helped, half] = idsOf("book");
  await record.runScript("jobs/append.mjs", "half", "3");
  expectBooked("half", half!, "now");

  await record.start();
  await record.startWorker();
  await onCluster(`wait ${helped} ${half}`);
  expectBooked("half", half!, "now");
  expectBooked("helped", helped!, "then");

  await expectPausedJobs();
  await expectWarnings();
});
