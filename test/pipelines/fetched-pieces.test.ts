/** The pieces of a split partition fetch only their own blocks from other machines, and have the rows of plain code. */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyPipeline, from, submitJob } from "fanfold";
import { expect, it, vi } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import { startCoordinator, startWorker, tempFolder, token } from "../harness/fanfold-process.js";

const noise = (n: number): string =>
  createHash("shake256", { outputLength: 2_250 }).update(String(n)).digest("base64");
/** Nine in ten have one status. */
const tickets = Array.from({ length: 10_000 }, (_, id) => ({
  id,
  status: id % 10 === 0 ? `${id % 20 ? "open" : "closed"} ${id % 300}` : "done",
  note: noise(id),
}));
const owners = [...new Set(tickets.map(({ status }) => status))].map((status, owner) => ({ status, owner }));

/** Runs a job on two workers that share no disk, and returns how often they sent the bytes of its shuffles. */
async function run(outputs: string): Promise<{ out: string; fetched: number; pieces: readonly number[] }> {
  const dir = tempFolder();
  const at = (name: string): string => join(dir, name);
  for (const [name, rows] of Object.entries({ tickets, owners }))
    writeFileSync(at(`${name}.jsonl`), rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  writeFileSync(
    at("job.mjs"),
    `import { from } from "fanfold";
    const [tickets, owners] = ["tickets", "owners"].map((name) => from(${JSON.stringify(dir)} + "/" + name + ".jsonl"));
    export default ${outputs};`,
  );
  const { url } = await startCoordinator(at("coordinator"));
  const ports = await freePorts(2);
  await Promise.all(
    ports.map((port, n) =>
      startWorker(`w${n}`, url, at(`w${n}`), [
        "--slots=1",
        "--network-shuffle",
        `--listen=127.0.0.1:${port}`,
      ]),
    ),
  );
  const options = { coordinators: [url], token, out: at("out"), reducers: 64, backups: false };
  const { stages } = await (await submitJob<AnyPipeline>(at("job.mjs"), options)).result();
  let served = 0;
  for (const port of ports) {
    const headers = { authorization: `Bearer ${token}` };
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`, { headers })).text();
    served += Number(/^fanfold_worker_shuffle_served_bytes_total\S* (\S+)/m.exec(metrics)![1]);
  }
  const shuffled = stages.reduce((sum, { kind, bytesOut }) => sum + (kind === "map" ? bytesOut : 0), 0);
  return { out: at("out"), fetched: served / shuffled, pieces: stages.flatMap(({ pieces = [] }) => pieces) };
}

it("a sort with one frequent key fetches its rows about once", async () => {
  const { out, fetched, pieces } = await run(`tickets.orderBy("status")`);
  expect(Math.max(...pieces)).toBeGreaterThan(5);
  expect(fetched).toBeGreaterThan(0.9);
  expect(fetched).toBeLessThan(1.25);
  const sorted = tickets.toSorted((a, b) => Number(a.status > b.status) - Number(a.status < b.status));
  expect(await from(`${out}/result`).toArray()).toEqual(sorted);
});

it("so does a join, also if a side is not the first shuffle of its segments", {
  tags: "breadth",
}, async () => {
  vi.stubEnv("FANFOLD_OFF", "broadcast-join");
  const { out, fetched, pieces } = await run(`{
    first: owners.select("owner").distinct(),
    joined: tickets.joinOn(owners, "status"),
  }`);
  expect(Math.max(...pieces)).toBeGreaterThan(5);
  expect(fetched).toBeLessThan(1.25);
  const joined = (await from(`${out}/joined`).toArray()) as { id: number }[];
  const ownerOf = new Map(owners.map(({ status, owner }) => [status, owner]));
  expect(joined.sort((a, b) => a.id - b.id)).toEqual(
    tickets.map((ticket) => ({ ...ticket, owner: ownerOf.get(ticket.status) })),
  );
});
