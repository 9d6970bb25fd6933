/**
 * A sort without data. Its input and output are sparse files of the real sizes, which take no disk space. The real
 * code lists and publishes them, and tasks only report what a sort of random keys would.
 */
import { createHash } from "node:crypto";
import { mkdirSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type AnyJob,
  compilePlan,
  defineJob,
  type Emit,
  inputBytesOf,
  rangePartitioner,
  textLines,
} from "@fanfold/job";
import { packKeys } from "@fanfold/placement";
import { encodeValue } from "@fanfold/records";
import {
  encodePartitionSizes,
  formatAttemptId,
  type JobSpec,
  segmentLayoutMark,
  type TaskAssignment,
  type TaskResult,
} from "@fanfold/scheduler";
import { sharedStagingOf } from "@fanfold/tables";
import type { Chance } from "../world/chance.js";

const [recordBytes, keyBytes] = [100, 10];
/** Files have a gigabyte, or more if there would be too many to create in a few seconds. */
const [fileBytesLeast, filesMax] = [1e9, 5_000];
/** The planner looks at the beginning of this many files. */
const filesWithLines = 100;

export class HollowSort {
  /** The job's code, which nobody loads. */
  readonly code: Uint8Array = Buffer.from("export default undefined;");
  readonly spec: JobSpec;
  readonly #bytes: number;
  readonly #chance: Chance;
  #partitionSizes: Uint8Array | undefined;

  /** Creates the input in `dir`. */
  constructor(dir: string, bytes: number, chance: Chance) {
    this.#bytes = bytes;
    this.#chance = chance;
    const fileBytesMax = Math.max(fileBytesLeast, Math.ceil(bytes / filesMax));
    const input = join(dir, "records");
    mkdirSync(input, { recursive: true });
    const lines = `${"x".repeat(recordBytes - 1)}\n`.repeat(1_000);
    for (let file = 0; file * fileBytesMax < bytes; file += 1) {
      const path = join(input, `records-${String(file).padStart(6, "0")}.txt`);
      writeFileSync(path, file < filesWithLines ? lines : "");
      truncateSync(path, Math.min(fileBytesMax, bytes - file * fileBytesMax));
    }
    const map = (_line: string, _emit: Emit<string, string>): void => undefined;
    const reduce = (): void => undefined;
    const job = defineJob({ name: "sort", input: textLines(), map, reduce, partitioner: rangePartitioner() });
    this.spec = {
      name: "sort",
      bundle: digestOf(this.code),
      plan: compilePlan(job as unknown as AnyJob),
      inputs: [input],
      reader: { kind: "textLines", encoding: "utf-8", invalid: "error" },
      out: join(dir, "sorted"),
      params: encodeValue({}),
      options: { memoryBytes: 256 * 2 ** 20, force: false, collectRecords: false },
    };
  }

  /** Returns the bytes that a task reads. */
  bytesOf({ kind, split, partitions, parts, sampleRecordsMax = 0 }: TaskAssignment): number {
    if (kind === "sample") return sampleRecordsMax * recordBytes;
    if (split === undefined) return Math.round((this.#bytes / partitions) * (parts?.count ?? 1));
    return inputBytesOf(split);
  }

  resultOf(assignment: TaskAssignment, dataDir: string): TaskResult {
    const { attempt, kind, partitions, replica, sampleRecordsMax = 0 } = assignment;
    const bytes = this.bytesOf(assignment);
    const records = Math.round(bytes / recordBytes);
    const metrics = { recordsIn: records, bytesIn: bytes, recordsOut: records, bytesOut: bytes };
    const all = { outputs: [], counters: {}, metrics };
    if (kind === "sample") {
      const keys = Array.from({ length: sampleRecordsMax }, () => this.#chance.bytes(keyBytes));
      return { ...all, keySample: packKeys(keys) };
    }
    const [name, digest] = [formatAttemptId(attempt), digestOf(`${attempt.stage}/${attempt.task}`)];
    if (kind === "map") {
      const path = join(dataDir, "jobs", attempt.jobId, name, "segment");
      const copy = replica && { replica: { workerId: replica.workerId, path } };
      this.#partitionSizes ??= encodePartitionSizes(partitions, () => bytes / partitions);
      const sizes = { partitions, partitionSizes: this.#partitionSizes };
      return { ...all, segment: { path, bytes, digest: `${segmentLayoutMark}${digest}`, ...sizes, ...copy } };
    }
    const dir = join(sharedStagingOf(this.spec.out!, attempt.jobId)!, "attempts", name);
    const path = join(dir, "part.tsv");
    mkdirSync(dir);
    writeFileSync(path, "");
    truncateSync(path, bytes);
    return { ...all, outputs: [{ name: "part", path, bytes, records, sha256: digest }] };
  }
}

function digestOf(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}
