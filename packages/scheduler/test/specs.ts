/** Jobs as tests of the scheduler submit them. */
import {
  type AnyJob,
  type Basis,
  compilePlan,
  type Stage,
  type StageSteps,
  type WriterSpec,
} from "@fanfold/job";
import type { JobSpec, SpecOptions } from "../src/index.js";

const mapOnly = { name: "j", input: {}, map: () => {} } as unknown as AnyJob;
const mapReduce = { ...mapOnly, reduce: () => {} } as unknown as AnyJob;
const sorting = { ...mapReduce, partitioner: { kind: "range", sampleRecordsMax: 100 } } as unknown as AnyJob;

/** A job with `maps` splits; `reducers` 0 makes it map-only. Reduces begin when all maps are done, unless asked. */
export function spec(
  maps: number,
  reducers: number | undefined,
  more: Pick<JobSpec, "folders" | "sinks"> & {
    options?: Partial<SpecOptions>;
    out?: string | null;
    isSort?: boolean;
  } = {},
): JobSpec {
  return {
    ...(more.folders === undefined ? {} : { folders: more.folders }),
    ...(more.sinks === undefined ? {} : { sinks: more.sinks }),
    name: "count",
    bundle: "b".repeat(64),
    plan: compilePlan(reducers === 0 ? mapOnly : more.isSort ? sorting : mapReduce),
    inputs: [String(maps)],
    reader: { kind: "textLines", encoding: "utf-8", invalid: "error" },
    out: more.out ?? null,
    params: { n: "1" },
    options: {
      memoryBytes: 1 << 26,
      force: false,
      collectRecords: false,
      earlyFetch: false,
      ...(reducers ? { reducers } : {}),
      ...more.options,
    },
  };
}

/** Returns the job with further fields in one stage of its plan. */
export function withStage(given: JobSpec, id: number, more: Partial<Stage>): JobSpec {
  const stages = given.plan.stages.map((stage) => (stage.id === id ? { ...stage, ...more } : stage));
  return { ...given, plan: { ...given.plan, stages } };
}

export function stepsOf(...outputs: string[]): StageSteps {
  return { head: 0, exchanges: [], outputs, values: [] };
}

/** The basis of a job with `newFiles()` that has found this many. */
export function loadOf(files: number): Basis {
  return { tables: [], sinks: [], load: { from: 1, to: 1 + files, ahead: [], files, waiting: 0 } };
}

export function deltaTables(more: object = {}): NonNullable<SpecOptions["tables"]> {
  return [{ writer: { kind: "parquet", table: { kind: "delta", ...more } } as WriterSpec }];
}
