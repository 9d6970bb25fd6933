/** The life of the streams that a chain reads and writes. */
import { spawn } from "node:child_process";
import { EventEmitter, on, once } from "node:events";
import { createInterface } from "node:readline";
import { PassThrough, Readable, Writable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { constants, createGzip, gunzipSync } from "node:zlib";
import { csv, from, jsonLines, type Rows, textLines } from "fanfold";
import { describe, expect, it } from "vitest";

interface Feed {
  readonly rows: Rows<string>;
  send(row: string): unknown;
  end(): unknown;
  fail(error: Error): unknown;
  isClosed(): boolean;
}

function nodeFeed<S extends PassThrough>(stream: S, read: (stream: S) => Rows<string>): Feed {
  return {
    rows: read(stream),
    send: (row) => stream.write(stream.readableObjectMode ? row : `${row}\n`),
    end: () => stream.end(),
    fail: (error) => stream.destroy(error),
    isClosed: () => stream.destroyed,
  };
}

function webFeed(isBytes: boolean): Feed {
  let queue: ReadableStreamDefaultController;
  let isOver = false;
  const over = (_?: unknown) => {
    isOver = true;
  };
  const stream = new ReadableStream({ start: (own) => (queue = own), cancel: over });
  return {
    rows: isBytes ? from(stream, textLines()) : from(stream as unknown as AsyncIterable<string>),
    send: (row) => queue.enqueue(isBytes ? Buffer.from(`${row}\n`) : row),
    end: () => over(queue.close()),
    fail: (error) => over(queue.error(error)),
    isClosed: () => isOver && !stream.locked,
  };
}

const objects = () => new PassThrough({ objectMode: true });
const feeds: Record<string, () => Feed> = {
  "a Node stream": () => nodeFeed(objects(), (stream) => from(stream)),
  "a flowing stream": () =>
    nodeFeed(
      objects().on("data", () => undefined),
      (stream) => from(stream),
    ),
  "Node bytes": () => nodeFeed(new PassThrough(), (stream) => from(stream, textLines())),
  "gzip bytes": () =>
    nodeFeed(createGzip({ flush: constants.Z_SYNC_FLUSH }), (stream) => from(stream, textLines())),
  "a web stream": () => webFeed(false),
  "web bytes": () => webFeed(true),
  readline() {
    const input = new PassThrough();
    return {
      ...nodeFeed(input, () => from(createInterface({ input }))),
      isClosed: () => input.listenerCount("data") === 0,
    };
  },
  "events.on"() {
    const events = new EventEmitter();
    return {
      rows: from(on(events, "row", { close: ["end"] })).map(([row]) => row),
      send: (row) => events.emit("row", row),
      end: () => events.emit("end"),
      fail: (error) => events.emit("error", error),
      isClosed: () => events.eventNames().length === 0,
    };
  },
  "a cursor": () =>
    nodeFeed(
      objects().on("error", () => undefined),
      (stream) => {
        const cursor = {
          close: () => stream.destroy(),
          async *[Symbol.asyncIterator]() {
            yield* stream;
          },
        };
        return from(cursor);
      },
    ),
};

const boom = new Error("boom");
function explode(): string {
  throw boom;
}

describe.each(Object.entries(feeds))("%s", (_name, make) => {
  async function stopAt(how: string, point: number): Promise<void> {
    const [feed, stop, seen] = [make(), new AbortController(), [] as string[]];
    const sent = Array.from({ length: point }, (_, n) => `row ${n}`);
    const act = () => {
      if (seen.length < point) feed.send(sent[seen.length]!);
      else if (how === "end") feed.end();
      else if (how === "fail") feed.fail(boom);
      else if (how === "abort") stop.abort(boom);
      else feed.send(how);
    };
    const loop = async () => {
      for await (const row of feed.rows
        .map((row) => (row === "throw" ? explode() : row))
        .iterate({ signal: stop.signal })) {
        await setImmediate();
        if (row === "break") break;
        seen.push(row);
        act();
      }
    };
    const outcome = loop().catch((error) => error.cause ?? error);
    act();
    expect([await outcome, seen, feed.isClosed()], `${how} at ${point}`).toEqual([
      how === "end" || how === "break" ? undefined : boom,
      sent,
      true,
    ]);
  }

  it("gives each row before the next is sent, and is closed however the run stops", async () => {
    await Promise.all(
      ["end", "fail", "abort", "break", "throw"].flatMap((how) =>
        [0, 1, 2, 3].map((point) => stopAt(how, point)),
      ),
    );
  });

  it("is closed by a run that never reads it", async () => {
    const first = from([1]).map(explode);
    const [unread, aborted] = [make(), make()];
    await expect(first.union(unread.rows).toArray()).rejects.toThrow("boom");
    await expect(aborted.rows.toArray({ signal: AbortSignal.abort(boom) })).rejects.toBe(boom);
    expect([unread.isClosed(), aborted.isClosed()]).toEqual([true, true]);
  });
});

it("leaves a generator to the next run if one is refused", async () => {
  function* numbers() {
    yield 1;
  }
  const rows = from(numbers());
  await expect(rows.save("rows.unknown")).rejects.toMatchObject({ code: "USAGE" });
  expect(await rows.toArray()).toEqual([1]);
});

it("warns if the rows are chunks, but not if they are objects", async () => {
  for (const objectMode of [false, true]) {
    const warnings: string[] = [];
    await from(Readable.from([Buffer.from("a")], { objectMode })).toArray({
      failOnWarnings: false,
      onWarning: (text) => warnings.push(text),
    });
    expect(warnings).toEqual(objectMode ? [] : [expect.stringContaining("chunks")]);
  }
});

describe("save(stream)", () => {
  it("writes one header for a union, and for no rows", async () => {
    const one = from([{ n: 1 }]);
    for (const [rows, expected] of [
      [one.union(from([{ n: 1 }])), "n\n1\n1\n"],
      [one.filter(() => false).select("n"), "n\n"],
    ] as const) {
      const out = new PassThrough();
      const [bytes] = await Promise.all([buffer(out), rows.save(out, csv({ compression: "gzip" }))]);
      expect(String(gunzipSync(bytes))).toBe(expected);
    }
  });

  it.each(["end", "fail", "abort", "check", "leave"])(
    "flushes each row, and ends only a whole output: %s",
    async (how) => {
      for (const isWeb of [false, true])
        for (const point of [0, 1, 2]) {
          const [input, stop, node, web] = [
            objects(),
            new AbortController(),
            new PassThrough(),
            new TransformStream(),
          ];
          const chunks = ((isWeb ? web.readable : node) as AsyncIterable<Buffer>)[Symbol.asyncIterator]();
          const outcome = from(input)
            .check("enough", { rows: { min: how === "check" ? 9 : 0 } })
            .save(isWeb ? web.writable : node, jsonLines(), { signal: stop.signal })
            .catch((error) => error);
          for (let n = 0; n < point; n++) {
            input.write({ n });
            expect(String((await chunks.next()).value)).toBe(`{"n":${n}}\n`);
          }
          if (how === "fail") input.destroy(boom);
          else if (how === "abort") stop.abort(boom);
          else if (how === "leave") await (isWeb ? chunks.return!() : node.destroy());
          else input.end();
          if (how === "leave") expect(await outcome).toMatchObject({ code: "OUTPUT_UNWRITABLE" });
          else if (how === "end")
            expect([await chunks.next(), await outcome]).toMatchObject([{ done: true }, { rows: point }]);
          else expect(await chunks.next().catch((error) => error)).toBe(await outcome);
          expect(input.destroyed).toBe(true);
        }
    },
  );

  it("waits for a full stream", async () => {
    let made = 0;
    function* endless() {
      for (;;) yield String(made++).padEnd(100);
    }
    const out = new Writable({ write: () => undefined });
    const saving = from(endless()).save(out, textLines());
    while (!out.writableNeedDrain) await setImmediate();
    for (let turn = 0; turn < 200; turn++) await setImmediate();
    expect(made).toBeLessThan(10_000);
    out.destroy();
    await expect(saving).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
  });

  it("ends quietly when the reader of standard output leaves", async () => {
    const script = 'import { csv, from } from "fanfold"; await from("-").save("-", csv());';
    const child = spawn(process.execPath, ["--input-type=module", "-e", script], {
      cwd: import.meta.dirname,
    });
    child.stdin.write('{"n":1}\n');
    expect(String(await once(child.stdout, "data"))).toBe("n\n1\n");
    await once(child.stdout.destroy(), "close");
    child.stdin.write('{"n":2}\n');
    expect(await Promise.all([text(child.stderr), once(child, "exit")])).toEqual(["", [0, null]]);
  });
});
