/** A job that depends on a service, which is away when the job begins. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { runJob } from "fanfold";
import { expect, it } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";

/** More than four tries take that follow each other at once. */
const awayMs = 1_500;

it("a job outlasts a service that is away for a while, and does its other tasks meanwhile", async () => {
  const dir = tempFolder();
  writeFileSync(join(dir, "asks.txt"), "?price\n");
  writeFileSync(join(dir, "knows.txt"), "name\n");
  const askedMs: number[] = [];
  // The reset waits for the request: in Node 20, a process's first `fetch` may never end if it is reset before.
  const server = createServer(({ socket }, response) => {
    askedMs.push(performance.now());
    if (performance.now() - askedMs[0]! < awayMs) socket.resetAndDestroy();
    else response.end("12");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const run = await runJob(new URL("../harness/jobs/asks-service.ts", import.meta.url), {
    inputs: [join(dir, "*.txt")],
    params: { url },
    workers: 1,
  });
  try {
    const pairs: unknown[] = [];
    for await (const pair of run.output()) pairs.push(pair);
    expect(pairs).toHaveLength(2);
    expect(pairs).toEqual(
      expect.arrayContaining([
        ["?price", "12"],
        ["name", "known"],
      ]),
    );
    expect(askedMs.length).toBeGreaterThan(1);
    expect((await run.result()).stages[0]).toMatchObject({ done: 2, failed: askedMs.length - 1 });
  } finally {
    run.close();
    server.close();
  }
});
