/** The servers of `pnpm bench features`. */
import { join } from "node:path";
import { hasIcebergCatalog, IcebergCatalog } from "@fanfold/scripts/iceberg-catalog";
import { hasKafka, KafkaCluster } from "@fanfold/scripts/kafka-cluster";
import pg from "pg";

interface Server {
  /** Set if the server is not available: how to get it. */
  readonly remedy: string | undefined;
  /** Sets the variables that lead to the server. `sizes` are the numbers of rows that will be read. */
  start(stack: AsyncDisposableStack, dir: string, sizes: ReadonlySet<number>): Promise<void>;
}

/** By the group of features that needs it. */
export const servers: Readonly<Record<string, Server>> = {
  postgres: {
    remedy: process.env["DATABASE_URL"] ? undefined : "set DATABASE_URL",
    async start(stack) {
      const client = new pg.Client(process.env["DATABASE_URL"]);
      await client.connect();
      stack.defer(() => client.end());
      await client.query("CREATE SCHEMA IF NOT EXISTS fanfold_features");
      stack.defer(async () => void (await client.query("DROP SCHEMA fanfold_features CASCADE")));
    },
  },
  iceberg: {
    remedy: hasIcebergCatalog ? undefined : "run .ci/install, and source .ci/environment",
    async start(stack, dir) {
      const catalog = await IcebergCatalog.start({ dir: join(dir, "catalog") });
      stack.defer(() => catalog.stop());
      Object.assign(process.env, catalog.env);
      await catalog.createNamespace("fanfold_features");
    },
  },
  kafka: {
    remedy: hasKafka ? undefined : "run .ci/install --all, and source .ci/environment",
    async start(stack, _, sizes) {
      const cluster = await KafkaCluster.start();
      stack.defer(() => cluster.remove());
      process.env["KAFKA_BROKERS"] = cluster.brokers("PLAINTEXT");
      for (const count of sizes) {
        const topic = `orders-${count}`;
        await cluster.clients.ask("create", { topic, partitions: 4, replicas: 1 });
        await cluster.clients.ask("generate", { topic, count, producer: { "linger.ms": 20 } });
      }
    },
  },
};
