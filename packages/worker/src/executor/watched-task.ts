/** Runs a task so that the daemon can tell which row has ended its process; see `daemon/row-inquiry.ts`. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { AttemptOptions, RowWatch } from "@fanfold/dataflow";
import type { RowFindings } from "@fanfold/protocol";
import { RecordTrace, traced } from "../record-trace.js";

interface Watch {
  readonly workDir: string;
  /** Absent if nobody starts the task again after its process has died. */
  readonly findings: RowFindings | undefined;
  readonly isAsync: boolean;
  readonly tracesRecords?: boolean | undefined;
}

type Changes = Partial<Pick<AttemptOptions, "rowWatch" | "workDir" | "outputDir">>;

/** Runs a task with changed settings. `wrap` is applied to its options. */
type Compute<T> = (changes: Changes, wrap?: <O extends AttemptOptions>(task: O) => O) => Promise<T>;

export async function watchedTask<T>(watch: Watch, compute: Compute<T>): Promise<T> {
  const { workDir, findings, isAsync, tracesRecords } = watch;
  if (findings === undefined && tracesRecords !== true) return await compute({});
  // Even an empty trace tells the daemon that the task has begun.
  const trace = new RecordTrace(workDir);
  try {
    if (findings === undefined) return await compute({}, (task) => traced(task, trace));
    if (!isAsync && findings.deaths === 0 && tracesRecords !== true) return await compute({});
    const rowWatch: RowWatch = {
      suspects: new Set(findings.suspects),
      guilty: new Map(findings.guilty.map((row) => [row.id, row])),
      begin: trace.begin,
    };
    const [only] = isAsync ? [] : findings.suspects;
    if (only !== undefined) {
      // Test the suspect without the other rows. That is quick, and a leak of memory is not blamed on it.
      const dir = join(workDir, "suspect");
      mkdirSync(dir);
      const begin: RowWatch["begin"] = (note) => trace.begin({ ...note, isTest: true });
      const alone = { rowWatch: { ...rowWatch, only, begin }, workDir: dir, outputDir: dir };
      // Only a death counts here. The run that follows meets any error again.
      await compute(alone).catch(() => undefined);
    }
    return await compute({ rowWatch });
  } finally {
    trace.close();
  }
}
