/** Messages of fastavro in a real broker, with their schemas in a real registry. */
// @module-tag breadth
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { fastavro, hasFastavro, recordSchema } from "../../packages/formats/test/fastavro.js";
import { freePort } from "../../scripts/free-ports.js";
import { KafkaCluster } from "../../scripts/kafka/kafka-cluster.js";
import { hasRegistry, SchemaRegistry } from "../../scripts/kafka/schema-registry.js";
import { notTested } from "../oracles.js";
import { canTestKafka, TopicLoad } from "./topic-load.js";

if (!hasRegistry) notTested("Avro in Kafka, which needs the registry of .ci/install --all");
let [cluster, registry] = [] as unknown as [KafkaCluster, SchemaRegistry];
const write = fastavro();
let subjects = 0;

function frame(id: number): number[] {
  return [0, ...Buffer.from(Int32Array.of(id).buffer).swap32()];
}

async function framed(schema: unknown, records: string): Promise<number[][]> {
  const id = await registry.register(`subject-${++subjects}`, schema);
  return (await write({ schema, records })).map((bytes) => [...frame(id), ...bytes]);
}

async function avroLoad(): Promise<TopicLoad> {
  const load = await new TopicLoad(cluster).create(2);
  load.env["SCHEMA_REGISTRY_URL"] = registry.url;
  return load.define('format: "avro", fields');
}

const send = (load: TopicLoad, values: readonly (string | number[])[]) =>
  load.send(values.map((value) => ({ partition: 1, value })));
const connect = (type: string, name: string): object => ({
  type,
  "connect.name": `io.debezium.time.${name}`,
});

function envelope(more: object): object {
  const row = recordSchema("Value", {
    id: "long",
    born: ["null", connect("int", "Date")],
    seen: connect("long", "MicroTimestamp"),
    paid: connect("string", "ZonedTimestamp"),
    ends: connect("long", "MicroTimestamp"),
    price: { type: "bytes", logicalType: "decimal", precision: 10, scale: 2 },
    rate: recordSchema("io.debezium.data.VariableScaleDecimal", { scale: "int", value: "bytes" }),
    ...more,
  });
  return recordSchema("shop.orders.Envelope", {
    before: ["null", row],
    after: ["null", "Value"],
    op: "string",
  });
}

describe.skipIf(!canTestKafka || !hasRegistry || !hasFastavro)(
  'kafka({ format: "avro" })',
  { timeout: 240_000 },
  () => {
    beforeAll(async () => {
      cluster = await KafkaCluster.start();
      registry = await SchemaRegistry.start();
    }, 240_000);
    afterAll(() => Promise.all([cluster?.remove(), registry?.stop()]));

    it("reads Debezium's envelopes, keys and tombstones across a new column", async () => {
      const load = await avroLoad();
      // `ends` is PostgreSQL's infinity, which does no harm in a field that is not declared.
      const row = `"id": 2**53 + 1, "born": -1, "seen": 1767225600123456, "paid": "2026-01-01T02:00:00.000001+02:00", "ends": 9223372036825200000, "price": Decimal("12.50"), "rate": {"scale": 3, "value": b"\\x85"}`;
      const values = [
        ...(await framed(envelope({}), `[{"op": "c", "after": {${row}}}]`)),
        ...(await framed(
          envelope({ note: ["null", "string"] }),
          `[{"op": "d", "before": {${row}, "note": "new"}}]`,
        )),
        null,
      ];
      const [key] = await framed(recordSchema("Key", { id: "long" }), '[{"id": 200}]');
      await load.send(values.map((value) => ({ partition: 0, key: key!, value })));
      const type = `optional(struct({ id: "bigint", born: "date?", seen: "timestamp", paid: "timestamp", price: decimal(10, 2), rate: "number", note: "string?" }))`;
      load.define(
        `format: "avro", as: "messages", fields: { op: "string", before: ${type}, after: ${type} }`,
        "{ rows: rows.map(({ key, value, offset }) => ({ key, offset, ...value })) }",
      );
      expect((await load.run()).warnings).toEqual([]);
      const read = {
        id: "9007199254740993",
        born: "1969-12-31T00:00:00.000Z",
        seen: "2026-01-01T00:00:00.123456Z",
        paid: "2026-01-01T00:00:00.000001Z",
        price: "12.50",
        rate: -0.123,
      };
      expect(load.rows()).toEqual([
        { key: '{"id":200}', offset: 0, op: "c", before: null, after: { ...read, note: null } },
        { key: '{"id":200}', offset: 1, op: "d", before: { ...read, note: "new" }, after: null },
        { key: '{"id":200}', offset: 2 },
      ]);
    });

    it("follows references, and reads all columns without fields", async () => {
      const load = await avroLoad();
      const city = { type: "enum", name: "geo.City", symbols: ["Ulm", "Rom"] };
      const address = recordSchema("geo.Address", { city: "geo.City" });
      const schema = recordSchema("Order", { id: "int", to: "geo.Address", via: "geo.City" });
      const to = (...names: string[]) => ({
        references: names.map((name) => ({ name, subject: name, version: 1 })),
      });
      await registry.register("geo.City", city);
      await registry.register("geo.Address", address, to("geo.City"));
      const id = await registry.register("order", schema, to("geo.City", "geo.Address"));
      const records = '[{"id": 1, "to": {"city": "Rom"}, "via": "Ulm"}]';
      const [bytes] = await write({ schema, references: [city, address], records });
      await send(load, [[...frame(id), ...bytes!]]);
      await load.define('format: "avro"').run();
      expect(load.rows()).toEqual([{ id: 1, to: { city: "Rom" }, via: "Ulm" }]);
    });

    it("stops at a misspelt optional field, but not at one that the messages merely lack", async () => {
      const load = await avroLoad();
      await send(
        load,
        await framed(recordSchema("A", { id: "int", amount: "int" }), '[{"id": 1, "amount": 2}]'),
      );
      await load
        .define('format: "avro", fields: { ...fields, amuont: "number?" }')
        .fails(/COLUMN_MISSING.*amuont|amuont.*COLUMN_MISSING/s);
      load.define('format: "avro", fields: { ...fields, amount: "number", note: "string?" }');
      expect((await load.run()).warnings).toEqual([]);
    });

    it("names a bad message and commits nothing, or skips it if asked", async () => {
      const load = await avroLoad();
      const [one, two] = await framed(
        recordSchema("A", { id: "int", text: "string" }),
        '[{"id": n, "text": "abc"} for n in [1, 2]]',
      );
      const other = await framed(recordSchema("B", { name: "string" }), '[{"name": "a"}]');
      const json = await registry.register(
        "json",
        { $schema: "http://json-schema.org/draft-07/schema#", type: "object", properties: {} },
        { schemaType: "JSON" },
      );
      await send(load, [
        one!,
        [...frame(9999), 2],
        one!.slice(0, -1),
        [...one!, 0],
        '{"id":3}',
        ...other,
        [...frame(json), 2],
        two!,
      ]);
      await load.fails(
        new RegExp(`RECORD_MALFORMED.*kafka:${load.topic}/1 offset 1: the registry at .* has no schema 9999`),
      );
      await load.run("--skip-bad-records", "10");
      expect(load.ids()).toEqual([1, 2]);
      expect(load.rows("_skipped").map(({ offset, message }) => [offset, message])).toEqual(
        [
          "has no schema 9999",
          "truncated",
          "1 bytes are left over",
          "may be JSON",
          'has no column "id"',
          "is JSON, not Avro",
        ].map((text, n) => [n + 1, expect.stringContaining(text)]),
      );
    });

    it("logs in, and never skips a message because of a registry that is down, refuses or is elsewhere", async () => {
      const load = await avroLoad();
      await send(load, await framed(recordSchema("A", { id: "int" }), '[{"id": 1}]'));
      const login = `Basic ${btoa("reader:a-password")}`;
      const gate = createServer(async ({ url, headers }, response) => {
        if (headers.authorization !== login) return void response.writeHead(401).end();
        const answer = await fetch(registry.url + url);
        response.writeHead(answer.status).end(await answer.text());
      });
      await once(gate.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void gate.close());
      const url = `http://127.0.0.1:${(gate.address() as AddressInfo).port}`;
      const right = {
        SCHEMA_REGISTRY_URL: url,
        SCHEMA_REGISTRY_USERNAME: "reader",
        SCHEMA_REGISTRY_PASSWORD: "a-password",
      };
      for (const [env, pattern] of [
        [
          { SCHEMA_REGISTRY_URL: `http://127.0.0.1:${await freePort()}` },
          /\/1 offset 0 needs the schema \d+.*ECONNREFUSED/,
        ],
        [
          { SCHEMA_REGISTRY_URL: `${url}/elsewhere` },
          /\/1 offset 0 needs.*status 404.*Check SCHEMA_REGISTRY_URL/,
        ],
        [
          { SCHEMA_REGISTRY_PASSWORD: "a-password-that-is-wrong" },
          /status 401.*Check SCHEMA_REGISTRY_USERNAME/,
        ],
        [{ SCHEMA_REGISTRY_URL: url.replace("//", "//reader:a-password@") }, /USAGE.*have no login/],
      ] as const) {
        Object.assign(load.env, right, env);
        await load.fails(pattern, "--skip-bad-records", "10");
      }
      Object.assign(load.env, right);
      await load.run();
      expect(load.ids()).toEqual([1]);
    });
  },
);
