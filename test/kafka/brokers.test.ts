/** Three brokers with TLS: logins, failures of brokers, and the errors of a wrong setup. */
// @module-tag breadth
import { once } from "node:events";
import { existsSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import { KafkaCluster, kafkaLogin } from "../../scripts/kafka/kafka-cluster.js";
import { canTestKafka, TopicLoad } from "./topic-load.js";

let cluster: KafkaCluster;
const pem = (name: string) => join(cluster.dir, `${name}.pem`);

async function secureLoad(): Promise<TopicLoad> {
  const load = await new TopicLoad(cluster).create(3, { "min.insync.replicas": 2 }, 3);
  Object.assign(load.env, kafkaLogin, {
    KAFKA_BROKERS: cluster.brokers("SASL_SSL"),
    KAFKA_TLS_CA: pem("cert"),
    KAFKA_SASL_MECHANISM: "SCRAM-SHA-512",
  });
  return load;
}

describe.skipIf(!canTestKafka)("kafka()", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    cluster = await KafkaCluster.start({ count: 3 });
  }, 300_000);
  afterAll(() => cluster?.remove());

  it("fails if a broker has lost loaded messages and used their offsets again, and reads those with skipLost", async () => {
    const load = await new TopicLoad(cluster).create();
    await load.arrive(2);
    const logOf = (id: number) => join(cluster.dir, `topics-${id}/${load.topic}-0/${"0".repeat(20)}.log`);
    const id = [0, 1, 2].find((each) => existsSync(logOf(each)))!;
    const restart = async (bytes: number) => {
      await cluster.kill(id);
      truncateSync(logOf(id), bytes);
      await cluster.startBroker(id);
    };
    await load.run();
    // A new epoch alone is no loss.
    const { size } = statSync(logOf(id));
    await restart(size);
    await load.arrive(3);
    expect((await load.run()).warnings).toEqual([]);
    await restart(size);
    await load.arrive(4);
    await load.fails(/INPUT_CHANGED.*up to offset 5, .*from offset 2 on.*skipLost/s);
    await load.define("fields, skipLost: true").run();
    await load.arrive(1);
    await load.define().run();
    expect(load.ids()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });

  it("logs in with SCRAM, PLAIN and a certificate, also under another prefix", async () => {
    const load = await secureLoad();
    const certificate = { EVENTS_TLS_CERT: pem("cert"), EVENTS_TLS_KEY: readFileSync(pem("key"), "utf8") };
    for (const [options, env] of [
      ["fields", {}],
      ["fields", { KAFKA_SASL_MECHANISM: "" }],
      [
        'fields, envPrefix: "EVENTS"',
        { EVENTS_BROKERS: cluster.brokers("SSL"), EVENTS_TLS_CA: pem("cert"), ...certificate },
      ],
    ] as const) {
      await load.arrive(10);
      Object.assign(load.env, env);
      expect((await load.define(options).run()).recordsIn).toBe(10);
    }
    expect(load.ids()).toEqual(await load.committed());
  });

  it.each([
    [
      { KAFKA_PASSWORD: "a-password-that-is-wrong" },
      /INPUT_UNREADABLE.*authentication failed.*Check KAFKA_USERNAME/s,
    ],
    [{ KAFKA_SASL_MECHANISM: "SCRAM-SHA-256" }, /Check KAFKA_USERNAME.*which is SCRAM-SHA-256/s],
    [{ KAFKA_USERNAME: "", KAFKA_PASSWORD: "" }, /needs a login in KAFKA_USERNAME/],
    [{ KAFKA_TLS_CA: "", KAFKA_TLS: "true" }, /self-signed certificate.*Check KAFKA_TLS_CA/s],
    [{ KAFKA_TLS_CA: "" }, /needs KAFKA_TLS=true/],
    [{ KAFKA_BROKERS: "" }, /USAGE.*KAFKA_BROKERS is not set/],
    [{ KAFKA_BROKERS: "tester:a-password@127.0.0.1:1" }, /must be host:port/],
  ])("fails at once with %j", async (env, pattern) => {
    const load = await secureLoad();
    await load.arrive(1);
    Object.assign(load.env, env);
    await load.fails(pattern);
    expect(existsSync(join(load.dir, "lake/_loads"))).toBe(false);
  });

  it("names an unknown topic, and does not create it", async () => {
    const load = new TopicLoad(cluster);
    await load.fails(new RegExp(`INPUT_NOT_FOUND.*has no topic ${load.topic}`));
    await expect(load.ask("leaders")).rejects.toThrow(/UnknownTopic/);
  });

  it("says how to install a client that is missing or too old", async () => {
    await new TopicLoad(cluster, null).fails(
      /JOB_LOAD_FAILED.*needs the package @platformatic\/kafka\. Run "npm install/,
    );
    await new TopicLoad(cluster, "old-client").fails(
      /needs @platformatic\/kafka 2\.15 or later, and this is 1\.35\.0/,
    );
  });

  it("passes over addresses that refuse or stay silent, and fails if all do", async () => {
    const [load, closed, silent] = [
      await new TopicLoad(cluster).create(),
      await freePort(),
      await freePort(),
    ];
    const server = createServer((socket) => socket.on("error", () => undefined)).listen(silent, "127.0.0.1");
    await once(server, "listening");
    try {
      await load.arrive(2);
      for (const [port, pattern] of [
        [closed, /ECONNREFUSED.*Check that the brokers run/],
        [silent, /timed out/],
      ] as const) {
        load.env["KAFKA_BROKERS"] = `127.0.0.1:${port}`;
        await load.fails(pattern);
      }
      load.env["KAFKA_BROKERS"] = `127.0.0.1:${closed},127.0.0.1:${silent},${cluster.brokers("PLAINTEXT")}`;
      await load.run();
      expect(load.ids()).toEqual([1, 2]);
    } finally {
      server.close();
    }
  });

  it.each(["frozen", "killed"])(
    "goes on from the same offset if the leader is %s in the middle of a split",
    async (fault) => {
      const load = await secureLoad();
      const [held, go] = [join(load.dir, "held"), join(load.dir, "go")];
      load.define(
        "fields, splits: 1",
        `{ rows: rows.map((row) => {
        const fs = process.getBuiltinModule("node:fs");
        if (row.id === 5) fs.appendFileSync(${JSON.stringify(held)}, "once");
        while (row.id === 5 && !fs.existsSync(${JSON.stringify(go)})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
        return row;
      }) }`,
      );
      // These take five fetches.
      const ids = await load.arrive(1_000, { partition: 0, padding: "x".repeat(10_000) });
      const [leader] = await load.ask<number[]>("leaders");
      const running = load.run();
      await expect.poll(() => existsSync(held), { timeout: 60_000 }).toBe(true);
      if (fault === "killed") await cluster.kill(leader!);
      else cluster.signal(leader!, "SIGSTOP");
      writeFileSync(go, "");
      await running;
      expect([load.ids(), readFileSync(held, "utf8")]).toEqual([ids, "once"]);
      if (fault === "frozen") return cluster.signal(leader!, "SIGCONT");
      ids.push(...(await load.arrive(30)));
      await load.run();
      expect(load.ids()).toEqual(ids);
    },
  );
});
