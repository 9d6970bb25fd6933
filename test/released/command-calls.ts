/** Calls of the command as scripts make them: with `--json`, and for their exit codes. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { duckdb, looksAt, type Program, type Step } from "./compared-run.js";

/** Each group of types has its own file, so that a type that the release refuses does not hide the others. */
const columns = {
  plain: "n::int id, 'ü, \"' || n || '\"' AS text, n / 4 AS share, n % 2 = 0 AS even, nullif(n, 1) AS gap",
  exact:
    "n + 9007199254740993 id, (n * 1.25)::decimal(12, 2) price, date '2026-01-30' + n::int AS day, make_timestamp(1700000000000001 + n) AS time",
  nested:
    "n::int id, {login: 'u' || n, home: {city: 'Ulm'}} AS owner, [n::int, 7] AS sizes, [{sku: 'a', count: n::int}] AS items",
};

async function otherProgramsFile(kind: keyof typeof columns, extension: string): Promise<Program> {
  const [dir, name] = [mkdtempSync(join(tmpdir(), "fanfold-calls-")), `${kind}.${extension}`];
  await duckdb.run(`copy (select ${columns[kind]} from range(3) numbers(n)) to '${join(dir, name)}'`);
  const files = { [name]: readFileSync(join(dir, name)) };
  rmSync(dir, { recursive: true });
  const first = `fanfold init made --from ${name}; fanfold run made/summary.ts ${name} --out out --workers 1`;
  return {
    name: `the first look at ${name}`,
    isBreadth: !["plain.csv", "exact.parquet", "nested.json"].includes(name),
    files,
    // A "timestamp" keeps all digits, so a text file needs no bigint.
    steps: [
      ...looksAt(name).map((step) =>
        extension === "parquet" ? step : { ...step, renamed: ["timestamp_us", "timestamp"] as const },
      ),
      { run: first, mayFail: kind === "nested" },
    ],
  };
}

const job = `import { arrow, count, csv, definePipeline, delta, inFolders, parquet, sum } from "fanfold";
export default definePipeline({
  name: "shops",
  inputs: { sales: csv({ fields: { shop: "string", day: "date", price: "number" } }) },
  plan({ sales }) {
    const days = sales.groupBy(["shop", "day"], { sales: count(), revenue: sum("price") });
    const nested = days.map(({ shop, sales }) => ({ shop, sold: { sales } }));
    return { json: days, csv: days.write(csv()), delta: days.write(delta({ fields: { shop: "string", day: "date", sales: "int32", revenue: "number" } })), arrow: nested.write(arrow()), parquet: days.write(inFolders(["day"], parquet())) };
  },
});`;
const files = {
  "job.ts": job,
  "sales.csv": "shop,day,price\na,2026-01-02,2.5\nb,2026-01-02,4\na,2026-01-03,1\n",
  "bad.csv": "shop,day,price\na,2026-01-02,much\nb,2026-01-02,4\n",
};

const report = (words: string): Step => ({ run: `fanfold ${words} --json`, prints: "report" });
const refused = (words: string): Step => ({
  run: `fanfold ${words} >/dev/null 2>errors || echo $?; grep -o '^error [A-Z_]*' errors`,
  prints: "rows",
});

export async function commandCalls(release: string): Promise<Program[]> {
  const run = "run job.ts --workers 1 --reducers 1";
  const programs: Program[] = [
    {
      name: "runs and their refusals",
      files,
      steps: [
        report("explain job.ts sales.csv"),
        report(`${run} sales.csv --out out --incremental --force`),
        report(`${run} sales.csv --out out --incremental --force`),
        report("cache"),
        report("config view"),
        report(`${run} bad.csv --out skipped --mode append --skip-bad-records 1`),
        refused(`${run} sales.csv --out skipped`),
        refused(`${run} bad.csv --out failed --force`),
        refused(`${run} absent.csv --out failed`),
        refused("run absent.ts sales.csv --out failed"),
      ],
    },
    {
      name: "an append to the release's tables",
      files,
      steps: [
        // The release's command refuses a project with a newer Fanfold, so it gets one of its own.
        {
          run: `mkdir -p old/node_modules && ln -s '${release}' old/node_modules/fanfold && cp job.ts sales.csv old`,
        },
        {
          run: `cd old && node '${release}/packages/cli/bin/fanfold.js' ${run} sales.csv --out ../out --mode append`,
        },
        { run: "rm -r old" },
        report(`${run} sales.csv --out out --mode append`),
      ],
    },
    {
      name: "jobs on a cluster",
      files,
      needsCluster: true,
      steps: [
        report("cluster"),
        { run: "fanfold submit job.ts sales.csv --out out --reducers 1 --force --detach > id" },
        ...["wait", "status", "why"].map((verb) => report(`${verb} $(cat id)`)),
        // Later events depend on the load of the machine.
        { run: "fanfold events $(cat id) --json | sed -n 1p", prints: "report" },
        refused("submit job.ts bad.csv --out failed --force"),
        refused("status absent"),
        report("submit job.ts sales.csv --out yearly --force --cron '0 0 29 2 *'"),
        ...["jobs", "schedules"].map(report),
      ],
    },
  ];
  for (const kind of ["plain", "exact", "nested"] as const)
    for (const extension of ["parquet", "json", "csv"])
      programs.push(await otherProgramsFile(kind, extension));
  return programs;
}
