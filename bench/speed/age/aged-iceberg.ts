/**
 * Builds an old Iceberg table. Its catalog is a stand-in that keeps the snapshots as text, because a real
 * one would write all of them to a file at each commit.
 */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { SimulatedS3 } from "@fanfold/scripts/simulated-s3";
import { repositoryRoot } from "../contender.js";
import { type AgedOutput, jobIdOf, trafficOf } from "./aged-output.js";

const location = "s3://lake/orders";

/** The ids of snapshots do not fit a number, so they are texts here, and numbers in JSON. */
const parsed = (json: string): ReturnType<typeof JSON.parse> =>
  JSON.parse(json.replace(/(?<=snapshot-id":|snapshot-ids":\[[\d,]*)\d+/g, '"$&"'));
const jsonOf = (value: object): string => JSON.stringify(value).replace(/(snapshot-id":)"(\d+)"/g, "$1$2");

interface Snapshot {
  readonly "snapshot-id": string;
  readonly "sequence-number": number;
  readonly "timestamp-ms": number;
  readonly "manifest-list": string;
}

class OneTable {
  definition: { readonly schema: object } | undefined;
  current: Snapshot | undefined;
  readonly properties: Record<string, string> = {};
  readonly #uuid = randomUUID();
  /** The snapshots that were added together, and their log, by the id of the last. Each text begins with a comma. */
  readonly #added = new Map<string, Readonly<Record<"snapshots" | "log", Buffer>>>();

  add(snapshots: readonly Snapshot[]): void {
    const entries = snapshots.map((each) => ({
      "snapshot-id": each["snapshot-id"],
      "timestamp-ms": each["timestamp-ms"],
    }));
    const textOf = (all: readonly object[]): Buffer => Buffer.from(`,${all.map(jsonOf).join()}`);
    this.current = snapshots.at(-1);
    this.#added.set(this.current!["snapshot-id"], { snapshots: textOf(snapshots), log: textOf(entries) });
  }

  /** Like Apache Iceberg's own catalog, it answers a commit with all snapshots, and always sends their whole log. */
  answer(hasOnlyRefs: boolean): (Buffer | string)[] {
    const { current, properties } = this;
    const head = jsonOf({
      "format-version": 2,
      "table-uuid": this.#uuid,
      location,
      "last-sequence-number": current?.["sequence-number"] ?? 0,
      "last-updated-ms": 1,
      schemas: [this.definition!.schema],
      properties,
      refs: current && { main: { type: "branch", "snapshot-id": current["snapshot-id"] } },
    });
    const all = (part: "snapshots" | "log"): Buffer[] =>
      [...this.#added.values()].map((each, at) => each[part].subarray(at === 0 ? 1 : 0));
    const snapshots = hasOnlyRefs && current ? [jsonOf(current)] : all("snapshots");
    return [
      `{"metadata":${head.slice(0, -1)},"snapshots":[`,
      ...snapshots,
      '],"snapshot-log":[',
      ...all("log"),
      "]}}",
    ];
  }

  reply(url: string, body: string): (Buffer | string)[] | undefined {
    if (!url.includes("/tables")) return ["{}"];
    if (url.endsWith("/tables")) this.definition = parsed(body);
    else if (body !== "")
      for (const { snapshot, updates, "snapshot-ids": expired = [] } of parsed(body).updates) {
        if (snapshot) this.add([snapshot]);
        for (const id of expired) this.#added.delete(id);
        Object.assign(this.properties, updates);
      }
    return this.definition && this.answer(url.endsWith("snapshots=refs"));
  }
}

async function served(): Promise<Omit<AgedOutput, "job" | "build"> & { s3: SimulatedS3; table: OneTable }> {
  const [s3, table, traffic] = [await SimulatedS3.start(), new OneTable(), { requests: 0, bytes: 0 }];
  const catalog = createServer(async (request, response) => {
    const body = await text(request);
    const parts = table.reply(request.url!, body);
    const bytes = (parts ?? []).reduce((sum, { length }) => sum + length, 0);
    traffic.requests += 1;
    traffic.bytes += body.length + bytes;
    response.writeHead(parts ? 200 : 404, { "content-length": bytes });
    for (const part of parts ?? []) response.write(part);
    response.end();
  });
  await once(catalog.listen(0, "127.0.0.1"), "listening");
  return {
    s3,
    table,
    variables: {
      ...s3.variables,
      ICEBERG_CATALOG_URL: `http://127.0.0.1:${(catalog.address() as AddressInfo).port}`,
    },
    async takeTraffic() {
      const { requests, bytes } = trafficOf(s3);
      const sum = { requests: requests + traffic.requests, bytes: bytes + traffic.bytes };
      Object.assign(traffic, { requests: 0, bytes: 0 });
      return sum;
    },
    async close() {
      catalog.close().closeAllConnections();
      await s3.close();
    },
  };
}

/** @param snapshotsMax the number of earlier snapshots that have not expired */
export async function agedIceberg(snapshotsMax: number): Promise<AgedOutput> {
  const { s3, table, ...services } = await served();
  const job = { writer: "iceberg", out: "s3://lake/out", type: "load" } as const;
  return {
    ...services,
    job,
    async build(age, run) {
      await run({ ...job, type: "append", runs: 1 });
      await addManifests(s3, age);
      const sample = table.current!;
      const idOf = (n: number): string => (n === 1 ? sample["snapshot-id"] : String(2n ** 62n + BigInt(n)));
      const snapshots = Array.from({ length: Math.max(1, age - 1) }, (_, n) => ({
        ...sample,
        "snapshot-id": idOf(n + 2),
        "parent-snapshot-id": idOf(n + 1),
        "sequence-number": n + 2,
        "manifest-list": `${location}/metadata/snap-${idOf(n + 2)}.avro`,
      }));
      table.add(snapshots.slice(-snapshotsMax));
      s3.put(
        table.current!["manifest-list"].slice("s3://".length),
        s3.get("lake/orders/metadata/list.avro")!,
      );
      table.properties["fanfold.jobs"] = Array.from({ length: Math.min(age, 100) }, (_, n) =>
        jobIdOf(100 - n),
      ).join();
    },
  };
}

/** The earlier runs are really run, because compactions and scans need their files. */
export async function keptIceberg(type: "load" | "scan"): Promise<AgedOutput> {
  const { s3: _, table, ...services } = await served();
  const job = { writer: "icebergWithUpkeep", out: "s3://lake/out", type } as const;
  table.properties["history.expire.max-snapshot-age-ms"] = "0";
  return {
    ...services,
    job,
    build: async (age, run) => void (await run({ ...job, type: "load", runs: age })),
  };
}

async function addManifests(s3: SimulatedS3, files: number): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-age-"));
  try {
    const script = join(repositoryRoot, "bench/speed/peers/iceberg_manifests.py");
    await promisify(execFile)(process.env["FANFOLD_PYTHON"] ?? "python3", [
      script,
      dir,
      location,
      String(files),
    ]);
    s3.load(dir, "lake/orders/metadata");
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
