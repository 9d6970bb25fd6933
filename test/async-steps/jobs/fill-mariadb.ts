/** Inserts each of 500 numbers four times. */
import { from, range } from "fanfold";
import { createConnection } from "mysql2/promise";

let batches = 0;

export default (params: Readonly<Record<string, string>>): unknown =>
  from(range(2000))
    .map((n) => n % 500)
    .writeBatches(
      "save",
      async (batch, { resource: db, idempotencyKey }) => {
        await db.query("INSERT INTO numbers VALUES ?", [batch.map((n, place) => [n, idempotencyKey, place])]);
        // Hangs between a write and its record in the journal, until the test kills the worker.
        if (++batches === Number(process.env["HANG_AT"])) await new Promise(() => undefined);
      },
      {
        size: 50,
        concurrency: 1,
        open: () =>
          createConnection({
            host: "127.0.0.1",
            port: Number(params["port"]),
            user: "tester",
            database: "shop",
          }),
      },
    );
