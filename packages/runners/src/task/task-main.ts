/**
 * The program that other engines start for each task: `node task.mjs FOLDER STAGE TASK ATTEMPT
 * ID`, or for Hadoop Streaming `node task.mjs FOLDER PART STAGE`. Before the tasks, `node task.mjs FOLDER
 * probe` checks the machine, and prints the reason if it cannot run them.
 */

import { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { Worker } from "node:worker_threads";
import { FanfoldError, type JobLog } from "@fanfold/job";
import { registerTableKinds } from "@fanfold/worker";
import { type Address, encodeBlock, readBlocks, type WrittenBlock } from "../blocks.js";
import { formatLine } from "../engine-lines.js";
import { JobFolder } from "../job-folder.js";
import { childPart, serveParent } from "./child-task.js";
import { probe } from "./probe.js";
import { runProgram } from "./run-program.js";
import { isStreamingPart, runStreaming } from "./streaming.js";

registerTableKinds();

const parentCheckMs = 1_000;
/** They let `fanfold_task.py` tell an error from a crash. */
const exitCodes = { failed: 65, fallsBack: 66 } as const;

const [folder = "", first = "", ...rest] = process.argv.slice(2);

process.setSourceMapsEnabled(true);
watchParent();

// Blocks go to the descriptor that the engine names, or else to standard output, which programs that the job starts
// can write to as well. An `fs` stream cannot be used, because it would fail on a slow reader.
const blocksFd = process.env["FANFOLD_BLOCKS_FD"];
const blocksOut =
  blocksFd === undefined ? process.stdout : new Socket({ fd: Number(blocksFd), readable: false });
const writeBlocks = blocksOut.write.bind(blocksOut);
// A child's standard output has no blocks, and its parent quotes only its standard error.
if (first !== childPart)
  process.stdout.write = process.stderr.write.bind(process.stderr) as typeof process.stdout.write;

const links = {
  send: (block: WrittenBlock, address?: Address): Promise<void> => print(encodeBlock(block, address)),
  log: jobLog(),
};

// The engine would take the exit code 0 for a finished task.
process.on("exit", failIfUnfinished);

run().then(
  () => process.off("exit", failIfUnfinished).exit(0),
  (thrown: unknown) => {
    const fallsBack = thrown instanceof FanfoldError && thrown.details["fallsBack"] === true;
    if (!fallsBack) console.error(thrown);
    process.exit(fallsBack ? exitCodes.fallsBack : exitCodes.failed);
  },
);

function failIfUnfinished(code: number): void {
  if (code !== 0 || first === childPart) return;
  console.error(
    "The process ended before its task: the job called process.exit(), or awaits what never happens.",
  );
  process.exitCode = 1;
}

async function run(): Promise<void> {
  if (first === childPart) return serveParent(jobLog);
  if (first === "probe") {
    // Hadoop fails a task that ends before it has taken its input.
    await text(process.stdin);
    const problem = await probe(new JobFolder(folder).job);
    return problem === undefined ? undefined : print(formatLine({ kind: "refusal", text: problem }));
  }
  if (isStreamingPart(first)) {
    const tell = (line: string): void => void process.stderr.write(`${line}\n`);
    const order = { folder, part: first, stage: rest[0] ?? "" };
    return runStreaming(order, { ...links, input: process.stdin, env: process.env, tell });
  }
  const [stage = 0, task = 0, attempt = 1, id = 1] = [first, ...rest].map(Number);
  const order = { folder, stage, task, attempt, id };
  await runProgram(order, { ...links, blocks: readBlocks(process.stdin), onProgress: () => undefined });
}

function print(data: Uint8Array | string): Promise<void> {
  return new Promise((resolve, reject) => {
    writeBlocks(data, (error) => (error ? reject(error) : resolve()));
  });
}

function jobLog(onLine?: () => void): JobLog {
  const write =
    (level: string) =>
    (message: string, fields?: Readonly<Record<string, unknown>>): void => {
      process.stderr.write(
        `${level}: ${message}${fields === undefined ? "" : ` ${JSON.stringify(fields)}`}\n`,
      );
      onLine?.();
    };
  return { debug: write("debug"), info: write("info"), warn: write("warn"), error: write("error") };
}

/**
 * Ends this process when its parent is gone. An engine that abandons a task does not always end its
 * processes, and user code may never return.
 */
function watchParent(): void {
  const source = `
    const { workerData } = require("node:worker_threads");
    setInterval(() => {
      if (process.ppid === workerData.parent) return;
      try {
        if (workerData.dir) require("node:fs").rmSync(workerData.dir, { recursive: true, force: true });
      } finally {
        process.kill(workerData.target, "SIGKILL");
      }
    }, workerData.intervalMs);
  `;
  // A child leads a process group, which ends with it.
  const target = first === childPart ? -process.pid : process.pid;
  const dir = first === childPart ? undefined : process.env["FANFOLD_TASK_DIR"];
  const workerData = { parent: process.ppid, target, dir, intervalMs: parentCheckMs };
  new Worker(source, { eval: true, workerData }).unref();
}
