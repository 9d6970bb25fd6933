/** Brokers as hosted services run them: with OAuth, with a quota, or without the latest versions of requests. */
// @module-tag breadth
import { once } from "node:events";
import { createServer as httpServer } from "node:http";
import { createRequire } from "node:module";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { KafkaCluster, kafkaFolder } from "../../scripts/kafka/kafka-cluster.js";
import { canTestKafka, TopicLoad } from "./topic-load.js";

let cluster: KafkaCluster;

async function addressOf(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The test brokers take tokens without a signature. */
function token(lifeSeconds: number): string {
  const now = Math.floor(Date.now() / 1000);
  const parts = [{ alg: "none" }, { sub: "tester", iat: now - 600, exp: now + lifeSeconds }];
  return `${parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".")}.`;
}

describe.skipIf(!canTestKafka)("kafka()", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    cluster = await KafkaCluster.start();
  }, 180_000);
  afterAll(() => cluster?.remove());

  it("logs in with a token that is given or issued, and says which side refuses", async () => {
    const load = await new TopicLoad(cluster).create();
    const issuer = httpServer(async (request, response) => {
      const isKnown =
        request.headers.authorization === `Basic ${btoa("loader:a-password")}` &&
        (await text(request)) === "grant_type=client_credentials&scope=kafka";
      response
        .writeHead(isKnown ? 200 : 401)
        .end(JSON.stringify(isKnown ? { access_token: token(600) } : { error: "invalid_client" }));
    });
    await load.arrive(2);
    Object.assign(load.env, {
      KAFKA_BROKERS: cluster.brokers("SASL_SSL"),
      KAFKA_TLS_CA: join(cluster.dir, "cert.pem"),
      KAFKA_OAUTH_TOKEN: token(-300),
    });
    await load.fails(/has refused the token.*trust the token's issuer/s);
    load.env["KAFKA_OAUTH_TOKEN"] = token(600);
    await load.run();
    await load.arrive(1);
    Object.assign(load.env, {
      KAFKA_OAUTH_TOKEN: "",
      KAFKA_OAUTH_URL: `http://${await addressOf(issuer)}/token`,
      KAFKA_OAUTH_SCOPE: "kafka",
      KAFKA_OAUTH_EXTENSIONS: "logicalCluster=a, identityPoolId=b",
      KAFKA_USERNAME: "loader",
      KAFKA_PASSWORD: "a-password-that-is-wrong",
    });
    await load.fails(/has no token for its login.*status 401 \(invalid_client\)/s);
    load.env["KAFKA_PASSWORD"] = "a-password";
    await load.run();
    expect(load.ids()).toEqual([1, 2, 3]);
  });

  it("names the versions of requests that a broker lacks", async () => {
    // An answer to ApiVersions, version 1: Fetch 0 to 6, ListOffsets 0 to 5, and Metadata 0 to 5.
    const body = Buffer.from(Int16Array.of(0, 0, 3, 1, 0, 6, 2, 0, 5, 3, 0, 5, 0, 0).buffer).swap16();
    const size = Buffer.from([0, 0, 0, body.length + 4]);
    const broker = createServer((socket) =>
      socket
        .on("error", () => undefined)
        .on("data", (request: Buffer) => socket.write(Buffer.concat([size, request.subarray(8, 12), body]))),
    );
    const load = new TopicLoad(cluster);
    load.env["KAFKA_BROKERS"] = await addressOf(broker);
    await load.fails(
      /INPUT_UNSUPPORTED.*Fetch 11 \(its latest is 6\), Metadata 8 \(its latest is 5\)\..*Event Hubs/s,
    );
  });

  it("waits as long as a quota demands, without a failed attempt", async () => {
    const load = await new TopicLoad(cluster).create();
    // This one batch is 40 seconds' worth, so the broker holds it back for longer than a request or a new leader may take.
    await load.arrive(1, { padding: "x".repeat(400_000) });
    const { Admin } = createRequire(join(kafkaFolder, "job.js"))("@platformatic/kafka");
    const admin = new Admin({ clientId: "test", bootstrapBrokers: [cluster.brokers("PLAINTEXT")] });
    onTestFinished(() => admin.close());
    const setQuota = (value: number) => {
      const entities = [{ entityType: "client-id", entityName: "fanfold" }];
      return admin.alterClientQuotas({
        entries: [{ entities, ops: [{ key: "consumer_byte_rate", value, remove: false }] }],
      });
    };
    await setQuota(10_000);
    const startMs = performance.now();
    const run = load.run();
    // A batch that exceeds the quota's whole window is never sent, so the quota must be raised.
    const raising = setTimeout(() => void setQuota(1e9), 25_000);
    onTestFinished(() => clearTimeout(raising));
    expect((await run).stderr).not.toMatch(/attempt failed/);
    expect(performance.now() - startMs).toBeGreaterThan(25_000);
    expect(load.ids()).toEqual([1]);
  });
});
