/** Builds the records that many runs leave in PostgreSQL. Its requests are the round trips to the server. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import type { AgedOutput } from "./aged-output.js";

export async function agedPostgres(): Promise<AgedOutput> {
  const url = new URL(process.env["DATABASE_URL"]!);
  const [client, traffic] = [new pg.Client(url.href), { requests: 0, bytes: 0 }];
  await client.connect();
  // If the schema exists already, it is not the benchmark's to drop.
  await client.query("CREATE SCHEMA fanfold_bench");
  const [port, host] = [Number(url.port || 5432), url.hostname];
  const proxy = createServer({ noDelay: true }, (near) => {
    const far = connect({ port, host, noDelay: true });
    let speaker = far;
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      one.on("data", ({ length }: Buffer) => {
        traffic.requests += Number(one === near && speaker === far);
        traffic.bytes += length;
        speaker = one;
      });
      one.on("error", () => other.destroy()).pipe(other);
    }
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  url.host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const job = { writer: "postgres", out: mkdtempSync(join(tmpdir(), "fanfold-age-")), type: "load" } as const;
  return {
    job,
    variables: { DATABASE_URL: url.href },
    async build(age, run) {
      await run({ ...job, runs: 1 });
      await client.query(
        `INSERT INTO fanfold_bench.fanfold_jobs SELECT md5(n::text), output, state, now() - n * interval '1 second'
           FROM fanfold_bench.fanfold_jobs, generate_series(2, ${age}) n WHERE job LIKE 'j%';
         INSERT INTO fanfold_bench.orders SELECT orders.* FROM fanfold_bench.orders, generate_series(2, ${age});
         ANALYZE fanfold_bench.fanfold_jobs, fanfold_bench.orders`,
      );
    },
    async takeTraffic() {
      const taken = { ...traffic };
      Object.assign(traffic, { requests: 0, bytes: 0 });
      return taken;
    },
    async close() {
      proxy.close();
      await client.query("DROP SCHEMA IF EXISTS fanfold_bench CASCADE").finally(() => client.end());
      rmSync(job.out, { recursive: true, force: true });
    },
  };
}
