/** Kernels that decode a shuffle into columns and encode those again. Each is measured on a whole reduce task of a pipeline. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { fileReaderOf } from "@fanfold/job";
import { createRecordSource, planSplits } from "@fanfold/tables";
import { count, definePipeline, jsonLines, sum } from "fanfold";
import { attemptSettings, replaceKernelCalls } from "./attempts.js";
import { dataflow } from "./dataflow-classes.js";
import type { KernelInput, KernelWork, RoundMaker } from "./kernel-work.js";

const logs = jsonLines({ fields: { path: "string", status: "int32", bytes: "number" } });
const pipeline = definePipeline({
  name: "columns",
  inputs: { logs },
  plan: (inputs) => ({
    totals: inputs.logs
      // Without a function, the reader's kernel would aggregate, and shuffle states of another form.
      .map(({ path, status, bytes }) => ({ path: path.toUpperCase(), status, bytes }))
      .groupBy(["path", "status", "bytes"], { requests: count(), total: sum("bytes") })
      .persist()
      .orderBy("-total"),
  }),
});
/** The positions of two stages among those that write a shuffle. */
const [storesGroups, sortsRows] = [1, 2];

export const columnWorks: readonly KernelWork[] = [
  columnWork("decodeGroups", "a whole reduce that merges groups and stores them", storesGroups),
  columnWork("decodeObjects", "a whole reduce that sorts stored rows", sortsRows),
  columnWork("encodeRows", "the same", sortsRows),
];

function columnWork(
  name: "decodeGroups" | "decodeObjects" | "encodeRows",
  about: string,
  position: number,
): KernelWork {
  return {
    name,
    about,
    async prepare(files, isWith) {
      let rows = 0;
      replaceKernelCalls((calls) => ({
        [name](...given: number[]): number {
          // A kernel that takes no rows leaves them to JavaScript.
          const taken: number = isWith ? Reflect.apply(calls[name], calls, given) : 0;
          rows += taken;
          return taken;
        },
      }));
      const rounds = await taskRounds(files, position);
      if (isWith && rows === 0) throw new Error(`the measured pipeline does not use ${name}`);
      return rounds;
    },
  };
}

/** Rounds of a stage's only task. The answer is the digest of its segment. */
async function taskRounds({ logs: path, dir }: KernelInput, position: number): Promise<RoundMaker> {
  const code = dataflow.compile(pipeline, {});
  const plan = code.plan({});
  const reader = fileReaderOf(logs.reader);
  const splits = await planSplits({ inputs: [path], reader, splitBytes: Math.ceil(statSync(path).size / 2) });
  const run = new dataflow.PlanRun(
    { plan, splits, partitions: 1, code },
    {
      attempt: ({ id, kind }, task) => attemptSettings(kind, task, join(dir, `${id}-${task}`)),
      ports: () => ({ source: createRecordSource(logs.reader), sinks: createSinkFactory() }),
    },
  );
  const stage = plan.stages.filter(({ output }) => output.type === "shuffle")[position]!;
  // The first call also runs the earlier stages.
  let outcome = await run.task(stage, 0);
  return () => ({
    async run() {
      outcome = await run.task(stage, 0);
    },
    answer: () => outcome.segment!.digest,
  });
}
