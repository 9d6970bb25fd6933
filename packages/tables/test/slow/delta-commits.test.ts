/** Writers of one Delta table race, and are killed. The package `deltalake` says what the table holds. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { delta } from "@fanfold/job";
import { type S3Access, useS3Access } from "@fanfold/stores";
import { beforeAll, describe, expect, it } from "vitest";
import { sweep } from "../../../../test/sweeps.js";
import { temporaryFolder } from "../../../formats/test/files.js";
import { hasPython, pythonAnswers } from "../../../formats/test/python.js";
import { askS3 } from "../../../stores/src/services/s3-requests.js";
import { S3Store } from "../../../stores/src/services/s3-store.js";
import { keys, type SharedS3, s3Problem, sharedS3, startProxy } from "../../../stores/test/s3-server.js";
import { discardDestination, type PublishRequest, preparePublication, publish } from "../../src/index.js";
import { uploadOf } from "../../src/output/objects/object-staging.js";
import { readTable, stagedJob, writeTable } from "../delta-jobs.js";

const folder = temporaryFolder();
const table = delta({ fields: { id: "int32", shop: "string" }, partitionBy: ["shop"] });
const rowsFrom = (first: number) => ["a", "b:c", "a"].map((shop, index) => ({ id: first + index, shop }));
const sorted = (ids: readonly number[]): number[] => ids.toSorted((one, other) => one - other);

const python = pythonAnswers<object, { version: number; ids: number[] }>(`
import pyarrow as pa
from deltalake import DeltaTable, QueryBuilder, write_deltalake
def answer(request):
    path, access = request["out"], request.get("access")
    options = access and {"endpoint_url": access["endpoint"], "region": access["region"], "allow_http": "true",
        "access_key_id": access["accessKeyId"], "secret_access_key": access["secretAccessKey"]}
    for row in request.get("append", []):
        write_deltalake(path, pa.Table.from_pylist([row], pa.schema([("id", pa.int32(), False), ("shop", pa.string(), False)])), mode="append", storage_options=options)
    table = DeltaTable(path, storage_options=options)
    return {"version": table.version(), "ids": pa.table(QueryBuilder().register("t", table).execute("select id from t order by id").read_all())["id"].to_pylist()}
`);
const hasOracle = hasPython(["deltalake", "pyarrow"], "commits to Delta tables");

describe.skipIf(!hasOracle).each(s3Problem === undefined ? ["a disk", "S3"] : ["a disk"])(
  "a Delta table on %s",
  (place) => {
    let server: SharedS3 | undefined;
    let access: S3Access | undefined;
    const at = (name: string): string => (server === undefined ? join(folder, name) : `s3://lake/${name}`);

    beforeAll(async () => {
      if (place !== "S3") return;
      server = await sharedS3();
      access = { endpoint: server.url, region: "us-east-1", ...keys.writer };
      useS3Access(access);
      await askS3("lake", { method: "PUT" });
    });

    /** Returns false if the publication has fewer steps. */
    async function isKilledAfter(step: number | string, request: PublishRequest): Promise<boolean> {
      const program = fileURLToPath(new URL("../delta-publisher.mjs", import.meta.url));
      const child = spawn(process.execPath, [program, JSON.stringify({ request, access, step })], {
        stdio: "inherit",
      });
      const [code, signal] = await once(child, "exit");
      expect(signal ?? code).toBeOneOf(["SIGKILL", 0]);
      return signal !== null;
    }

    it("has each row once when four writers race, and one of them is killed after each step", async () => {
      const out = at("raced");
      const ids: number[] = [];
      const next = (): ReturnType<typeof rowsFrom> => {
        const rows = rowsFrom(ids.length);
        ids.push(...rows.map(({ id }) => id));
        return rows;
      };
      let rounds = 0;
      // The steps before these are those of any output.
      const sample = place === "S3" ? ["add the files", "write version"] : ["move in", "remove staging"];
      const steps = sweep<readonly (string | number)[]>({
        sample,
        full: Array.from({ length: 100 }, (_, index) => index + 1),
      });
      for (const step of steps) {
        const jobs = await Promise.all(
          [0, 1, 2, 3].map(() => stagedJob(out, table, next(), { mode: "append" })),
        );
        const [victim, ...others] = jobs as [PublishRequest, ...PublishRequest[]];
        const [isKilled] = await Promise.all([
          isKilledAfter(step, victim),
          ...others.map((job) => publish(job)),
        ]);
        expect((await readTable(out, table)).length).toBeOneOf([ids.length - 3, ids.length]);
        // After a change of leader, two workers may take over.
        await Promise.all([publish(victim), publish(victim)]);
        rounds += 1;
        expect(await python({ out, access })).toEqual({ version: 4 * rounds - 1, ids });
        if (typeof step === "string") expect(isKilled).toBe(true);
        if (!isKilled) break;
      }
      expect(rounds).toBeGreaterThanOrEqual(sample.length);
    });

    it("names the tables of a pipeline that have its commit, and gives the others theirs later", async () => {
      const out = at("several");
      const job = await stagedJob(out, table, rowsFrom(0), { mode: "append" }, ["a", "b"]);
      const full = (step: string): void => {
        if (step.startsWith("write version")) throw Object.assign(new Error("full"), { code: "ENOSPC" });
      };
      await expect(publish(job, full)).rejects.toMatchObject({
        code: "DISK_FULL",
        details: { published: `${out}/a` },
      });
      await publish(job);
      for (const name of ["a", "b"])
        expect(await python({ out: `${out}/${name}`, access })).toEqual({ version: 0, ids: [0, 1, 2] });
    });

    it.runIf(place === "a disk")(
      "changes no table if the log entry of a later one cannot be written",
      async () => {
        const out = at("blocked");
        const job = await stagedJob(out, table, rowsFrom(0), { mode: "append" }, ["a", "b"]);
        const block = (step: string): void => {
          if (step === "add the files") writeFileSync(join(out, "b/_delta_log"), "");
        };
        await expect(publish(job, block)).rejects.toMatchObject({ details: { published: "" } });
        expect(readdirSync(join(out, "a/_delta_log"))).toEqual([]);
      },
    );

    it.runIf(place === "S3").each(["before", "after"])(
      "says why an upload may have gone %s the decision",
      async (when) => {
        const out = at(`expired-${when}`);
        const job = await stagedJob(out, delta({ fields: { id: "int32" } }), [{ id: 1 }]);
        if (when === "after") await preparePublication(job);
        await new S3Store("lake").dropUpload(uploadOf(`expired-${when}`, job.tasks[0]!.outputs[0]!));
        await expect(publish(job)).rejects.toMatchObject({
          message: expect.stringContaining("stale_uploads_expiry"),
          details: { path: out },
        });
      },
    );

    it("takes turns with another program", async () => {
      const out = at("shared");
      await writeTable(out, table, rowsFrom(0));
      const append = [100, 103, 106].flatMap(rowsFrom);
      await python({ out, access });
      let [first, isDone] = [200, false];
      const theirs = python({ out, access, append }).finally(() => (isDone = true));
      const own: number[] = [];
      for (; !isDone; first += 3) {
        await writeTable(out, table, rowsFrom(first), { mode: "append" });
        own.push(first, first + 1, first + 2);
      }
      await theirs;
      const ids = [0, 1, 2, ...append.map(({ id }) => id), ...own];
      expect((await python({ out, access })).ids).toEqual(ids);
      expect(sorted((await readTable(out, table)).map(({ id }) => id))).toEqual(ids);
    });

    it("is created by only one of two jobs without a mode", async () => {
      const out = at("created");
      const jobs = await Promise.all([0, 3].map((first) => stagedJob(out, table, rowsFrom(first))));
      const results = await Promise.allSettled(jobs.map((job) => publish(job)));
      expect(results.filter(({ status }) => status === "rejected")).toMatchObject([
        { reason: { code: "OUTPUT_EXISTS" } },
      ]);
      expect(await python({ out, access })).toMatchObject({ version: 0, ids: { length: 3 } });
    });

    it("is not changed by a job that was discarded", async () => {
      const out = at("discarded");
      await writeTable(out, table, rowsFrom(0));
      const job = await stagedJob(out, table, rowsFrom(3), { force: true });
      await preparePublication(job);
      await discardDestination(out, job.jobId);
      await expect(publish(job)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
      expect(await python({ out, access })).toEqual({ version: 0, ids: [0, 1, 2] });
    });

    it.runIf(place === "S3")("is refused if the service has no conditional writes", async () => {
      const proxy = await startProxy(server!.url, ({ headers }) =>
        (headers["if-none-match"] ?? headers["if-match"]) === undefined
          ? undefined
          : { status: 501, code: "NotImplemented" },
      );
      try {
        await askS3("careless", { method: "PUT" });
        useS3Access({ ...access!, endpoint: proxy.url });
        await expect(stagedJob("s3://careless/t", table, [])).rejects.toThrow("no conditional writes");
      } finally {
        await proxy.stop();
      }
    });
  },
);
