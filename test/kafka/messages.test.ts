/** Which messages of a topic a load gets. The Java clients write them, and say which are committed. */
// @module-tag breadth
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ReadMessage } from "../../scripts/kafka/java-clients.js";
import { KafkaCluster, kafkaFolder } from "../../scripts/kafka/kafka-cluster.js";
import { rowsOf, started } from "../loading/lake.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { canTestKafka, runArguments, sorted, TopicLoad } from "./topic-load.js";

let cluster: KafkaCluster;
const topic = (partitions?: number, config?: object) => new TopicLoad(cluster).create(partitions, config);
const patient = { timeout: 60_000, interval: 200 };
const compacted = {
  "cleanup.policy": "compact",
  "segment.ms": 50,
  "min.cleanable.dirty.ratio": 0,
  "delete.retention.ms": 0,
};

/** Closes the topic's segment with further messages, until at most this many others are left. */
async function compact(load: TopicLoad, left: number): Promise<void> {
  const others = async () => {
    await load.send([{ key: "filler", value: '{"id":0}' }]);
    return (await load.ask<ReadMessage[]>("read")).filter(({ key }) => key !== "filler").length;
  };
  await expect.poll(others, patient).toBe(left);
}

describe.skipIf(!canTestKafka)("kafka()", { timeout: 240_000 }, () => {
  beforeAll(async () => {
    cluster = await KafkaCluster.start();
  }, 180_000);
  afterAll(() => cluster?.remove());

  it.each(seeds({ sample: 1, full: 4 }))(
    "never delivers an aborted message, across fetches, splits and bounded runs, with seed %i",
    async (seed) => {
      const [load, draws] = [await topic(2), new Draws(seed)];
      const codecs = ["none", "gzip", "snappy", "lz4", "zstd"];
      const producers = codecs.map((codec) => ({
        "transactional.id": `${seed}-${codec}`,
        "compression.type": codec,
      }));
      const open = new Set<object>();
      const end = (producer: object) => load.ask(draws.below(2) === 0 ? "abort" : "commit", { producer });
      let sent = 0;
      for (let step = 0; step < 150; step += 1) {
        const producer = producers[draws.below(6)];
        // Some transactions are larger than a fetch.
        const isLarge = draws.below(12) === 0;
        const padding = isLarge ? randomBytes(45_000).toString("base64") : "";
        sent += (await load.arrive(isLarge ? 90 : 1 + draws.below(40), { padding }, producer)).length;
        if (producer !== undefined) open.add(producer);
        if (draws.below(3) === 0 && open.delete(producer!)) await end(producer!);
      }
      for (const producer of open) await end(producer);
      const committed = await load.committed();
      expect(committed.length).toBeLessThan(sent * 0.9);
      load.define(`fields, splits: ${2 + draws.below(9)}, maxMessages: ${Math.ceil(sent / 3)}`);
      let runs = 1;
      while ((await load.run()).newRows.waiting > 0) runs += 1;
      expect(runs).toBe(4);
      expect(load.ids()).toEqual(committed);
    },
  );

  it("ends a run before an open transaction, and counts what waits behind it", async () => {
    const [load, producer] = [await topic(), { "transactional.id": "open" }];
    const first = await load.arrive(3);
    await load.arrive(2, {}, producer);
    await load.arrive(4);
    expect((await load.run()).newRows).toEqual({ found: 9, waiting: 6 });
    expect(
      (await started(load.dir, ["run", ...runArguments.slice(0, -1)], {}, load.env).finished).stderr,
    ).toMatch(/has no new rows to load\nbehind: 6 rows/);
    expect(load.ids()).toEqual(first);
    await load.ask("commit", { producer });
    expect((await load.run()).newRows).toEqual({ found: 7, waiting: 0 });
    expect(load.ids()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect((await load.run()).newRows).toEqual({ found: 0, waiting: 0 });
  });

  it("reads a compacted topic whose gaps cover whole splits and their edges", async () => {
    const [load, producer] = [await topic(1, compacted), { "transactional.id": "gaps" }];
    for (let round = 0; round < 6; round += 1) {
      await load.arrive(200, { key: "again" }, producer);
      await load.arrive(1, {}, producer);
      await load.ask(round % 3 === 1 ? "abort" : "commit", { producer });
    }
    await compact(load, 5);
    await load.define("fields, splits: 23").run();
    expect(load.ids().filter(Boolean)).toEqual((await load.committed()).filter(Boolean));
  });

  it("gives no row twice if compaction changes a split between two attempts", async () => {
    const load = await topic(1, compacted);
    const old = await load.arrive(50);
    const [failed, go] = ["failed", "go"].map((name) => JSON.stringify(join(load.dir, name)));
    load.define(
      "fields, splits: 2",
      `{ rows: rows.map((row) => {
        const fs = process.getBuiltinModule("node:fs");
        if (row.id !== 10 || fs.existsSync(${failed})) return row;
        fs.writeFileSync(${failed}, "");
        while (!fs.existsSync(${go})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
        process.exit(1);
      }).groupBy("id", { n: count() }) }`,
    );
    const running = load.start();
    await expect.poll(() => existsSync(JSON.parse(failed!)), patient).toBe(true);
    await load.send(old.slice(0, 5).map((id) => ({ key: `k${id}`, value: `{"id":${id + 100}}` })));
    await compact(load, 50);
    writeFileSync(JSON.parse(go!), "");
    await running.finished;
    await load.run();
    expect(load.ids().filter(Boolean)).toEqual([...old.slice(5), 101, 102, 103, 104, 105]);
    expect(load.rows().filter(({ id, n }) => id > 0 && n !== 1)).toEqual([]);
  });

  it("fails if retention has passed its offset, and goes on with skipLost", async () => {
    const load = await topic(2);
    const first = await load.arrive(5, { partition: 1 });
    await load.run();
    // The deletion of messages that are loaded is no loss.
    await load.ask("trim", { partition: 1, before: 5 });
    const second = await load.arrive(2, { partition: 1 });
    expect((await load.run()).warnings).toEqual([]);
    const third = await load.arrive(6, { partition: 1 });
    await load.ask("trim", { partition: 1, before: 11 });
    await load.fails(/INPUT_CHANGED.*offsets 7 to 10 of partition 1\. .*skipLost: true/s);
    expect((await load.define("fields, skipLost: true").run()).warnings.join()).toMatch(/offsets 7 to 10/);
    expect((await load.define().run()).warnings).toEqual([]);
    expect(load.ids()).toEqual([...first, ...second, ...third.slice(4)]);
  });

  it("fails if a tombstone may have expired, and is repaired by a sync", async () => {
    const load = await topic(1, compacted);
    const table = (rows: string, merge: string) =>
      `{ rows: ${rows}.map(({ key, value, offset }) => ({ key, offset, isGone: value === undefined }))${merge} }`;
    const columns = 'fields: { key: "string", offset: "number" }';
    const loading = table(
      "rows",
      `.write(delta({ ${columns}, upsert: "key", newer: "offset", deleteIf: "isGone" }))`,
    );
    const keys = () => rowsOf(join(load.dir, "lake/rows"), "SELECT key FROM t WHERE key <> 'filler'");
    await load.arrive(3);
    await load.define('fields, as: "messages"', loading).run();
    await load.send([{ key: "k2", value: null }]);
    await compact(load, 2);
    await load.fails(/INPUT_CHANGED.*tombstones may be gone.*skipLost.*sync/s);
    const { warnings } = await load.define('fields, as: "messages", skipLost: true', loading).run();
    expect([warnings.join(), await keys()]).toEqual([
      expect.stringContaining("tombstones"),
      ["k1", "k2", "k3"],
    ]);
    const newest = '.distinctOn("key", { order: "-offset" }).filter((row) => !row.isGone).drop("isGone")';
    await load
      .define(
        'fields, as: "messages"',
        table("from(source)", `${newest}.write(delta({ ${columns}, sync: "key" }))`),
      )
      .run();
    await load.arrive(1);
    await load.define('fields, as: "messages"', loading).run();
    expect(await keys()).toEqual(["k1", "k3", "k4"]);
  });

  it("commits the time of an idle load of a compacted topic, without rows", async () => {
    const load = await topic(1, compacted);
    await load.arrive(2);
    await load.define('fields, as: "messages"', "{ rows: rows.map(({ value }) => value) }").run();
    const lists = () => readdirSync(join(load.dir, "lake/_loads"));
    const before = lists();
    expect(await load.run()).toMatchObject({ newRows: { found: 0 }, warnings: [] });
    expect(lists()).not.toEqual(before);
    expect(load.ids()).toEqual([1, 2]);
  });

  it("follows a compacted topic whose tombstones last longer than its pause", async () => {
    const load = await topic(1, { ...compacted, "delete.retention.ms": 3_600_000 });
    await load.arrive(1);
    await load.define('fields, as: "messages"', "{ rows: rows.map(({ value }) => value) }").run();
    await load.arrive(5, { key: "again" });
    await compact(load, 2);
    expect((await load.run()).warnings).toEqual([]);
    expect(load.ids().filter(Boolean)).toEqual([1, 6]);
  });

  it("begins a new load at the oldest message that is left", async () => {
    const load = await topic();
    await load.arrive(5);
    await load.ask("trim", { partition: 0, before: 3 });
    expect((await load.run()).warnings).toEqual([]);
    expect(load.ids()).toEqual([4, 5]);
  });

  it("notices a topic that was made anew, although it has more messages than before", async () => {
    const load = await topic();
    await load.arrive(2);
    await load.run();
    await load.ask("delete");
    await (await load.create()).arrive(3);
    await load.fails(/INPUT_CHANGED.*deleted and made anew.*skipLost/s);
    await load.define("fields, skipLost: true").run();
    await load.arrive(1);
    await load.define().run();
    expect(load.ids()).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it("begins at a time, and then takes all messages, also of a new partition and for a new output", async () => {
    const load = await topic(2);
    const nowMs = Date.now();
    await load.arrive(3, { partition: 0, timeMs: nowMs - 2_000 });
    await load.arrive(2, { partition: 1, timeMs: nowMs - 2_000 });
    const ids = await load.arrive(2, { partition: 0, timeMs: nowMs });
    const options = `fields, startAt: new Date(${nowMs})`;
    expect((await load.define(options).run()).newRows).toEqual({ found: 2, waiting: 0 });
    await load.ask("grow", { partitions: 3 });
    for (const partition of [1, 2]) ids.push(...(await load.arrive(2, { partition, timeMs: nowMs - 5_000 })));
    await load.run();
    expect(load.ids()).toEqual(ids);
    rmSync(join(load.dir, "lake"), { recursive: true });
    await load.define(options, "{ rows: rows.write(delta({ fields })) }").run();
    const both = await load
      .define("fields", "{ rows: rows.write(delta({ fields })), late: rows.write(delta({ fields })) }")
      .run();
    const [early, late] = await Promise.all(
      ["rows", "late"].map((name) => rowsOf(join(load.dir, "lake", name), "SELECT id FROM t")),
    );
    expect([both.stderr, sorted(late!)]).toEqual([expect.stringContaining("lacks rows"), sorted(early!)]);
    expect(late).toHaveLength(2);
  });

  it("gives the parts of each message, with tombstones, and both kinds of time", async () => {
    const load = await topic(2);
    const timeMs = Date.now();
    await load.send(
      [
        {
          partition: 1,
          key: "é",
          value: '{\n "id": 1, "n": 9007199254740993\r\n}',
          timeMs,
          headers: [
            ["a", "x"],
            ["a", [255]],
            ["b", null],
          ],
        },
        { partition: 1, key: "é", value: null, timeMs: 86_400_000 },
        { partition: 1, value: '\uFEFF{"id": 2}', timeMs },
      ],
      { "compression.type": "snappy", "linger.ms": 1_000 },
    );
    const shown =
      "{ rows: rows.map((m) => ({ ...m, time: +m.time, headers: m.headers.map((h) => [h.name, h.value && [...h.value]]) })) }";
    await load.define('fields: { id: "int32", n: "bigint?" }, as: "messages"', shown).run();
    expect(load.rows()).toEqual([
      {
        key: "é",
        value: { id: 1, n: "9007199254740993" },
        headers: [
          ["a", [120]],
          ["a", [255]],
          ["b", null],
        ],
        time: timeMs,
        partition: 1,
        offset: 0,
      },
      { key: "é", value: null, headers: [], time: 86_400_000, partition: 1, offset: 1 },
      { key: null, value: { id: 2, n: null }, headers: [], time: timeMs, partition: 1, offset: 2 },
    ]);
    rmSync(join(load.dir, "lake"), { recursive: true });
    expect((await load.define().run()).warnings.join()).toMatch(/has tombstones.*as: "messages"/);
    expect(load.ids()).toEqual([1, 2]);

    const stamped = await topic(1, { "message.timestamp.type": "LogAppendTime" });
    await stamped.arrive(2, { timeMs: 5 });
    await stamped.define('as: "messages"', shown).run();
    const read = await stamped.ask<ReadMessage[]>("read");
    expect(stamped.rows().map(({ time }) => time)).toEqual(read.map((each) => each.timeMs));
  });

  it("names a malformed message, skips it on request, and gives its bytes", async () => {
    const load = await topic(2);
    const values = [
      '{"id":1}',
      '{"id":',
      [0, 0, 0, 0, 7, 2],
      '{"id":"2"}',
      '{"id":3}{"id":4}',
      "",
      [34, 255, 34],
      '{"id":5}',
    ];
    await load.send(values.map((value) => ({ partition: 1, value })));
    await load.fails(new RegExp(`RECORD_MALFORMED.*kafka:${load.topic}/1 offset 1: it is not a JSON value`));
    expect(await load.run("--skip-bad-records", "10")).toMatchObject({ skippedRecords: 6 });
    expect(load.ids()).toEqual([1, 5]);
    const skipped = load.rows("_skipped");
    expect(skipped.map(({ path, offset }) => [path, offset])).toEqual(
      [1, 2, 3, 4, 5, 6].map((n) => [`kafka:${load.topic}/1`, n]),
    );
    expect(JSON.stringify(skipped[1])).toMatch(/schema registry \(schema 7\)/);

    rmSync(join(load.dir, "lake"), { recursive: true });
    await load.define('as: "bytes"', "{ rows: rows.map(({ value }) => [...value]) }").run();
    expect(load.rows()).toEqual(values.map((value) => [...Buffer.from(value as string)]));
    rmSync(join(load.dir, "lake"), { recursive: true });
    load.define(
      'as: "bytes"',
      '{ rows: rows.map(({ offset }) => { if (offset === 3) throw new Error("no"); return offset; }) }',
    );
    await load.fails(/\/1 offset 3/);
  });

  it("names a message that is too large once it is decompressed, and skips it on request", async () => {
    const load = await topic();
    await load.arrive(1);
    const { Producer } = createRequire(join(kafkaFolder, "package.json"))("@platformatic/kafka");
    const producer = new Producer({ clientId: "test", bootstrapBrokers: [cluster.brokers("PLAINTEXT")] });
    await producer.send({
      compression: "zstd",
      messages: [{ topic: load.topic, value: Buffer.alloc(257 << 20, " ") }],
    });
    await producer.close();
    await load.arrive(1);
    await load.fails(new RegExp(`RECORD_TOO_LARGE.*kafka:${load.topic}/0 offset 1: .*skip bad records`));
    expect(await load.run("--skip-bad-records", "1")).toMatchObject({ skippedRecords: 1 });
    expect([load.ids(), load.rows("_skipped")]).toMatchObject([[1, 2], [{ offset: 1 }]]);
  });

  it("stops at a misspelled optional field, but not at one that the messages merely lack", async () => {
    const load = await topic();
    await load.arrive(2);
    await load.define('fields: { ID: "int32?" }').fails(/DOUBTFUL_RESULT.*no field "ID"/);
    expect((await load.define('fields: { id: "int32", note: "string?" }').run()).warnings).toEqual([]);
  });

  it("reads the whole topic each time without newRows()", async () => {
    const load = await topic(3);
    await load.arrive(30);
    load.define("fields", '{ rows: from(source).total("n", count()) }');
    await load.run();
    await load.run();
    expect(load.rows()).toEqual([30, 30]);
  });
});
