/** Runs the loads of `pnpm bench age`, as the guide to Kafka does. A source with a counter stands in for the topic. */
import { defineSource, delta, from, jsonLines, newRows, saveAll } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { postgresSink } from "fanfold/postgres";
import type { Job } from "./aged-output.js";

const fields = { id: "int32", shop: "string", amount: "number" } as const;
const ordersOf = (run: number): { id: number; shop: string; amount: number }[] =>
  Array.from({ length: 10 }, (_, n) => ({ id: run * 10 + n, shop: `shop-${n % 3}`, amount: 10 * n }));

const topic = defineSource({
  name: "orders",
  position: ({ since }) => String(Number(since ?? 0) + 1),
  splits: ({ until }) => [{ run: Number(until) }],
  async *read({ run }) {
    yield* ordersOf(run);
  },
});

const writers = {
  delta: () => delta({ fields, compact: true }),
  iceberg: () => iceberg({ table: "shop.orders", fields }),
  // The retention is a few dozen runs, so that even the youngest table is past it.
  icebergWithUpkeep: () => iceberg({ table: "shop.orders", fields, compact: true, vacuum: "5s" }),
  files: () => jsonLines(),
  postgres: () =>
    postgresSink({ table: "fanfold_bench.orders", create: { id: "int", shop: "text", amount: "float8" } }),
};

async function run({ writer, out, type }: Job): Promise<void> {
  if (type === "scan") {
    const rows = await from(iceberg({ table: "shop.orders", fields })).toArray();
    if (rows.length === 0 || rows.length % 10 !== 0) throw new Error(`a scan has read ${rows.length} rows`);
    return;
  }
  const rows = type === "load" ? from(newRows(topic)) : from(ordersOf(0));
  const key = type === "keys" && { once: new Date().toISOString() };
  const orders = rows.write(writers[writer]() as ReturnType<typeof writers.files>);
  const result = await saveAll(out, { orders }, { mode: "append", name: "orders", ...key });
  if (result.rows !== 10) throw new Error(`a run has written ${result.rows} rows instead of 10`);
}

process.on("message", async ({ job, variables }: { job: Job; variables: object }) => {
  Object.assign(process.env, variables);
  const before = process.cpuUsage();
  try {
    for (let left = job.runs; left > 0; left -= 1) await run(job);
    const { user, system } = process.cpuUsage(before);
    process.send!({ cpuMs: (user + system) / 1000 });
  } catch (error) {
    process.send!({ error: (error as Error).stack });
  }
});
