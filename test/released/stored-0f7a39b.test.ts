/** The pipelines that 0f7a39b stored, under today's command: see `README.md` beside this file. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import { fanfold } from "../harness/fanfold-process.js";
import { storedRecord } from "./stored-record.js";
import { ordersIn, salesIn } from "./stored-shop.js";

const record = storedRecord("0f7a39b", { ports: await freePorts(3), snapshotShows: /4 nodes[\s\S]*paused/ });
const { dir, text, lines, written, move, idsOf, succeed, onCluster } = record;

const secret = "compat-token-0123456789abcdef0123456789";
const table = (sums: ReadonlyMap<unknown, number>): string[] =>
  [...sums].map((pair) => pair.join("\t")).sort();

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
  await record.startAndMigrate();
  const { port } = await record.leader();
  // This record promises the history of its paused job too.
  for (const id of Object.keys(JSON.parse(text("history.json")))) {
    await record.expectEvents(port, id);
    const { stored, shown } = await record.historyOf(port, id, "attempts");
    expect(shown).toMatchObject({ total: stored.total });
  }

  await record.startWorker();
  const nightly = "submit jobs/count.ts in/notes --out out/count --key nightly --detach";
  expect((await onCluster(nightly)).trim()).toBe(idsOf("count")[0]);

  move("late/rates.json", "rates.json");
  await record.finish(...["paths", "priced"].flatMap(idsOf));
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
    await succeed(`run jobs/read-sales.ts out/report/sales --out out/${out}`);
    return written(`${out}/rows`);
  };
  expect(await read("stored")).toEqual(expected);
  const inputs = "--input orders=in/orders.jsonl --input customers=in/customers.csv";
  await succeed(`run jobs/report.ts ${inputs} --out out/report --force`);
  expect(await read("replaced")).toEqual(expected);
});

it("accepts the stored token as of the day that it was signed", async () => {
  const clock = `data:text/javascript,Date.now=()=>${Date.UTC(2026, 11, 26)}`;
  const env = { FANFOLD_TOKEN: secret, NODE_OPTIONS: `--import=${clock}` };
  const inspected = await fanfold(["token", "inspect", join(dir, "client.token"), "--json"], { env });
  expect(inspected).toMatchObject({ exitCode: 0 });
  expect(JSON.parse(inspected.stdout)).toMatchObject({ role: "client" });
});
