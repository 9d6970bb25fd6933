/** The pipelines that 0f7a39b stored, under today's command: see `README.md` beside this file. */
import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, outputLines, startWorker, token } from "../harness/fanfold-process.js";
import { essence, openedThreeTimes, unpackedForTests } from "./stored-cluster.js";
import { ordersIn, salesIn } from "./stored-shop.js";

/** The stored jobs name their files here. */
const dir = "/tmp/fanfold-compat-0f7a39b";
const secret = "compat-token-0123456789abcdef0123456789";

unpackedForTests("0f7a39b", dir);

const text = (name: string): string => readFileSync(join(dir, name), "utf8");
const lines = (name: string): string[] => text(name).trimEnd().split("\n");
const written = (name: string): string[] => outputLines(join(dir, "out", name)).sort();
const table = (sums: ReadonlyMap<unknown, number>): string[] =>
  [...sums].map((pair) => pair.join("\t")).sort();

type History = Readonly<
  Record<string, { events: { events: { atMs: number; text: string }[] }; attempts: { total: number } }>
>;

function shortestPaths(): Map<number, number> {
  const edges = lines("in/edges.txt").map((line) => line.split(" ").map(Number) as [number, number, number]);
  const lengths = new Map([[1, 0]]);
  for (const _round of edges)
    for (const [from, to, length] of edges) {
      const through = (lengths.get(from) ?? Number.POSITIVE_INFINITY) + length;
      if (through < (lengths.get(to) ?? Number.POSITIVE_INFINITY)) lengths.set(to, through);
    }
  return lengths;
}

it("opens three times in a row, shows its history, and finishes the paused loop and the failed pipeline", async () => {
  const jobs = new Map(essence(text("jobs.json")).map(({ name, id }) => [name, id]));
  const replicas = await openedThreeTimes(dir);

  const origin = (await replicas.leader()).url.replace("ws:", "http:");
  const get = async (path: string): Promise<unknown> =>
    (await fetch(new URL(path, origin), { headers: { authorization: `Bearer ${token}` } })).json();
  for (const [id, { events, attempts }] of Object.entries(JSON.parse(text("history.json")) as History)) {
    const shown = events.events.map(({ atMs, text }) => expect.objectContaining({ atMs, text }));
    expect(await get(`/v1/jobs/${id}/events`)).toMatchObject({ events: expect.arrayContaining(shown) });
    expect(await get(`/v1/jobs/${id}/attempts`)).toMatchObject({ total: attempts.total });
  }

  await startWorker("w", replicas.urls, join(dir, "w"));
  const count = [
    "submit",
    join(dir, "jobs/count.ts"),
    join(dir, "in/notes"),
    "--out",
    join(dir, "out/count"),
  ];
  expect((await replicas.run([...count, "--key", "nightly", "--detach"])).stdout.trim()).toBe(
    jobs.get("count"),
  );

  renameSync(join(dir, "late/rates.json"), join(dir, "rates.json"));
  for (const name of ["paths", "priced"]) {
    expect(await replicas.run(["resume", jobs.get(name)!])).toMatchObject({ exitCode: 0 });
    expect(await replicas.run(["wait", jobs.get(name)!])).toMatchObject({ exitCode: 0 });
  }
  expect(written("paths/lengths")).toEqual(table(shortestPaths()));
  const rates = JSON.parse(text("rates.json")) as Record<string, number>;
  const [items, totals] = [new Map<string, number>(), new Map<string, number>()];
  for (const { item } of ordersIn(dir)) items.set(item, (items.get(item) ?? 0) + 1);
  for (const { country, cents } of salesIn(dir))
    totals.set(country, (totals.get(country) ?? 0) + cents * rates[country]!);
  expect(written("priced/items")).toEqual(table(items));
  expect(written("priced/totals")).toEqual(table(totals));
});

it("reads the stored partitioned table, and replaces it", async () => {
  const expected = salesIn(dir)
    .map(({ day, country, id, name, cents, coupon }) =>
      JSON.stringify([day, country, id, name, cents, coupon ?? null]),
    )
    .sort();
  const read = async (out: string): Promise<string[]> => {
    const run = await fanfold(["run", "jobs/read-sales.ts", "out/report/sales", "--out", `out/${out}`], {
      cwd: dir,
    });
    expect(run).toMatchObject({ exitCode: 0 });
    return written(`${out}/rows`);
  };
  expect(await read("stored")).toEqual(expected);
  const inputs = ["--input", "orders=in/orders.jsonl", "--input", "customers=in/customers.csv"];
  const again = await fanfold(["run", "jobs/report.ts", ...inputs, "--out", "out/report", "--force"], {
    cwd: dir,
  });
  expect(again).toMatchObject({ exitCode: 0 });
  expect(await read("replaced")).toEqual(expected);
});

it("opens the stored snapshot, and accepts the stored token as of the day that it was signed", async () => {
  expect((await fanfold(["inspect", join(dir, "cluster.snapshot")])).stdout).toMatch(/4 nodes[\s\S]*paused/);
  const clock = `data:text/javascript,Date.now=()=>${Date.UTC(2026, 11, 26)}`;
  const env = { FANFOLD_TOKEN: secret, NODE_OPTIONS: `--import=${clock}` };
  const inspected = await fanfold(["token", "inspect", join(dir, "client.token"), "--json"], { env });
  expect(inspected).toMatchObject({ exitCode: 0 });
  expect(JSON.parse(inspected.stdout)).toMatchObject({ role: "client" });
});
