/** Runs a pipeline on real files in this process, with the planner's rules and its view of the inputs in the test's hands. */

import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { MemoryLimits } from "@fanfold/records";
import type { AnyPipeline } from "fanfold";
import { compile, PlanRun, type TaskOutcome } from "../../packages/dataflow/dist/index.js";
import { attemptSettings, MemorySinks } from "../../packages/dataflow/test/memory-ports.js";
import { copyOf, WarningList } from "../../packages/job/dist/index.js";
import { planOf, type Rule } from "../../packages/planner/dist/index.js";
import { planSplits, taskPorts } from "../../packages/tables/dist/index.js";

export interface FileRunOptions {
  readonly rules?: readonly Rule[];
  readonly sourceBytes?: readonly number[];
  readonly bytesMax?: MemoryLimits | undefined;
  readonly skipBadRecords?: number;
}

/** @param files one for each input */
export async function runOnFiles(
  pipeline: AnyPipeline,
  files: readonly string[],
  dir: string,
  options: FileRunOptions = {},
) {
  const { bytesMax, skipBadRecords } = options;
  const code = compile(pipeline, {});
  const plan = planOf(code.pipeline!, options, options.rules);
  const splits = [];
  for (const [source, { reader }] of code.sources.entries())
    for (const split of await planSplits({
      where: skipBadRecords
        ? undefined
        : plan.stages.find(({ steps }) => steps?.head === source)?.steps?.where,
      inputs: [files[source]!],
      reader: reader as never,
      splitBytes: undefined,
    }))
      splits.push({ ...split, source });
  const root = mkdtempSync(join(dir, "run-"));
  const outputs: Record<string, unknown[]> = Object.fromEntries(
    code.pipeline!.outputs.map(({ name }) => [name, []]),
  );
  const [warnings, outcomes]: [string[], TaskOutcome[]] = [[], []];
  const shown = new WarningList();
  const sinks = new MemorySinks();
  const open = sinks.open.bind(sinks);
  sinks.open = (writer, stem) => ({
    ...open(writer, stem),
    writeValue: (row) => void outputs[stem.slice(stem.lastIndexOf("/") + 1)]?.push(copyOf(row)),
  });
  try {
    await new PlanRun(
      { plan, splits, partitions: 2, code },
      {
        attempt: (stage, task) => ({
          ...attemptSettings(`${root}/${stage.id}`, stage.kind, task),
          limits: { bytesMax },
          skipBadRecords,
        }),
        ports: (task) => ({ ...taskPorts(task), sinks }),
        onWarning: (warning) => shown.add(warning) && warnings.push(warning.text),
        onOutcome: (_stage, _task, outcome) => outcomes.push(outcome),
      },
    ).all();
  } finally {
    rmSync(root, { recursive: true });
  }
  return { outputs, warnings, outcomes, plan };
}
