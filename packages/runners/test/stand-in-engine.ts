/** An engine in a few lines: does with the tasks of a job what Spark and Hadoop do, accidents included. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { encodeBlock, loopEndRoute, readBlocks } from "../src/blocks.js";
import type { Engine, EngineEnd } from "../src/index.js";
import { JobFolder } from "../src/job-folder.js";

export interface Accidents {
  /** Whose output is lost once, so that the task runs again. */
  readonly loses?: (stage: number, task: number) => boolean;
  /** Blocks come in another order than they were written. */
  readonly mixes?: boolean;
  /** Takes its time between two reads of what a task writes. */
  readonly isSlow?: boolean;
}

const readPauseMs = 5;

/** A block as it goes on: its route, and its bytes behind that. */
interface Moved {
  readonly route: number;
  readonly frame: (read: number) => Buffer;
}

/** Tries of a task, as Spark and Hadoop have them. */
const triesMax = 4;

export function standInEngine({
  loses = () => false,
  mixes = false,
  isSlow = false,
}: Accidents = {}): Engine {
  return {
    name: "The stand-in",
    runsLoops: true,
    check: () => undefined,
    start: (folder) => {
      let isStopped = false;
      const run = runAll(folder, { loses, mixes, isSlow }, () => isStopped);
      const ended = run.then(
        (): EngineEnd => ({ isDone: true, how: "done" }),
        (error: unknown): EngineEnd => ({ isDone: false, how: String(error) }),
      );
      return {
        ended,
        stop: async () => {
          isStopped = true;
          await ended;
        },
      };
    },
  };
}

async function runAll(
  folder: string,
  { loses, mixes, isSlow }: Required<Accidents>,
  isStopped: () => boolean,
): Promise<void> {
  const { program, stages } = new JobFolder(folder).order;
  const written = new Map<number, Moved[]>();
  const ended = new Set<number | undefined>();
  for (const { id, tasks, unless, ...stage } of stages) {
    if (ended.has(unless)) {
      ended.add(id);
      continue;
    }
    const reads = stage.reads.map((read) => ({
      ...read,
      ...[...read.earlier, read].findLast((place) => written.has(place.stage)),
    }));
    const own: Moved[] = [];
    for (let task = 0; task < tasks; task += 1) {
      const given = reads.flatMap(({ stage, first, routes, isForAll }, read) =>
        written
          .get(stage)!
          .filter(({ route }) =>
            isForAll ? route >= first && route < first + routes : route === first + task,
          )
          .map(({ frame }) => frame(read)),
      );
      const input = mixes ? given.toReversed() : given;
      const runOnce = (attempt: number): Promise<Moved[]> =>
        runTask(join(folder, program), [folder, id, task, attempt, attempt], input, isSlow);
      if (loses(id, task)) await runOnce(1);
      own.push(...(await tried(runOnce, loses(id, task) ? 2 : 1, isStopped)));
    }
    written.set(id, own);
    if (own.some(({ route }) => route === loopEndRoute)) ended.add(id);
  }
}

async function tried(
  run: (attempt: number) => Promise<Moved[]>,
  first: number,
  isStopped: () => boolean,
): Promise<Moved[]> {
  for (let attempt = first; ; attempt += 1) {
    try {
      return await run(attempt);
    } catch (error) {
      if (isStopped() || attempt >= triesMax) throw error;
    }
  }
}

async function runTask(
  program: string,
  args: readonly (string | number)[],
  input: readonly Buffer[],
  isSlow: boolean,
): Promise<Moved[]> {
  const child = spawn(process.execPath, [program, ...args.map(String)], {
    stdio: ["pipe", "pipe", "ignore"],
  });
  const ended = once(child, "close");
  child.stdin.on("error", () => undefined);
  child.stdin.end(Buffer.concat(input));
  const moved: Moved[] = [];
  for await (const { route, task, offset, total, bytes } of readBlocks(
    isSlow ? slowly(child.stdout) : child.stdout,
  )) {
    const copy = Buffer.from(bytes);
    moved.push({ route, frame: (read) => marked({ route, task, offset, total, bytes: copy }, read) });
  }
  const [code] = (await ended) as [number | null];
  if (code !== 0) throw new Error(`the task ended with exit code ${code}`);
  return moved;
}

async function* slowly(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    await setTimeout(readPauseMs);
    yield chunk;
  }
}

/** As an engine marks a block for a task with several reads: one byte more behind the key. */
function marked(block: Parameters<typeof encodeBlock>[0], read: number): Buffer {
  const plain = encodeBlock(block);
  const key = plain.readUInt32BE(0);
  const head = Buffer.from(plain.subarray(0, 4 + key));
  head.writeUInt32BE(key + 1, 0);
  return Buffer.concat([head, Buffer.from([read]), plain.subarray(4 + key)]);
}
