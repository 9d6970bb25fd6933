/** The outputs of `pnpm bench age`, and the jobs that write them. */
import { type SimulatedS3, totalsOf } from "@fanfold/scripts/simulated-s3";

export interface Job {
  readonly writer: "delta" | "iceberg" | "icebergWithUpkeep" | "postgres" | "files";
  readonly out: string;
  /** `load` reads with `newRows()`, `keys` gives each run a key, and `scan` reads the table instead. */
  readonly type: "load" | "keys" | "append" | "scan";
  readonly runs: number;
}

/** Returns the CPU time of the runs, in milliseconds. */
export type Run = (job: Job) => Promise<number>;

/** The figures are NaN for a disk. */
export type Traffic = Readonly<Record<"requests" | "bytes", number>>;

export interface AgedOutput {
  readonly job: Omit<Job, "runs">;
  readonly variables: Readonly<Record<string, string>>;
  /** Writes what so many runs would have left. It may use `run` for samples. */
  build(age: number, run: Run): Promise<void>;
  /** Returns the traffic since the last call. */
  takeTraffic(): Promise<Traffic>;
  close(): Promise<void>;
}

export function trafficOf(s3: SimulatedS3): Traffic {
  const { requests, bytesUp, bytesDown } = totalsOf(s3.takeLog());
  return { requests, bytes: bytesUp + bytesDown };
}

/** Returns the id of a job that has run so many seconds ago. */
export function jobIdOf(secondsAgo: number): string {
  return `j${(Date.now() - secondsAgo * 1000).toString(36)}${crypto.randomUUID().slice(-10)}`;
}
