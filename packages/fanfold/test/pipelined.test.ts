import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { usedListOf } from "@fanfold/dataflow";
import { count, from, jsonLines, type Rows, saveAll } from "fanfold";
import * as fc from "fast-check";
import { afterAll, describe, expect, it, vi } from "vitest";

const home = mkdtempSync(join(tmpdir(), "fanfold-pipelined-"));
afterAll(() => rmSync(home, { recursive: true }));
const numbers = (length: number) => Array.from({ length }, (_, n) => n);
const quiet = { onWarning: () => undefined };
const never = new Promise<never>(() => undefined);

function gate() {
  let open = (): void => undefined;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

async function later<T>(turns: number, result: () => T): Promise<T> {
  for (let turn = 0; turn < turns; turn += 1) await setImmediate();
  return result();
}

const step = fc.record({
  kind: fc.constantFrom("mapAsync", "mapAsync", "mapBatches", "map", "filter", "flatMap", "limit"),
  n: fc.integer({ min: 0, max: 6 }),
  failsAt: fc.option(fc.integer({ min: 0, max: 30 }), { freq: 2 }),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

function rowsOf({ kind, n, failsAt }: Step, row: number): number[] {
  if (row === failsAt) throw new Error(`${kind} ${row}`);
  if (kind === "filter") return row % (n + 2) === 0 ? [] : [row];
  return kind === "flatMap" ? numbers(row % 4).map((each) => row + each) : [row + 1];
}

function* loop(rows: Iterable<number>, own: Step): Generator<number> {
  let left = own.kind === "limit" ? 3 * own.n : Number.POSITIVE_INFINITY;
  if (left > 0)
    for (const row of rows) {
      yield* own.kind === "limit" ? [row] : rowsOf(own, row);
      if (--left === 0) return;
    }
}

function chained(rows: Rows<number>, own: Step, index: number): Rows<number> {
  const [{ kind, n }, name, one] = [own, `step ${index}`, (row: number) => rowsOf(own, row)[0]!];
  const options = { concurrency: 1 + n };
  if (kind === "mapAsync") return rows.mapAsync(name, (row) => later((row * n) % 5, () => one(row)), options);
  if (kind === "mapBatches")
    return rows.mapBatches(name, (batch) => later(batch[0]! % 3, () => batch.map(one)), {
      ...options,
      size: 3,
    });
  if (kind === "filter") return rows.filter((row) => rowsOf(own, row).length > 0);
  return kind === "limit"
    ? rows.limit(3 * n)
    : kind === "map"
      ? rows.map(one)
      : rows.flatMap((row) => rowsOf(own, row));
}

async function outcomeOf(rows: Iterable<number> | AsyncIterable<number>): Promise<unknown[]> {
  const seen: unknown[] = [];
  try {
    for await (const row of rows) seen.push(await later(row % 2, () => row));
  } catch (error) {
    seen.push(String((error as Error).cause ?? error));
  }
  return seen;
}

describe("random steps with failures", () => {
  const chains = [fc.array(step, { maxLength: 6 }), fc.integer({ min: 0, max: 60 }).map(numbers)] as const;
  const numRuns = process.env["FANFOLD_SWEEPS"] === "full" ? 3_000 : 100;

  it("give the rows and the error of nested generators", () =>
    fc.assert(
      fc.property(...chains, fc.boolean(), async (steps, input, isLazy) => {
        const chain = steps.reduce(chained, from(isLazy ? input.values() : input).pipelined());
        expect(await outcomeOf(chain)).toEqual(await outcomeOf(steps.reduce<Iterable<number>>(loop, input)));
      }),
      { numRuns },
    ));

  it("skip the rows that a chain without the mark skips", () =>
    fc.assert(
      fc.property(...chains, async (steps, input) => {
        const run = (rows: Rows<number>) =>
          steps.reduce(chained, rows).toArray({ skipBadRecords: 1e6, ...quiet });
        expect(await run(from(input).pipelined())).toEqual(await run(from(input)));
      }),
      { numRuns: numRuns / 4 },
    ));
});

describe("rows flow", () => {
  it("through a cache and a join into a partial batch, while the source waits for that write", async () => {
    const [written, batches] = [gate(), [] as unknown[]];
    async function* pages() {
      yield { id: 1 };
      await written.opened;
      yield { id: 2 };
    }
    const { rows } = await from(pages())
      .pipelined()
      .mapAsync("look up", async (row) => row, { cache: { version: "1" } })
      .joinOn(from([1, 2].map((id) => ({ id, town: `town ${id}` }))), "id")
      .writeBatches("write", async (batch) => void (batches.push(batch) && written.open()), { size: 100 })
      .run({ cacheDir: join(home, "flow") });
    expect([rows, batches]).toEqual([2, [[{ id: 1, town: "town 1" }], [{ id: 2, town: "town 2" }]]]);
  });

  it("past one slow call, up to a limit in bytes", async () => {
    const [others, stop] = [gate(), new AbortController()];
    const slow = async (n: number) => (n === 0 ? await others.opened : n === 500 && others.open());
    expect(
      await from(numbers(600)).pipelined().mapAsync("call", slow, { concurrency: 2 }).toArray(),
    ).toHaveLength(600);
    const large = vi.fn((n: number) =>
      n === 0 ? later(2_000, () => stop.abort()) : new Uint8Array(2 ** 20),
    );
    const chain = from(numbers(600))
      .pipelined()
      .mapAsync("call", async (n) => await large(n), { concurrency: 2 });
    await expect(chain.toArray({ signal: stop.signal, memoryBytes: 2 ** 26 })).rejects.toThrow("aborted");
    expect(large.mock.calls.length).toBeLessThanOrEqual(13);
  });

  it("to all outputs, although one has its limit", async () => {
    const call = vi.fn(async (n: number) => ({ n }));
    const rows = from(numbers(50)).pipelined().mapAsync("call", call);
    const [few, all] = ["few.jsonl", "all.jsonl"].map((name) => join(home, name)) as [string, string];
    await saveAll({ [few]: rows.limit(1), [all]: rows.groupBy([], { rows: count() }) });
    expect([few, all].map((path) => readFileSync(path, "utf8"))).toEqual(['{"n":0}\n', '{"rows":50}\n']);
    expect(call).toHaveBeenCalledTimes(50);
  });

  it("but not past a check, or a batch that has failed", async () => {
    const write = vi.fn(async ([n]: readonly number[]) => expect(n).not.toBe(3));
    const rows = () =>
      from(numbers(50))
        .pipelined()
        .mapAsync("call", async (n) => n);
    await expect(
      rows()
        .check("few", { rows: { max: 49 } })
        .writeBatches("write", write, { size: 1 })
        .run(),
    ).rejects.toThrow("few");
    await expect(rows().writeBatches("write", write, { size: 1 }).run()).rejects.toThrow("write");
    expect(write.mock.calls.flatMap(([batch]) => batch)).toEqual([0, 1, 2, 3]);
  });
});

describe("an early end", () => {
  it.each<[string, (rows: Rows<number>) => Promise<unknown>]>([
    ["limit", (rows) => rows.limit(5).toArray()],
    ["show", (rows) => rows.show(5)],
  ])("by %s pays for few calls, even if the first is slow", async (_name, end) => {
    const log = vi.spyOn(console, "log").mockReturnValue();
    const call = vi.fn((n: number) => later(n === 0 ? 200 : 1, () => n));
    await end(from(numbers(100_000)).pipelined().mapAsync("call", call, { concurrency: 4 }));
    log.mockRestore();
    expect(call.mock.calls.length).toBeLessThanOrEqual(24);
  });

  it("does not wait for a silent source", async () => {
    async function* silent() {
      yield* [1, 2];
      await never;
    }
    expect(
      await from(silent())
        .pipelined()
        .mapAsync("call", (n) => setImmediate(n), { concurrency: 4 })
        .limit(2)
        .toArray(),
    ).toEqual([1, 2]);
    await expect(
      from(silent())
        .pipelined()
        .mapAsync("call", () => later(9, () => JSON.parse("{")), { concurrency: 4 })
        .toArray(),
    ).rejects.toThrow("SyntaxError");
  });

  it("is not made without the mark, which gets a warning first", async () => {
    const events: unknown[] = [];
    await from([1, 2])
      .mapAsync("call", async (n) => events.push(n))
      .limit(1)
      .toArray({ onWarning: (text) => events.push(text) });
    expect(events).toEqual([expect.stringMatching(/"call".*limit\(1\).*pipelined/), 1, 2]);
  });
});

it("shares a cache with unmarked chains, and keeps the calls that a failed run has paid for", async () => {
  const [cacheDir, called] = [join(home, "shared"), [] as number[]];
  const call = (n: number) => later(called.push(n) % 4, () => -n - 1);
  const cached = (rows: Rows<number>) =>
    rows.mapAsync("call", call, { cache: { version: "1" }, concurrency: 4 });
  const input = numbers(400).map((n) => (n >> 1) % 100);
  await cached(from([98, 99])).toArray({ cacheDir });
  await expect(
    cached(from(input).pipelined())
      .map((n) => expect(n).not.toBe(-20))
      .toArray({ cacheDir }),
  ).rejects.toThrow();
  expect(called.length).toBeLessThan(60);
  const usedKeys = [];
  for (const rows of [from(input).pipelined(), from(input)]) {
    expect(await cached(rows).toArray({ cacheDir })).toEqual(input.map((n) => -n - 1));
    const list = readFileSync(
      join(
        cacheDir,
        readdirSync(cacheDir, { recursive: true, encoding: "utf8" }).find((name) => name.includes("used-"))!,
      ),
    );
    expect(usedListOf(list).endedMs).toBeLessThanOrEqual(Date.now());
    usedKeys.push([...new Set(list.toString("hex", 0, list.length - 12).match(/.{16}/g))]);
  }
  expect(usedKeys[0]).toEqual(usedKeys[1]);
  expect(called.sort((a, b) => a - b)).toEqual(numbers(100));
});

it.each([false, true])(
  "keeps the cause of a failed call, and is aborted while open hangs; pipelined: %s",
  async (isMarked) => {
    const [rows, mine, stop] = [
      isMarked ? from([1]).pipelined() : from([1]),
      new Error("mine"),
      new AbortController(),
    ];
    expect(
      await rows
        .mapAsync("call", () => Promise.reject(mine))
        .toArray()
        .catch(({ cause }) => cause),
    ).toBe(mine);
    const [connected, closed] = [gate(), gate()];
    const open = () =>
      later(1, () => stop.abort(mine))
        .then(() => connected.opened)
        .then(() => ({ close: closed.open }));
    await expect(
      rows.mapAsync("call", async (n) => n, { open }).toArray({ signal: stop.signal }),
    ).rejects.toBe(mine);
    connected.open();
    await closed.opened;
  },
);

it.each([false, true])(
  "leaves hidden fields out of messages and skipped rows; pipelined: %s",
  async (isMarked) => {
    class User {
      name = "ann";
      password = "secret";
      toJSON() {
        return { name: this.name };
      }
    }
    const [out, users] = [join(home, `users-${isMarked}`), from([new User()])];
    const { warnings } = await (isMarked ? users.pipelined() : users)
      .mapAsync("call", () => Promise.reject(new Error("down")))
      .save(out, jsonLines(), { skipBadRecords: 1, ...quiet });
    const [list] = readdirSync(join(out, "_skipped"));
    for (const text of [warnings.join(), readFileSync(join(out, "_skipped", list!), "utf8")])
      expect([text.includes("ann"), text.includes("secret")]).toEqual([true, false]);
  },
);

it("fails at once if onSkipped rejects while the source is silent", async () => {
  const lines = new PassThrough();
  lines.write("1\n{\n");
  const onSkipped = () => Promise.reject(new Error("the log is down"));
  await expect(from(lines, jsonLines()).toArray({ skipBadRecords: 9, onSkipped, ...quiet })).rejects.toThrow(
    "the log is down",
  );
});

describe("for await", () => {
  it("pauses and closes an endless generator of flatMap", async () => {
    const state = { made: 0, isClosed: false };
    function* endless() {
      try {
        for (;;) yield state.made++;
      } finally {
        state.isClosed = true;
      }
    }
    for await (const n of from([1, 2]).flatMap(endless)) if ((await setImmediate(n)) === 1_000) break;
    expect([state.made < 1_300, state.isClosed]).toEqual([true, true]);
  });

  it("gets the matches of one key in order, though most wait on disk", async () => {
    const side = (name: string) =>
      from(numbers(200).map((n) => ({ key: 1, [name]: n }))) as Rows<{ key: number }>;
    const [joined, rows] = [side("a").joinOn(side("b"), "key"), [] as unknown[]];
    for await (const row of joined) rows.push(row);
    expect(JSON.stringify(rows)).toBe(JSON.stringify(await joined.toArray()));
  });

  it("takes turns with a cursor that fills one object again", async () => {
    function* cursor() {
      for (const row = { id: 0 }; row.id < 5; row.id += 1) yield row;
    }
    const ids = [];
    for await (const row of from(cursor())) ids.push(await later(3, () => row.id));
    expect(ids).toEqual(numbers(5));
  });
});
