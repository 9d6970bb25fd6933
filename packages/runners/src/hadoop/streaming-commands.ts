/** Builds the arguments of `mapred streaming` for each Hadoop job. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { memoryBytesDefault } from "@fanfold/records";
import { type EngineJob, type JobFolder, nodeMegabytes } from "../job-folder.js";
import { type StreamingJob, streamingJobs } from "./streaming-jobs.js";

export interface StreamingSetup {
  readonly options: EngineJob["options"];
  /** The folder on Hadoop's file system for blocks between jobs. */
  readonly stored: string;
  /** The copy of the job's folder on Hadoop's file system. */
  readonly copy: string;
  /** The name under which Hadoop's distributed cache links that copy into a task's working folder. */
  readonly link: string;
  /** The Node command on the cluster's machines. */
  readonly node: string;
  /** The user's additional arguments. */
  readonly args: readonly string[];
}

const lib = "org.apache.hadoop.mapred";
/** The heap of Hadoop's own task process. `javaMegabytes` is what Java needs besides it. */
const heapMegabytes = 256;
const javaMegabytes = 256;
/**
 * The maximum number of tasks that check a machine's access to the job's paths. Each takes a container. A
 * single one might run on the client's machine, and so prove nothing.
 */
const probesMax = 4;

/** Returns the arguments of each job, and writes their lists of tasks into the folder. */
export function streamingCommands(folder: JobFolder, setup: StreamingSetup): readonly (readonly string[])[] {
  const { name, stages } = folder.order;
  return streamingJobs(stages).map((job, index) => {
    const input = job.passes.length > 0 ? "rawbytes" : "text";
    return [
      ...optionsOf({ "mapreduce.job.name": name, "stream.map.input": input }, setup),
      ...inputOf(job, folder, `tasks-${index}`, setup),
      ...tasksOf(job, folder, setup),
      ...outputOf(job, `nothing-${index}`, setup),
    ];
  });
}

/**
 * Returns the arguments of a Hadoop job whose map tasks check that their machines can access the job's paths,
 * and write any problems as text to `output`.
 */
export function probeCommand(folder: JobFolder, setup: StreamingSetup, output: string): readonly string[] {
  const probes = Math.max(1, Math.min(probesMax, folder.job.splits.length));
  writeFileSync(join(folder.path, "probes"), "probe\n".repeat(probes));
  const settings = {
    "mapreduce.job.name": `${folder.order.name} (probe)`,
    "stream.map.output": "text",
    "stream.reduce.output": "text",
  };
  return [
    ...optionsOf(settings, setup),
    ...["-inputformat", `${lib}.lib.NLineInputFormat`, "-input", `${setup.copy}/probes`],
    ...["-numReduceTasks", "0", "-mapper", `${programOf(folder, setup)} probe`, "-output", output],
  ];
}

function optionsOf(
  own: Readonly<Record<string, string>>,
  { options, copy, link, args }: StreamingSetup,
): readonly string[] {
  const settings = { "mapreduce.job.cache.files": `${copy}#${link}`, ...settingsOf(options), ...own };
  return [...Object.entries(settings).flatMap(([key, value]) => ["-D", `${key}=${value}`]), ...args];
}

function programOf({ order }: JobFolder, { node, link }: StreamingSetup): string {
  return `"${node}" --disable-wasm-trap-handler ${link}/${order.program} ${link}`;
}

function settingsOf({
  memoryBytes = memoryBytesDefault,
  maxAttempts,
  stallTimeoutMs,
  backups,
}: EngineJob["options"]): Readonly<Record<string, string | number | boolean>> {
  const megabytes = Math.ceil(memoryBytes / 2 ** 20) + nodeMegabytes + heapMegabytes + javaMegabytes;
  const ofTasks = ["map", "reduce"].flatMap((kind) => [
    [`mapreduce.${kind}.memory.mb`, megabytes],
    [`mapreduce.${kind}.java.opts`, `-Xmx${heapMegabytes}m`],
    ...(maxAttempts === undefined ? [] : [[`mapreduce.${kind}.maxattempts`, maxAttempts]]),
    ...(backups === undefined ? [] : [[`mapreduce.${kind}.speculative`, backups]]),
  ]);
  return {
    ...Object.fromEntries(ofTasks),
    ...(stallTimeoutMs === undefined ? {} : { "mapreduce.task.timeout": stallTimeoutMs }),
    "mapreduce.input.lineinputformat.linespermap": 1,
    "mapreduce.partition.binarypartitioner.left.offset": -4,
    "mapreduce.partition.binarypartitioner.right.offset": -1,
    "stream.map.input.ignoreKey": true,
    "stream.map.output": "rawbytes",
    "stream.reduce.input": "rawbytes",
    "stream.reduce.output": "rawbytes",
  };
}

/** Returns the input options: one line per map task, or the blocks that earlier jobs have stored. */
function inputOf(
  { maps, passes }: StreamingJob,
  folder: JobFolder,
  list: string,
  { stored, copy }: StreamingSetup,
): readonly string[] {
  if (passes.length > 0)
    return [
      ...["-inputformat", `${lib}.SequenceFileInputFormat`],
      ...passes.flatMap(({ id }) => ["-input", `${stored}/${id}`]),
    ];
  const lines = maps.flatMap(({ id, tasks }) => Array.from({ length: tasks }, (_, task) => `${id} ${task}`));
  writeFileSync(join(folder.path, list), `${lines.join("\n")}\n`);
  return ["-inputformat", `${lib}.lib.NLineInputFormat`, "-input", `${copy}/${list}`];
}

function tasksOf(
  { passes, reduces }: StreamingJob,
  folder: JobFolder,
  setup: StreamingSetup,
): readonly string[] {
  const program = programOf(folder, setup);
  const mapper = `${program} ${passes.length > 0 ? "pass" : "map"} ${reduces?.id ?? "-"}`;
  if (reduces === undefined) return ["-numReduceTasks", "0", "-mapper", mapper];
  return [
    ...["-numReduceTasks", String(reduces.tasks), "-partitioner", `${lib}.lib.BinaryPartitioner`],
    ...["-mapper", mapper, "-reducer", `${program} reduce ${reduces.id}`],
  ];
}

/**
 * Returns the output options. Tasks write the job's output themselves, but Hadoop always requires a folder.
 */
function outputOf({ stores }: StreamingJob, nothing: string, { stored }: StreamingSetup): readonly string[] {
  if (stores === undefined) return ["-output", `${stored}/${nothing}`];
  return ["-outputformat", `${lib}.SequenceFileOutputFormat`, "-output", `${stored}/${stores.id}`];
}
