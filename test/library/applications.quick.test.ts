/** Chains among the objects, streams and services of another program. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { connect, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { runInNewContext } from "node:vm";
import { countDistinct, csv, from, lag, max, running, sum } from "fanfold";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";

describe("the objects of another realm", () => {
  const code = `[2, 1].map((n) => ({ at: new Date(n), in: { list: [n] }, map: new Map([["k", n]]), set: new Set([n]), bytes: Uint8Array.of(n) }))`;

  it.each(["jsonl", "csv", "parquet"])(
    "are sorted, counted and saved as %s like those of this one",
    async (ending) => {
      const outcomeOf = async (rows: { at: Date; map: unknown; set: unknown }[]) => {
        const path = join(tempFolder(), `rows.${ending}`);
        const { warnings } = await (ending === "parquet" ? from(rows).drop("map", "set") : from(rows)).save(
          path,
        );
        const counts = await from(rows)
          .groupBy([], { n: countDistinct("map"), last: max("at") })
          .toArray();
        return [warnings, readFileSync(path), counts, await from(rows).orderBy("at").toArray()];
      };
      expect(await outcomeOf(runInNewContext(code))).toEqual(
        await outcomeOf(new Function(`return ${code}`)()),
      );
    },
  );

  it("include the dates from before and after a fake clock", async () => {
    const early = new Date(9);
    vi.setSystemTime(5);
    onTestFinished(() => void vi.useRealTimers());
    const sorted = await from([{ at: early }, { at: new Date() }])
      .orderBy("at")
      .toArray();
    expect(sorted.map(({ at }) => at.getTime())).toEqual([5, 9]);
  });

  it.each([0, 1])("include subclasses of Date, with %d warning if they have other hours", async (minutes) => {
    class Shifted extends Date {
      override getTimezoneOffset(): number {
        return super.getTimezoneOffset() + minutes;
      }
    }
    const onWarning = vi.fn();
    const rows = from([8, 3].map((ms) => ({ at: new Shifted(ms) })));
    expect(await rows.orderBy("at").toArray({ onWarning, failOnWarnings: false })).toEqual([
      { at: new Date(3) },
      { at: new Date(8) },
    ]);
    expect(onWarning).toHaveBeenCalledTimes(minutes);
  });
});

it("gives the function of an aggregator one argument, and drops its changes in a window", async () => {
  const counting = new Function("row", "return row.n * arguments.length") as (row: object) => number;
  expect(
    await from([{ n: 4 }])
      .groupBy([], { n: sum(counting) })
      .toArray(),
  ).toEqual([{ n: 4 }]);
  const popped = () => running(sum((row: { stack: number[] }) => row.stack.pop()));
  const rows = from([{ n: 1, stack: [5, 6] }]).window({ order: "n" }, { a: popped(), b: popped() });
  expect(await rows.toArray()).toEqual([{ n: 1, stack: [5, 6], a: 6, b: 6 }]);
});

it("returns rows that do not share the objects of lag", async () => {
  const rows = await from([1, 2].map((n) => ({ n, seen: [n] })))
    .window({ order: "n" }, { last: lag("seen") })
    .toArray();
  rows[0]!.seen.push(9);
  expect(rows[1]!.last).toEqual([1]);
});

it("takes a field that only an empty side of a union names, but no other", async () => {
  const rows = from([{ n: 1 }]);
  const both = rows.union(rows.filter(({ n }) => n > 1).withFields({ fee: () => 2 })).orderBy("n");
  const options = { onWarning: expect.fail };
  expect(await both.select("n", "fee").toArray(options)).toEqual([{ n: 1 }]);
  expect(await both.groupBy("n", { fees: sum("fee") }).toArray()).toEqual([{ n: 1, fees: 0 }]);
  await expect(both.select("fees" as never).toArray()).rejects.toThrow('no field "fees"');
  await expect(
    both
      .drop("fee")
      .select("fee" as never)
      .toArray(),
  ).rejects.toThrow('no field "fee"');
});

it("reads a pipe by its path, once", async () => {
  const path = join(tempFolder(), "pipe");
  execFileSync("mkfifo", [path]);
  const rows = from(path);
  const [read] = await Promise.all([rows.toArray(), writeFile(path, "tree,age\noak,90\n")]);
  expect(read).toEqual([{ tree: "oak", age: 90 }]);
  await expect(rows.toArray()).rejects.toThrow("already been read");
});

it.each(["stream", "request"])("leaves the %s of an HTTP/2 server open for the answer", async (event) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => client.close(() => server.close()));
  const answer = text(client.request({ ":method": "PUT" }).end("tree\nelm\n"));
  const [input, response] = await once(server, event);
  const rows = await from(input as Readable, csv()).toArray();
  (event === "stream" ? input : response).end(JSON.stringify(rows));
  expect(await answer).toBe('[{"tree":"elm"}]');
});

it("closes a quiet input when the stream of its rows is destroyed", async () => {
  const input = new PassThrough({ objectMode: true });
  input.write(1);
  const output = Readable.from(from(input));
  await once(output, "data");
  await new Promise(setImmediate);
  await once(output.destroy(), "close");
  expect(input.destroyed).toBe(true);
});

describe.concurrent("a service that answers 429 without Retry-After", () => {
  const numbers = [...Array(200).keys()];
  const refusal = Object.assign(new Error("slow down"), { status: 429 });

  it.each([false, true])("pauses the whole step with retryFor; pipelined: %s", async (isPipelined) => {
    const times: number[] = [];
    const call = async (n: number) => (times.push(performance.now()) <= 12 ? Promise.reject(refusal) : n);
    const rows = isPipelined ? from(numbers).pipelined() : from(numbers);
    expect(
      await rows.mapAsync("ask", call, { concurrency: 4, retries: 0, retryFor: "5m" }).toArray(),
    ).toEqual(numbers);
    expect(times).toHaveLength(212);
    // At most four calls begin between two pauses.
    expect(times[12]! - times[0]!).toBeGreaterThan(700);
  });

  it("ends the run after that time, and names the option only where it is missing", async () => {
    const failureOf = (options: object) =>
      from([1])
        .mapAsync("ask", () => Promise.reject(refusal), options)
        .toArray()
        .catch(String);
    expect(await failureOf({ retries: 1 })).toContain('retryFor: "5m"');
    expect(await failureOf({ retries: 0, retryFor: "300ms" })).toMatch(/slow down.*times\), at row 1$/);
  });
});
