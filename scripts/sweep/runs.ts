/** Runs a question in this process: as a chain, or as the tasks of a job. */

import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { compile, localAttempts, type PlanHost, PlanRun, WorkArea } from "@fanfold/dataflow";
import type { Guess } from "@fanfold/job";
import {
  type AnyJob,
  type AnyPipeline,
  copyOf,
  cutOf,
  type Reader,
  type Rows,
  type Stage,
  type Switch,
  switches,
  type Writer,
} from "@fanfold/job";
import { inStoreRun } from "@fanfold/stores";
import { createRecordSource, guessReader, listSplits, taskPorts } from "@fanfold/tables";
import { from } from "fanfold";
import { memoryBytesMin } from "fanfold/internal";
import { runOnCluster } from "./cluster-run.js";
import type { Draft } from "./draft.js";
import type { Row } from "./plain-values.js";
import { evaluate, literal } from "./source-text.js";
import type { StoreSetting, UnreliableStore } from "./unreliable-store.js";

export interface Input {
  readonly path: string;
  /** Source text. Without it, the reader is guessed. */
  readonly reader: string | undefined;
  readonly rows: readonly Row[];
}

export type WriterName = "jsonLines" | "csv" | "parquet" | "arrow" | "textLines";

/** The circumstances of a run. None may change its rows. */
export interface Setting {
  readonly off: readonly Switch[];
  /** Set if the rows are written to files, and read back. */
  readonly writer: WriterName | undefined;
  /** Set if the chain is the job of a simulated cluster. */
  readonly clusterSeed?: number;
  /** Set if a chain gives its rows to `for await`, and through that as an iterable to a second chain. */
  readonly isRelayed?: boolean;
  /** Set if a chain without a writer ends in `count()`. The run then gives that number as its only row. */
  readonly isCounted?: boolean;
  /** Set if the run is repeated in a store. */
  readonly store?: StoreSetting;
  /** Absent for a chain. */
  readonly job: JobSetting | undefined;
}

export interface JobSetting {
  readonly partitions: number;
  readonly splitBytes: number;
  readonly blockBytes: number | undefined;
  readonly memoryBytes: number;
  /** The room for segments in memory. Only scripts have any, but jobs try more plans and smaller budgets. */
  readonly heldBytes: number;
  /** The input sizes for the planner, so that small inputs get the plans of large ones. */
  readonly sourceBytes: readonly number[];
  /** The tasks of successive partitions, repeated for all of them. 0 combines one with the last. The plan must allow it. */
  readonly pieces: readonly number[];
  /** Whether each task runs twice, as it does when its first result is lost with a worker. */
  readonly losesResults: boolean;
}

export interface Run {
  readonly question: Draft;
  readonly inputs: readonly Input[];
  readonly setting: Setting;
  /** A folder that the run creates. */
  readonly dir: string;
  /** The store that has the inputs, and gets the files of a chain. */
  readonly store?: UnreliableStore;
}

/** The questions order texts that are numbers on purpose. With the default memory, allocating buffers would take most of the time. */
export const quiet: { onWarning(): void; failOnWarnings: false; memoryBytes: number } = {
  failOnWarnings: false,
  onWarning: () => undefined,
  memoryBytes: memoryBytesMin,
};
const inputNames = ["rows", "other"];
const guessed = new WeakMap<Input, Reader<unknown>>();

async function without<T>(off: readonly Switch[], run: () => Promise<T>): Promise<T> {
  const before = env["FANFOLD_OFF"] ?? "";
  env["FANFOLD_OFF"] = [before, ...off].join();
  try {
    return await run();
  } finally {
    env["FANFOLD_OFF"] = before;
  }
}

/** Reads files with every optimization off. */
export function readPlainly(paths: string | readonly string[], reader: string | undefined): Promise<Row[]> {
  const rows = reader === undefined ? from<Row>(paths as string) : from(paths, evaluate<Reader<Row>>(reader));
  return without(switches, () => rows.toArray(quiet));
}

export function inputsCode(inputs: readonly Input[]): string[] {
  return inputs.map(
    ({ path, reader }, n) =>
      `const ${inputNames[n]} = from(${literal(path)}${reader === undefined ? "" : `, ${reader}`});`,
  );
}

export async function rowsOfRun(run: Run): Promise<unknown[]> {
  const { off, writer, job } = run.setting;
  try {
    const { rows, files } = await without(off, () => (job === undefined ? runChain(run) : runJob(run, job)));
    for (const file of files) for (const row of await readBack(file, writer!)) rows.push(row);
    return rows;
  } finally {
    rmSync(run.dir, { recursive: true, force: true });
  }
}

export function rowsInStore(run: Run, store: UnreliableStore): Promise<unknown[]> {
  const paths = store.fill(
    run.inputs.map(({ path }) => path),
    run.setting.store!,
  );
  const inputs = run.inputs.map((input, n) => ({ ...input, path: paths[n]! }));
  return inStoreRun(() => rowsOfRun({ ...run, inputs, store }));
}

async function readBack(file: string, writer: WriterName): Promise<unknown[]> {
  if (writer === "csv")
    return readPlainly(file, `csv({ delimiter: ",", header: true, quote: '"', escape: '"' })`);
  if (writer === "parquet" || writer === "arrow") return readPlainly(file, `${writer}()`);
  const lines = readFileSync(file, "utf8").split("\n").slice(0, -1);
  return writer === "textLines" ? lines : lines.map((line) => JSON.parse(line));
}

interface Output {
  readonly rows: unknown[];
  readonly files: string[];
}

async function runChain({
  question,
  inputs,
  setting: { writer, clusterSeed, isRelayed, isCounted },
  dir,
  store,
}: Run): Promise<Output> {
  const declarations = [...inputsCode(inputs), ...question.declarations];
  if (clusterSeed !== undefined) {
    const source = [...declarations, `export default ${question.code}.write(${writer}());`].join("\n");
    return { rows: [], files: await runOnCluster(source, clusterSeed, dir) };
  }
  const chain = evaluate<Rows<Row>>(question.code, declarations);
  if (isCounted) return { rows: [await chain.count(quiet)], files: [] };
  if (writer === undefined)
    return { rows: await (isRelayed ? from(chain.iterate(quiet)) : chain).toArray(quiet), files: [] };
  const file = join(dir, `rows.${writer === "jsonLines" ? "jsonl" : writer}`);
  await chain.save(store?.output ?? file, evaluate<Writer>(`${writer}()`), quiet);
  return { rows: [], files: store?.download(dir) ?? [file] };
}

async function definitionOf({ question, inputs, setting }: Run): Promise<AnyJob | AnyPipeline> {
  const readers: unknown[] = [];
  for (const input of inputs) {
    const given = evaluate<Reader<unknown> | Guess>(input.reader ?? "guess()");
    if ("guess" in given && !guessed.has(input))
      guessed.set(input, (await guessReader([input.path], {}, given)) as Reader<unknown>);
    readers.push(guessed.get(input) ?? given);
  }
  const [names, writer] = [inputNames.slice(0, inputs.length).join(), `${setting.writer ?? "jsonLines"}()`];
  const code = question.isJob
    ? `defineJob({ name: "sweep", input: rows, ${question.code}, output: ${writer} })`
    : `definePipeline({ name: "sweep", inputs: { ${names} }, plan: ({ ${names} }, { repeat, value }) => ({ answer: ${question.code}.write(${writer}) }) })`;
  return evaluate<(...readers: unknown[]) => AnyJob | AnyPipeline>(
    `(${names}) => ${code}`,
    question.declarations,
  )(...readers);
}

async function runJob(run: Run, job: JobSetting): Promise<Output> {
  const code = compile(await definitionOf(run), {});
  const plan = code.plan({ sourceBytes: job.sourceBytes.slice(0, run.inputs.length) });
  const sources = code.sources.map(({ reader }, n) => ({ inputs: [run.inputs[n]!.path], reader }));
  const listed = await listSplits(sources, { splitBytes: job.splitBytes, warn: quiet.onWarning });
  const splits = listed.flatMap((own, source) => own.map((split) => ({ ...split, source })));
  const partitions = plan.stages.some(({ output }) => output.type === "shuffle") ? job.partitions : 0;
  const divisions = plan.stages.map((stage) => ({ pieces: piecesOf(stage, partitions, job.pieces) }));
  const output: Output = { rows: [], files: [] };
  const planned = { plan, splits, partitions, code, divisions };
  if (job.losesResults)
    await new PlanRun(
      planned,
      hostOf({ ...run, dir: join(run.dir, "lost") }, job, { rows: [], files: [] }),
    ).all();
  // Only scripts hold segments in memory, and only workers combine partitions, whose segments they merge from the disk.
  const isHeld = job.heldBytes > 0 && !job.pieces?.includes(0);
  const area = isHeld ? new WorkArea(run.dir, job.heldBytes, () => undefined) : undefined;
  // A script holds only the program's own rows, but those of files bring more types and smaller budgets.
  const isWhole = code.pipeline !== undefined && divisions.every(({ pieces }) => pieces === undefined);
  const host = { ...hostOf(run, job, output), ownRows: isWhole ? { collectsOutput: false } : undefined };
  await new PlanRun(planned, host).all().finally(() => area?.close());
  return output;
}

function piecesOf(stage: Stage, partitions: number, wanted: readonly number[]): number[] | undefined {
  const pieces: number[] = [];
  for (let partition = 0; partition < partitions; partition += 1) {
    const count = wanted[partition % wanted.length]!;
    const isAllowed = count === 0 ? stage.combines && pieces.at(-1)! <= 1 : cutOf(stage);
    pieces.push(isAllowed ? count : 1);
  }
  return pieces.every((count) => count === 1) ? undefined : pieces;
}

function hostOf(
  { dir, setting }: Run,
  { memoryBytes, blockBytes, heldBytes }: JobSetting,
  output: Output,
): PlanHost {
  return {
    // As in a script.
    handsSpills: heldBytes > 0,
    onWarning: quiet.onWarning,
    attempt: localAttempts({
      jobId: "sweep",
      params: {},
      workDir: dir,
      memoryBytes,
      limits: { memoryBytesMin: 0 },
    }),
    ports(task) {
      mkdirSync(task.outputDir, { recursive: true });
      const [{ source, sinks }, { program }] = [taskPorts(task), task];
      const isCut = program.kind === "map" && blockBytes !== undefined;
      return {
        source: isCut ? createRecordSource(program.reader, { ...program.scan, blockBytes }) : source,
        sinks: setting.writer === undefined ? sinksTo(output.rows) : sinks,
      };
    },
    onOutcome(_stage, _task, { outputs }) {
      for (const { path, records } of outputs) if (records > 0) output.files.push(path);
    },
  };
}

function sinksTo(rows: unknown[]): ReturnType<PlanHost["ports"]>["sinks"] {
  return {
    open(_writer, path) {
      const before = rows.length;
      return {
        writeValue: (row) => rows.push(copyOf(row)),
        writePair: (key, value) => rows.push(copyOf({ key, value })),
        close: () => ({ path, bytes: 0, records: 0, sha256: "" }),
        abort: () => rows.splice(before),
      };
    },
  };
}
