/**
 * The task process for Hadoop Streaming: `node task.mjs FOLDER PART STAGE`. A map task gets its number as a
 * line on standard input. A reduce task gets its partition number from the environment.
 */
import { text } from "node:stream/consumers";
import type { JobLog } from "@fanfold/job";
import { type Address, type Block, readBlocks, type WrittenBlock } from "../blocks.js";
import type { EngineStage } from "../engine-plan.js";
import { JobFolder } from "../job-folder.js";
import type { TaskOrder } from "./compute-task.js";
import { runProgram, type TaskLinks } from "./run-program.js";

/**
 * The roles of a task process. `map` runs a task of any stage, and `pass` reads blocks that a stage has
 * stored. Both send blocks to the tasks of STAGE, or store them if STAGE is `-`. `reduce` runs a task of
 * STAGE.
 */
const streamingParts = ["map", "pass", "reduce"] as const;
export type StreamingPart = (typeof streamingParts)[number];

export function isStreamingPart(word: string): word is StreamingPart {
  return streamingParts.some((part) => part === word);
}

export interface StreamingOrder {
  readonly folder: string;
  readonly part: StreamingPart;
  readonly stage: string;
}

export interface StreamingLinks {
  readonly input: AsyncIterable<Buffer>;
  readonly log: JobLog;
  /** Sends a line that begins with `reporter:` to Hadoop. */
  tell(line: string): void;
  /** The job's settings as Hadoop passes them, with `_` for each dot. */
  readonly env: Readonly<Record<string, string | undefined>>;
  send(block: WrittenBlock, address?: Address): Promise<void>;
}

/**
 * The value of `Block.read` that marks an empty dummy block. Reduce tasks are sent one, because Hadoop
 * ignores the output of a reduce task that received no block.
 */
const noRead = 255;
/** When a job is restarted, Hadoop numbers its attempts from the next thousand. */
const attemptsPerStart = 1_000;
/** How often a task reports its status, because Hadoop ends a task that is silent for minutes. */
const statusIntervalMs = 5_000;

export async function runStreaming(order: StreamingOrder, links: StreamingLinks): Promise<void> {
  const { folder, part, stage } = order;
  const { input, env, send } = links;
  const id = Number(env["mapreduce_task_attempt_id"]?.split("_").at(-1) ?? 0);
  const attempt = { folder, attempt: (id % attemptsPerStart) + 1, id };
  const index = Number(env["mapreduce_task_partition"]);
  if (part === "reduce") {
    await runAndTell({ ...attempt, stage: Number(stage), task: index }, sentBlocks(input), send, links);
    return;
  }
  const reader = new JobFolder(folder).order.stages.find(({ id: each }) => String(each) === stage);
  if (reader !== undefined && index === 0) await wake(reader, send);
  const sendFrom = async (from: number, block: WrittenBlock): Promise<void> => {
    if (reader === undefined) await send(block);
    else for (const address of addressesOf(block, from, reader)) await send(block, address);
  };
  if (part === "pass") {
    const from = storedStageOf(env["mapreduce_map_input_file"] ?? "");
    for await (const block of readBlocks(input)) await sendFrom(from, block);
    return;
  }
  const line = await text(input);
  if (line.trim() === "") return;
  const [from = 0, task = 0] = line.split(" ").map(Number);
  await runAndTell({ ...attempt, stage: from, task }, noBlocks(), (block) => sendFrom(from, block), links);
}

/** Runs a task, and reports its progress and counters to Hadoop. */
async function runAndTell(
  order: TaskOrder,
  blocks: AsyncIterable<Block>,
  send: TaskLinks["send"],
  { log, tell }: StreamingLinks,
): Promise<void> {
  let toldMs = 0;
  const onProgress: TaskLinks["onProgress"] = ({ recordsIn }) => {
    if (Date.now() - toldMs < statusIntervalMs) return;
    toldMs = Date.now();
    tell(`reporter:status:${recordsIn} records read`);
  };
  const counters = await runProgram(order, { blocks, send, log, onProgress });
  for (const [name, value] of Object.entries(counters))
    tell(`reporter:counter:Fanfold,${name.replaceAll(/[,\n]/g, " ")},${Math.trunc(value)}`);
}

/** The tasks of `reader` that read a block of the stage `from`. */
function* addressesOf(
  { route }: Pick<WrittenBlock, "route">,
  from: number,
  { reads, tasks }: EngineStage,
): Generator<Address> {
  for (const [read, { stage, first, routes, isForAll }] of reads.entries()) {
    if (stage !== from || route < first || route >= first + routes) continue;
    if (!isForAll && route - first < tasks) yield { read, task: route - first };
    for (let task = 0; isForAll && task < tasks; task += 1) yield { read, task };
  }
}

/** Returns the stage that wrote a file of stored blocks. The file's folder is named by the stage's number. */
function storedStageOf(file: string): number {
  return Number(file.split("/").at(-2));
}

async function wake({ tasks }: EngineStage, send: StreamingLinks["send"]): Promise<void> {
  const nothing = { route: 0, task: 0, offset: 0, total: 0, bytes: Buffer.alloc(0) };
  for (let task = 0; task < tasks; task += 1) await send(nothing, { read: noRead, task });
}

async function* sentBlocks(input: AsyncIterable<Buffer>): AsyncGenerator<Block> {
  for await (const block of readBlocks(input)) if (block.read !== noRead) yield block;
}

async function* noBlocks(): AsyncGenerator<Block> {
  // A map task reads no blocks.
}
