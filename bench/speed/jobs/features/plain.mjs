// The peers of the features without `sql`. Each prepares what is not timed, and returns the work.
import { appendFile } from "node:fs/promises";
import { orders, rates } from "./arrays.mjs";

const double = ({ id, cents }) => ({ id, v: 2 * cents });

function totals(rows, key, field) {
  const groups = new Map();
  for (const row of rows) {
    const group = groups.getOrInsertComputed(row[key], (value) => ({ [key]: value, n: 0, v: 0 }));
    group.n += 1;
    group.v += row[field];
  }
  return [...groups.values()];
}

function sums(numbers) {
  const all = new Map();
  for (const n of numbers) all.set(n % 100, (all.get(n % 100) ?? 0) + n);
  return [...all].map(([id, v]) => ({ id, v }));
}

function joinAsOf(left, right) {
  const byShop = Map.groupBy(
    right.toSorted((a, b) => a.second - b.second),
    (row) => row.shop,
  );
  return left.map((row) => {
    const own = byShop.get(row.shop) ?? [];
    let [low, high] = [0, own.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (own[middle].second <= row.second) low = middle + 1;
      else high = middle;
    }
    return { id: row.id, shop: row.shop, second: row.second, cents: row.cents, rate: own[low - 1]?.rate };
  });
}

const onArrays = (work) => (size) => {
  const given = [orders(size), rates(size)];
  return () => work(...given);
};

async function inBatches(rows, size, call) {
  const results = [];
  for (let start = 0; start < rows.length; start += size)
    results.push(await call(rows.slice(start, start + size)));
  return results.flat();
}

const withPostgres = (work) => async (size) => {
  const { default: pg } = await import("pg");
  return async () => {
    const client = new pg.Client(process.env.DATABASE_URL);
    await client.connect();
    return work(client, `fanfold_features.postgres_${size}`).finally(() => client.end());
  };
};

const types = {
  id: "int",
  shop: "text",
  kind: "text",
  customer: "int",
  cents: "int",
  items: "int",
  price: "float8",
  rebate: "int",
  sold: "timestamptz",
  note: "text",
};
const names = Object.keys(types);

/** The peer gets its rows for free, whereas Fanfold's time includes reading them from Parquet. */
const inserted = (conflict) => async (size) => {
  const rows = await (await import("fanfold")).from("sales").toArray();
  const arrays = names.map((name, n) => `$${n + 1}::${types[name]}[]`);
  const statement = `INSERT INTO fanfold_features.result SELECT * FROM unnest(${arrays}) ${conflict}`;
  return withPostgres(async (client) => {
    await client.query("BEGIN; SET TIME ZONE 'UTC'");
    await inBatches(rows, 5000, (batch) =>
      client.query(
        statement,
        names.map((name) => batch.map((row) => row[name])),
      ),
    );
    await client.query("COMMIT");
  })(size);
};

export const peers = {
  "step-joinAsOf-arrays": onArrays(joinAsOf),
  "step-mapAsync": onArrays(async (rows) => {
    const [results, call] = [[], async (row) => double(row)];
    for (const row of rows) results.push(await call(row));
    return results;
  }),
  "step-mapBatches": onArrays((rows) => inBatches(rows, 100, async (batch) => batch.map(double))),
  "step-writeBatches": onArrays(async (rows) => {
    await inBatches(rows, 500, (batch) =>
      appendFile("batches/0.jsonl", batch.map((row) => `${JSON.stringify(row)}\n`).join("")),
    );
  }),
  "read-range": (size) => () => sums(Array(size).keys()),
  "read-values": (size) => () => sums(Array.from({ length: size }, (_, n) => n)),
  "read-postgres": withPostgres(async (client, table) =>
    totals((await client.query(`SELECT kind, cents FROM ${table}`)).rows, "kind", "cents"),
  ),
  "read-postgres-filter": withPostgres(
    async (client, table) => (await client.query(`SELECT id, note FROM ${table} WHERE id < 10`)).rows,
  ),
  "write-postgres": inserted(""),
  "write-postgres-upsert": inserted(
    `ON CONFLICT (id) DO UPDATE SET ${names.slice(1).map((name) => `${name} = excluded.${name}`)}`,
  ),
  "read-kafka": async (size) => {
    const { Consumer } = await import("@platformatic/kafka");
    return async () => {
      const consumer = new Consumer({
        clientId: "plain",
        groupId: `plain${process.pid}`,
        bootstrapBrokers: [process.env.KAFKA_BROKERS],
      });
      const messages = await consumer.consume({
        topics: [`orders-${size}`],
        mode: "earliest",
        autocommit: false,
        maxBytes: 2 ** 21,
      });
      const rows = [];
      for await (const { value } of messages) if (rows.push(JSON.parse(value.toString())) === size) break;
      return totals(rows, "status", "items");
    };
  },
};
