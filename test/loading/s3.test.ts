/** Loads from S3 to S3, through a proxy that sees each request, so that processes can be killed at any of them. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { basename, dirname, join } from "node:path";
import { csv, delta, from, newFiles } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { useS3Access } from "../../packages/stores/src/index.js";
import { askS3 } from "../../packages/stores/src/services/s3-requests.js";
import { S3Store } from "../../packages/stores/src/services/s3-store.js";
import {
  type FaultyProxy,
  keys,
  type SharedS3,
  s3Problem,
  sharedS3,
  startProxy,
} from "../../packages/stores/test/s3-server.js";
import { FanfoldProcess, startCoordinator } from "../harness/fanfold-process.js";
import { sampled, testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { IssueModel, Lake, loadIssues, succeeded } from "./lake.js";

const store = new S3Store("loads");
const { accessKeyId, secretAccessKey } = keys.writer;
const env = {
  AWS_ACCESS_KEY_ID: accessKeyId,
  AWS_SECRET_ACCESS_KEY: secretAccessKey,
  HOME: "/nowhere",
  AWS_EC2_METADATA_DISABLED: "true",
};
/** More than the number of requests by which a run changes something. */
const changesMax = 80;

let server: SharedS3;
let proxy: FaultyProxy;
/** Returns true if it has killed the sender of the request, which is then dropped. */
let kills = (_request: IncomingMessage): boolean => false;

class RemoteLake {
  readonly local = new Lake();
  readonly #prefix = basename(this.local.dir);
  readonly #model = new IssueModel();
  readonly #draws = new Draws(testSeed);

  /** A file has keys that were never erased, so that it does not matter which files one run loads together. */
  async arrive(): Promise<void> {
    const first = this.local.events.length;
    const events = [0, 1, 2].map((n) => ({
      id: first + n - (n === 0 ? 2 : 0),
      updated: this.#draws.below(1000) * 1000 + first + n,
      title: `t${first + n}`,
      team: "a",
      erased: n === 2,
    }));
    const path = this.local.arrive(events);
    await store.write(`${this.#prefix}/events/${basename(path)}`, readFileSync(path));
    this.#model.load(events);
  }

  start(verb: "run" | "submit", more: readonly string[] = ["--workers", "1"]): FanfoldProcess {
    const place = `s3://loads/${this.#prefix}`;
    const args = [
      verb,
      loadIssues,
      `${place}/events/`,
      "--out",
      `${place}/lake`,
      "--mode",
      "append",
      ...more,
    ];
    return new FanfoldProcess(args, { cwd: this.local.dir, env: { ...env, AWS_ENDPOINT_URL_S3: proxy.url } });
  }

  async check(): Promise<void> {
    const { local } = this;
    rmSync(local.out, { recursive: true, force: true });
    for await (const page of store.list(`${this.#prefix}/lake/`)) {
      for (const { key, bytes: end, version } of page) {
        const path = join(local.dir, key.slice(this.#prefix.length));
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, end === 0 ? "" : await store.read(key, { start: 0, end, version }));
      }
    }
    expect(await local.issues()).toEqual(this.#model.texts);
    await local.expectEachOnce();
  }
}

function killAt(processes: readonly FanfoldProcess[], isFatal: (request: IncomingMessage) => boolean): void {
  kills = (request) => {
    if (request.method === "GET" || request.method === "HEAD" || !isFatal(request)) return false;
    for (const { child } of processes) child.kill("SIGKILL");
    return true;
  };
}

async function endOf(processes: readonly FanfoldProcess[]): Promise<(number | null)[]> {
  const ends = await Promise.all(processes.map(({ finished }) => finished));
  kills = () => false;
  return ends.map(({ exitCode }) => exitCode);
}

describe.skipIf(s3Problem !== undefined || !hasPython(["deltalake", "pyarrow"], "loads on S3"))(
  "a load on S3",
  { timeout: 3_600_000 },
  () => {
    beforeAll(async () => {
      server = await sharedS3();
      proxy = await startProxy(server.url, (request) =>
        kills(request) ? { status: 500, code: "InternalError" } : undefined,
      );
      useS3Access({ endpoint: server.url, region: "us-east-1", accessKeyId, secretAccessKey });
      await askS3("loads", { method: "PUT" });
    });
    afterAll(async () => {
      await proxy?.stop();
    });

    it("is made by a chain, from single files that another chain has saved", async () => {
      const [place, fields] = ["s3://loads/chain", { id: "int32" } as const];
      const arrived = from(`${place}/in/`, newFiles(csv({ fields })));
      for (const id of [1, 2]) {
        await from([{ id }]).save(`${place}/in/${id}.csv`);
        expect(await arrived.save(`${place}/table`, delta({ fields }), { mode: "append" })).toMatchObject({
          rows: 1,
        });
      }
      await expect(from([{ id: 3 }]).save(`${place}/in/1.csv`)).rejects.toMatchObject({
        code: "OUTPUT_EXISTS",
      });
      expect(await from(`${place}/table`).orderBy("id").toArray()).toEqual([{ id: 1 }, { id: 2 }]);
    });

    it("compacts and vacuums its table, and reads a skipped file that was repaired", async () => {
      const fields = { id: "int32" } as const;
      const arrived = from("s3://loads/small-in/", newFiles(csv({ fields })));
      const writer = delta({ fields, compact: true, vacuum: "0s" });
      for (const text of ["bad", ..."0123456789"]) {
        await store.write(`small-in/${Number(text) || 0}.csv`, Buffer.from(`id\n${text}\n`));
        const { warnings } = await arrived.save("s3://loads/small", writer, {
          mode: "append",
          skipBadFiles: 1,
        });
        if (text !== "bad") expect(warnings).toEqual([expect.stringContaining("after 0 seconds, but")]);
      }
      const objects: unknown[] = [];
      for await (const page of store.list("small/part-")) objects.push(...page);
      expect(objects).toHaveLength(1);
      expect(await from("s3://loads/small").orderBy("id").toArray()).toEqual(
        Array.from({ length: 10 }, (_, id) => ({ id })),
      );
    });

    it("is completed by the next run after a kill before each change", { tags: "breadth" }, async () => {
      const lake = new RemoteLake();
      for (const fatal of sampled(
        Array.from({ length: changesMax }, (_, index) => index + 1),
        20,
      )) {
        await lake.arrive();
        const run = lake.start("run");
        let changes = 0;
        killAt([run], () => ++changes >= fatal);
        const [exitCode] = await endOf([run]);
        expect(fatal === changesMax ? [0] : [0, null]).toContain(exitCode);
        await succeeded(lake.start("run"));
        await lake.check();
      }
    });

    it("goes on in a cluster whose workers die between two commits, and completes what a killed run has begun", {
      tags: "breadth",
    }, async () => {
      const lake = new RemoteLake();
      const isSecondCommit = ({ url }: IncomingMessage): boolean =>
        /history\/_delta_log\/\d+\.json/.test(url!);
      const { url } = await startCoordinator(join(lake.local.dir, "coordinator"));
      const startWorker = async (name: string): Promise<FanfoldProcess> => {
        const args = ["--slots", "1", "--data-dir", join(lake.local.dir, name), "--s3-endpoint", proxy.url];
        const worker = new FanfoldProcess(["worker", "--name", name, "--coordinators", url, ...args], {
          env,
        });
        await worker.printed(/worker is up/);
        return worker;
      };
      const submit = (): FanfoldProcess =>
        lake.start("submit", ["--coordinators", url, "--json", "--reducers", "3"]);
      const workers = await Promise.all(["w1", "w2"].map(startWorker));
      await lake.arrive();
      await succeeded(submit());
      await lake.arrive();
      killAt(workers, isSecondCommit);
      const interrupted = submit();
      await endOf(workers);
      await startWorker("w3");
      const { stages } = JSON.parse((await succeeded(interrupted)).stdout);
      expect(stages.filter(({ lostAttempts }: { lostAttempts: number }) => lostAttempts > 0)).toEqual([]);
      await lake.check();

      await lake.arrive();
      const run = lake.start("run");
      killAt([run], isSecondCommit);
      expect(await endOf([run])).toEqual([null]);
      await lake.arrive();
      expect(JSON.parse((await succeeded(submit())).stdout).newFiles).toEqual({ loaded: 1, waiting: 0 });
      await lake.check();
      expect(JSON.parse((await succeeded(submit())).stdout).newFiles).toEqual({ loaded: 0, waiting: 0 });
    });
  },
);
