/** The cluster with invitations that 1a45e431 stored, under today's command: see `README.md` beside this file. */
import { cpSync, existsSync, rmSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { httpRoutes } from "../../packages/monitor/src/http/routes.js";
import { FanfoldProcess, type Finished, fanfold } from "../harness/fanfold-process.js";
import { canFakeTime, clockShiftedBy, passingShiftedClock } from "../harness/other-date.js";
import { essence, storedRecord } from "./stored-record.js";
import { ordersIn, type Sale, salesIn } from "./stored-shop.js";

const ports = { a: 17121, b: 17122, c: 17123, w1: 17124 };

let clock: Record<string, string>;
const setDate = (date: string): void => {
  clock = clockShiftedBy(Date.parse(date) - Date.now());
};

beforeEach(() => setDate("2026-12-27T00:00Z"));

const backedUp = (jobs: readonly { readonly state: string }[]): object[] =>
  jobs.map(({ state, ...job }) => (state === "running" ? job : { ...job, state }));

const record = storedRecord("1a45e431", {
  ports: [ports.a, ports.b, ports.c],
  access: {
    start: joinedCoordinator,
    ask: (line) => succeed(line.startsWith("cluster") ? "admin" : "alice", line),
    get: async (port, path) => JSON.parse((await ask(port, `GET ${path}`)).body),
  },
  backedUp,
});
const { dir, text, written, move } = record;

const jsonRows = (rows: readonly unknown[]): string[] => rows.map((row) => JSON.stringify(row)).sort();
const tsvRows = (rows: readonly (readonly unknown[])[]): string[] => rows.map((row) => row.join("\t")).sort();
const total = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);
const idOf = (job: string): string => record.idsOf(job)[0]!;

function groups<T>(rows: readonly T[], keyOf: (row: T) => string): [T, ...T[]][] {
  const keys = [...new Set(rows.map(keyOf))];
  return keys.map((key) => rows.filter((row) => keyOf(row) === key) as [T, ...T[]]);
}

function placeOf(user: string): { cwd: string; env: NodeJS.ProcessEnv } {
  const HOME = join(dir, "home", user);
  return { cwd: dir, env: { ...clock, HOME, FANFOLD_TOKEN: "", XDG_CONFIG_HOME: "", XDG_STATE_HOME: "" } };
}

function run(user: string, line: string, input = ""): Promise<Finished> {
  return fanfold(line.split(" "), { ...placeOf(user), input });
}

async function succeed(user: string, line: string, input = ""): Promise<string> {
  const { exitCode, stdout, stderr } = await run(user, line, input);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

function joinedCoordinator(folder: string): FanfoldProcess {
  const home = ["b", "c"].includes(folder) ? folder : "admin";
  return new FanfoldProcess(["join", "--data-dir", `data/${folder}`], placeOf(home));
}

async function startCoordinator(folder: string): Promise<void> {
  await joinedCoordinator(folder).printed(/coordinator is listening/);
}

async function startWorker(line: string, invitation = ""): Promise<void> {
  const started = new FanfoldProcess(["join", ...line.split(" "), ...passingShiftedClock], placeOf("worker"));
  started.child.stdin?.end(invitation);
  await started.printed(/worker is up/);
}

/** Sends a request such as `GET /v1/jobs` with the stored token. */
function ask(port: number, route: string): Promise<{ status: number | undefined; body: string }> {
  const [method, path] = route.split(" ");
  const headers = { authorization: `Bearer ${text("client.token").trim()}` };
  return new Promise((resolve, reject) => {
    // This process has the real date, at which the certificates may have expired.
    const options = { host: "127.0.0.1", port, method, path, headers, rejectUnauthorized: false };
    request(options, async (response) => {
      const isEndless = response.headers["content-type"]?.startsWith("text/event-stream") === true;
      if (isEndless) response.destroy();
      resolve({ status: response.statusCode, body: isEndless ? "" : await textOf(response) });
    })
      .on("error", reject)
      .end();
  });
}

interface Attempts {
  readonly states: readonly string[];
  readonly rows: Readonly<Record<"stage" | "task" | "state" | "recordsIn", readonly number[]>>;
}

/** Attempts that the log does not have, such as stopped ones, are known only to the coordinator that led then. */
function winnersOf({ states, rows }: Attempts): string[] {
  const won = [...rows.state.keys()].filter((row) => states[rows.state[row]!] === "won");
  return jsonRows(won.map((row) => [rows.stage[row], rows.task[row], rows.recordsIn[row]]));
}

async function expectJobShown(leaderPort: number): Promise<void> {
  for (const { method, path } of httpRoutes) {
    if (method !== "GET" || !path.startsWith("/v1/jobs")) continue;
    const answer = await ask(leaderPort, `GET ${path.replace(":job", idOf("count")).replace(":stage", "0")}`);
    expect(answer.status, `${path}: ${answer.body}`).toBe(200);
  }
}

function expectPriced(): void {
  const rates = JSON.parse(text("rates.json")) as Record<string, number>;
  const totals = groups(salesIn(dir), ({ country }) => country).map((sales) => {
    const [{ country }] = sales;
    return [country, "then", total(sales.map(({ cents }) => cents)) * rates[country]!];
  });
  expect(written("priced/totals")).toEqual(jsonRows(totals));
  expect(written("priced/items")).toEqual(jsonRows(itemCounts()));
}

function itemCounts(): [string, number][] {
  return groups(ordersIn(dir), ({ item }) => item).map((orders) => [orders[0].item, orders.length]);
}

function expectCountries(): void {
  const net = ({ cents, coupon }: Sale): number => (coupon === undefined ? cents : cents - 100);
  const sales = salesIn(dir);
  const best = groups(sales, ({ country, item }) => `${country} ${item}`).map((group) => {
    const nets = group.map(net);
    const customers = new Set(group.map(({ customer }) => customer)).size;
    const coupons = group.filter(({ coupon }) => coupon !== undefined).length;
    const last = Math.max(...group.map(({ day }) => new Date(day).getUTCDate()));
    const figures = [total(nets), coupons, customers, customers, Math.min(...nets), Math.max(...nets), last];
    return [group[0].country, group[0].item, ...figures, total(nets.map((each) => each * each))];
  });
  best.sort((a, b) => Number(b[2]) - Number(a[2]));
  expect(written("countries/best")).toEqual(jsonRows(best.slice(0, 12)));
  const known = new Set(sales.map(({ customer }) => customer));
  const strangers = new Set(ordersIn(dir).flatMap(({ customer }) => (known.has(customer) ? [] : [customer])));
  expect(written("countries/strangers")).toEqual(jsonRows([...strangers].map((customer) => [customer])));
  expect(written("countries/sales").filter((line) => line !== "customer,country,net")).toEqual(
    sales.map((sale) => `${sale.customer},${sale.country},${net(sale)}`).sort(),
  );
}

describe.skipIf(!canFakeTime)("the stored cluster", () => {
  it("opens twice with its members, users, jobs and history, and finishes the unfinished jobs", async () => {
    for (const _ of [1, 2]) {
      await record.start();
      expect(JSON.parse(await succeed("admin", "cluster invitations --json"))).toMatchObject(
        JSON.parse(text("invitations.json")),
      );
    }
    const { port: leaderPort } = await record.leader();
    for (const { id } of record.endedJobs) {
      const { stored, shown } = await record.historyOf(leaderPort, id, "attempts");
      expect(winnersOf(shown as Attempts)).toEqual(winnersOf(stored));
    }
    expect((await run("carol", "jobs")).stderr).toContain("UNAUTHORIZED");

    await startWorker("--data-dir data/w1");
    // During an election, some routes answer 503.
    await vi.waitFor(() => expectJobShown(leaderPort), { timeout: 60_000 });
    const nightly = "submit jobs/count.ts in/notes --out out/count --key nightly --detach";
    expect((await succeed("alice", nightly)).trim()).toBe(idOf("count"));

    move("late/rates.json", "rates.json");
    await succeed("bob", `resume ${idOf("priced")}`);
    await succeed("bob", `wait ${idOf("priced")}`);
    expectPriced();

    expect((await run("bob", `resume ${idOf("countries")}`)).stderr).toMatch(/belongs to alice/);
    await succeed("alice", `resume ${idOf("countries")}`);
    await succeed("alice", `wait ${idOf("countries")}`);
    expectCountries();

    expect(existsSync(join(dir, "out/waiting"))).toBe(false);
    const newcomer = "--name w2 --data-dir data/w2 --has zone=eu --slots 1 --listen 127.0.0.1:0";
    await startWorker(`127.0.0.1:${ports.a} --token-file worker.invitation ${newcomer}`);
    await succeed("bob", `wait ${idOf("waiting")}`);
    expect(written("waiting")).toEqual(tsvRows(itemCounts()));
  });

  it("takes the same names back with new invitations after their certificates have expired", {
    tags: "breadth",
  }, async () => {
    setDate("2028-06-01T00:00Z");
    await Promise.all(["a", "b", "c"].map(startCoordinator));
    expect((await run("alice", "jobs")).exitCode).not.toBe(0);
    const enter = `127.0.0.1:${ports.a} --token-file -`;
    await succeed(
      "alice",
      `login ${enter}`,
      await succeed("admin", "cluster invite --role client --name alice"),
    );
    await startWorker(`${enter} --data-dir data/w1`, await succeed("admin", "cluster invite --name w1"));
    await succeed("alice", `resume ${idOf("countries")}`);
    await succeed("alice", `wait ${idOf("countries")}`);
    expectCountries();
  });

  it("keeps its logins and revocations when the backup is restored with its credentials", async () => {
    await succeed("admin", "cluster restore cluster.backup --id a --data-dir data/new");
    cpSync(join(dir, "data/a/credentials"), join(dir, "data/new/credentials"), { recursive: true });
    await startCoordinator("new");
    expect(essence(JSON.parse(await succeed("alice", "jobs --json")))).toMatchObject(backedUp(record.jobs));
    expect((await run("carol", "jobs")).stderr).toContain("UNAUTHORIZED");
  });

  it("reads the stored table, appends to it and replaces a partition", { tags: "breadth" }, async () => {
    const expectTable = async (parts: readonly (readonly [day: number, run: string])[]): Promise<void> => {
      const inputs = "--input sales=out/table/sales --input items=out/table/items";
      await succeed("local", `run jobs/read-table.ts ${inputs} --out out/read --force`);
      const ordersOf = (day: number) => ordersIn(dir).filter((order) => order.day === `2026-03-0${day}`);
      expect(written("read/sales")).toEqual(
        jsonRows(parts.flatMap(([day, run]) => ordersOf(day).map(({ id, cents }) => [day, run, id, cents]))),
      );
      const items = parts.flatMap(([day, run]) =>
        groups(ordersOf(day), ({ item }) => item).map((all) => [
          day,
          run,
          all[0].item,
          total(all.map(({ cents }) => cents)),
        ]),
      );
      expect(written("read/items")).toEqual(jsonRows(items));
    };
    const update = (more: string): Promise<string> =>
      succeed("local", `run jobs/table.ts in/orders.jsonl --out out/table ${more}`);
    await expectTable([
      [1, "third"],
      [2, "first"],
      [2, "second"],
      [3, "second"],
    ]);
    await update("--mode append --set days=3 --set run=appended");
    await update("--mode replace-partitions --set days=2 --set run=replaced");
    await expectTable([
      [1, "third"],
      [2, "replaced"],
      [3, "second"],
      [3, "appended"],
    ]);
  });

  it("takes the cached results of async steps, and calls only for new rows", async () => {
    rmSync(join(dir, "out/labels"), { recursive: true });
    await succeed("local", "run jobs/labels.ts in/orders.jsonl --out out/labels --set last=42");
    const orders = ordersIn(dir).slice(0, 42);
    const era = (id: number): string => (id <= 40 ? "then" : "now");
    expect(written("labels/labels")).toEqual(
      jsonRows(orders.map(({ id, day }) => [id, new Date(day).getUTCDate(), id, 600, era(id)])),
    );
    expect(written("labels/vectors")).toEqual(
      jsonRows(orders.map(({ id, item }) => [id, "Float32Array", id, item.length / 2, era(id)])),
    );
  });
});
