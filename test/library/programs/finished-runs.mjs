/** Runs each kind of run to each kind of end, and prints those whose input or timers remain. It needs `--expose-gc`. */
import { createHook } from "node:async_hooks";
import { once } from "node:events";
import { Agent, createServer, get } from "node:http";
import { Readable, Writable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { count, csv, delta, from, jsonLines, rowNumber, saveAll } from "fanfold";
import { postgresSink } from "fanfold/postgres";

const server = createServer({ keepAliveTimeout: 0 }, (_request, response) => response.end("id\n1\n")).listen(
  0,
  "127.0.0.1",
);
await once(server, "listening");
const url = `http://127.0.0.1:${server.address().port}/ids.csv`;
/** Its connection stays open in a pool after the run. */
const pooledCall = () =>
  new Promise((resolve) =>
    get(url, { agent: new Agent({ keepAlive: true }) }, (answer) => answer.resume().on("end", resolve)),
  );

const timers = new Map();
createHook({
  init(id, type) {
    const stack = type === "Timeout" ? new Error().stack : "";
    if (stack !== "" && !/node:(_http|internal\/http)/.test(stack)) timers.set(id, stack);
  },
  destroy: (id) => timers.delete(id),
}).enable();

const cached = { cache: { version: "1" }, timeout: "1h" };
const table = (name, more) =>
  postgresSink({ table: name, create: { id: "int PRIMARY KEY" }, upsert: "id", ...more });
const kinds = {
  toArray: (rows, options) => rows.toArray(options),
  async iterate(rows, options) {
    for await (const _ of rows.iterate(options));
  },
  async break(rows, options) {
    for await (const _ of rows.orderBy("id").iterate(options)) break;
  },
  shuffles: (rows, options) =>
    rows
      .joinOn(rows.groupBy("id", { n: count() }).broadcast(), "id")
      .window({ order: "id" }, { place: rowNumber() })
      .toArray(options),
  url: (rows, options) => from(url).joinOn(rows, "id").toArray(options),
  jsonl: (rows, options, name) => rows.save(`${name}.jsonl`, { ...options, skipBadFiles: 1 }),
  parquet: (rows, options, name) => rows.save(`${name}.parquet`, options),
  append: (rows, options, name) => rows.save(name, jsonLines(), { ...options, mode: "append" }),
  delta: (rows, options, name) => rows.save(name, delta({ fields: { id: "int32" }, upsert: "id" }), options),
  saveAll: (rows, options, name) => saveAll(name, { a: rows, b: rows.limit(1) }, options),
  stream: (rows, options) =>
    rows.save(new Writable({ write: (_chunk, _encoding, done) => done() }), csv(), options),
  writeBatches: (rows, options) => rows.writeBatches("send", pooledCall, { size: 50 }).run(options),
  mapAsync: (rows, options, cacheDir) =>
    rows.mapAsync("ask", async (row) => row, cached).toArray({ ...options, cacheDir }),
  pipelined: (rows, options, cacheDir) =>
    rows
      .pipelined()
      .mapAsync("ask", async (row) => row, cached)
      .toArray({ ...options, cacheDir }),
  ...(process.env.DATABASE_URL && {
    postgres: (rows, options, name) => rows.save(table(name), options),
    batches: (rows, options, name) => rows.pipelined().save(table(name, { commitEvery: 5 }), options),
  }),
};

async function runOnce(run, end, source, name) {
  const [input, stop] = [Array.from({ length: 30 }, (_, id) => ({ id })), new AbortController()];
  const rows = from(source(input)).filter((row) => {
    if (row === input[20] && end === "fails") throw new Error("fails");
    if (row === input[20] && end === "aborts") stop.abort(new Error("aborts"));
    return true;
  });
  const outcome = await run(rows, { signal: stop.signal }, name).then(() => "ends", String);
  if (!outcome.includes(end)) console.log(`${name}: ${outcome}`);
  return input.map((row) => new WeakRef(row));
}

let runs = 0;
for (const [kind, run] of Object.entries(kinds))
  for (const end of ["ends", "fails", "aborts"])
    for (const source of [(rows) => rows, Readable.from]) {
      const name = `${kind.toLowerCase()}_${end}_${runs++}`;
      const references = await runOnce(run, end, source, name);
      const isHeld = () => references.some((each) => each.deref() !== undefined);
      for (let turn = 0; turn < 5 && (isHeld() || timers.size > 0); turn++) {
        await setImmediate();
        gc();
      }
      if (isHeld()) console.log(`${name} holds its input`);
      for (const stack of timers.values()) console.log(`${name} has left a timer: ${stack}`);
      timers.clear();
    }
console.log(`${runs} runs`);
process.exit();
