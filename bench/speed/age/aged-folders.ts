/** Builds old Delta tables and old folders of plain files. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SimulatedS3 } from "@fanfold/scripts/simulated-s3";
import { type AgedOutput, jobIdOf, trafficOf } from "./aged-output.js";

interface Folder extends Omit<AgedOutput, "job" | "build"> {
  readonly out: string;
  get(name: string): Buffer;
  put(name: string, bytes: Buffer | string): void;
}

async function folderOn(place: "S3" | "a disk"): Promise<Folder> {
  if (place === "S3") {
    const s3 = await SimulatedS3.start();
    return {
      out: "s3://lake/out",
      variables: s3.variables,
      get: (name) => s3.get(`lake/out/${name}`)!,
      put: (name, bytes) => s3.put(`lake/out/${name}`, bytes),
      takeTraffic: async () => trafficOf(s3),
      close: () => s3.close(),
    };
  }
  const out = mkdtempSync(join(tmpdir(), "fanfold-age-"));
  return {
    out,
    variables: {},
    get: (name) => readFileSync(join(out, name)),
    put: (name, bytes) => writeFileSync(join(out, name), bytes),
    takeTraffic: async () => ({ requests: Number.NaN, bytes: Number.NaN }),
    close: async () => rmSync(out, { recursive: true, force: true }),
  };
}

/**
 * The log has an entry for each run and compaction, and its checkpoint has their tombstones and the latest jobs. The earlier entries
 * and checkpoints are empty, and the removed files do not exist, because no run opens them.
 */
export async function agedDelta(place: "S3" | "a disk"): Promise<AgedOutput> {
  const folder = await folderOn(place);
  const job = { writer: "delta", out: folder.out, type: "load" } as const;
  const logFile = (version: number, ending: string): string =>
    `orders/_delta_log/${String(version).padStart(20, "0")}.${ending}`;
  return {
    ...folder,
    job,
    async build(age, run) {
      // Ten files are joined into one, and so on.
      const versions = Math.round((age * 10) / 9);
      const actions = Array.from({ length: versions }, (_, n) => {
        const [jobId, timeMs] = [jobIdOf(n), Date.now() - (n + 1) * 1000];
        const file = {
          path: `part-${jobId}-00000.parquet`,
          partitionValues: {},
          size: 900,
          dataChange: false,
        };
        const remove = { ...file, deletionTimestamp: timeMs, extendedFileMetadata: true };
        return [
          { remove },
          ...(n < 100 ? [{ txn: { appId: `fanfold-${jobId}`, version: 1, lastUpdated: timeMs } }] : []),
        ];
      }).flat();
      const addEntries = (first: number, last: number): void => {
        for (let version = first; version <= last; version += 1)
          folder.put(logFile(version, "json"), '{"commitInfo":{}}\n');
      };
      await run({ ...job, type: "append", runs: 1 });
      folder.put(logFile(1, "json"), actions.map((action) => JSON.stringify(action)).join("\n"));
      addEntries(2, 19);
      // This run writes a checkpoint. The later entries change nothing, so it is also right for the last of them.
      await run({ ...job, type: "append", runs: 1 });
      const version = Math.max(21, versions);
      addEntries(21, version);
      for (let earlier = 100; earlier < version; earlier += 100)
        folder.put(logFile(earlier, "checkpoint.parquet"), "");
      folder.put(logFile(version, "checkpoint.parquet"), folder.get(logFile(20, "checkpoint.parquet")));
      const pointer = "orders/_delta_log/_last_checkpoint";
      folder.put(pointer, JSON.stringify({ ...JSON.parse(String(folder.get(pointer))), version }));
    },
  };
}

/** The entry of a real run in `_SUCCESS` is repeated for each earlier run, with a file and a key of its own. */
export async function agedFiles({ hasKeys }: { readonly hasKeys: boolean }): Promise<AgedOutput> {
  const folder = await folderOn("S3");
  const job = { writer: "files", out: folder.out, type: hasKeys ? "keys" : "load" } as const;
  return {
    ...folder,
    job,
    async build(age, run) {
      await run({ ...job, runs: 1 });
      const manifest = JSON.parse(String(folder.get("_SUCCESS")));
      const [sample] = manifest.files;
      const earlier = Array.from({ length: age - 1 }, (_, n) => jobIdOf(age - n));
      const files = earlier.map((jobId) => ({
        ...sample,
        name: sample.name.replace(sample.jobId, jobId),
        sha256: randomBytes(32).toString("hex"),
        jobId,
      }));
      const content = folder.get(sample.name);
      for (const { name } of files) folder.put(name, content);
      const keys = earlier.map((_, n) => new Date(Date.now() - (age - n) * 1000).toISOString());
      for (const name of Object.keys(manifest.once ?? {}))
        manifest.once[name] = [...keys, ...manifest.once[name]];
      const totals = { records: sample.records * age, bytes: sample.bytes * age };
      folder.put(
        "_SUCCESS",
        JSON.stringify({ ...manifest, files: [...files, sample], totals }, undefined, 2),
      );
    },
  };
}
