/** After each event of a random week, every row is in every output once, or the run has refused, changed nothing, and named a way on. */
import { afterAll, beforeAll, describe, it, onTestFinished, vi } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { askS3 } from "../../packages/stores/src/services/s3-requests.js";
import { keys, s3Problem, sharedS3 } from "../../packages/stores/test/s3-server.js";
import { KafkaCluster } from "../../scripts/kafka/kafka-cluster.js";
import { canTestPyiceberg } from "../iceberg/oracles.js";
import { testCatalog } from "../iceberg/test-catalog.js";
import { canTestKafka, TopicLoad } from "../kafka/topic-load.js";
import { hasPostgres, PostgresServer } from "../postgres/postgres-server.js";
import { seeds, sweep } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { breadthIf } from "../tags.js";
import { type Feed, Week } from "./week.js";
import { Outputs } from "./week-outputs.js";

const canTest = canTestPyiceberg() && hasPostgres && hasPython(["deltalake"], "an operator's week");
const places = s3Problem === undefined ? (["a disk", "S3"] as const) : (["a disk"] as const);

for (const place of places)
  describe.skipIf(!canTest)(
    `a week on ${place}`,
    { timeout: 3_600_000, ...breadthIf(place === "S3") },
    () => {
      const oracles = testCatalog(place);
      let server: PostgresServer;
      let s3: ConstructorParameters<typeof Outputs>[2];
      beforeAll(async () => {
        server = await PostgresServer.start({ fsync: "off" });
        vi.stubEnv("DATABASE_URL", server.url);
        if (place !== "S3") return;
        const env = {
          AWS_ENDPOINT_URL: (await sharedS3()).url,
          AWS_ACCESS_KEY_ID: keys.writer.accessKeyId,
          AWS_SECRET_ACCESS_KEY: keys.writer.secretAccessKey,
          AWS_REGION: "us-east-1",
          AWS_ALLOW_HTTP: "true",
        };
        s3 = { bucket: "weeks", env };
        await askS3(s3.bucket, { method: "PUT" });
      });
      afterAll(() => server?.remove());

      async function play(seed: number, feed: Feed): Promise<void> {
        const week = new Week(new Draws(seed), feed, new Outputs(oracles.pyiceberg, server, s3));
        await week.play(sweep({ sample: 0, full: 10 })).catch((cause: Error) => {
          throw new Error(`${cause.message}\n${week.story.join("\n")}`, { cause });
        });
      }

      for (const seed of seeds({ sample: 1, full: 3 })) {
        it(`of new files, seed ${seed}`, () => play(seed, "files"));
        it(`of days with keys, seed ${seed}`, { tags: "breadth" }, () => play(seed, "keys"));
        it.skipIf(!canTestKafka)(`of Kafka's messages, seed ${seed}`, { tags: "breadth" }, async () => {
          const cluster = await KafkaCluster.start();
          onTestFinished(() => cluster.remove());
          await play(seed, await new TopicLoad(cluster).create(2));
        });
      }
    },
  );
