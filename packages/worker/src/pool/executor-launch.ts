/** Spawns executor processes. The command loads this file before its other code, so it imports almost nothing. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { withoutOwnVariables } from "../executor-environment.js";

export interface Launch {
  /** Working directory of user code. */
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Extra flags for Node, e.g. `--max-old-space-size=4096`. */
  readonly nodeFlags: readonly string[];
  /** Memory that it may take, heap and buffers together. */
  readonly bytesMax?: number | undefined;
}

/** The executor as one file, made by the build's last step: it starts in half the time. */
const executorMain: string = fileURLToPath(import.meta.resolve("@fanfold/worker/executor"));

/** In megabytes. V8 collects harder before it gives up. */
export function heapLimitOf(bytesMax: number): number {
  return Math.max(16, Math.floor(bytesMax / 2 ** 20));
}

/** Returns the flags that V8 reads only as it starts. Bun and Deno do not take them. */
function engineFlags(hasProfiler: boolean): readonly string[] {
  const { node, bun, deno } = process.versions;
  if (bun !== undefined || deno !== undefined) return [];
  // V8 aborts the process if a collection that is under way drops bytecode while a profile begins. The build records compiled
  // code with this flag and without, since V8 takes code only with the flags that it was made by.
  const flags = hasProfiler ? ["--no-flush-bytecode"] : [];
  // All cores run tasks, so a compiler thread only takes turns with a task that runs slow code meanwhile. From Node 22 on, V8 has a
  // faster compiler for that time.
  return Number.parseInt(node, 10) < 22 ? [...flags, "--no-concurrent-recompilation"] : flags;
}

export function launch(
  { nodeFlags, bytesMax, cwd, env }: Launch,
  hasProfiler = false,
): ChildProcessWithoutNullStreams {
  const flags = bytesMax === undefined ? [] : [`--max-old-space-size=${heapLimitOf(bytesMax)}`];
  return spawn(process.execPath, [...engineFlags(hasProfiler), ...nodeFlags, ...flags, executorMain], {
    cwd,
    env,
    stdio: hasProfiler ? ["pipe", "pipe", "pipe", "pipe"] : ["pipe", "pipe", "pipe"],
  });
}

interface EarlyExecutor {
  readonly child: ChildProcessWithoutNullStreams;
  /** Its `Launch`, as JSON. */
  readonly launched: string;
}

/** The early executor is started by one bundle and taken by another, which has its own copy of this module. */
const shared = globalThis as { fanfoldEarlyExecutor?: EarlyExecutor };

/** Starts one executor for the next `launchAhead`. It ends with this process if nobody takes it. */
export function startExecutorEarly(): void {
  const options = localLaunch();
  shared.fanfoldEarlyExecutor = { child: launchUnwatched(options), launched: JSON.stringify(options) };
  process.once("exit", () => shared.fanfoldEarlyExecutor?.child.kill("SIGKILL"));
}

/** Returns `count` executors with the working directory and the environment that this process has now. */
export function launchAhead(count: number): ChildProcessWithoutNullStreams[] {
  const options = localLaunch();
  const early = shared.fanfoldEarlyExecutor;
  delete shared.fanfoldEarlyExecutor;
  // An option or a configuration file may have changed them since.
  const children = count > 0 && early?.launched === JSON.stringify(options) ? [early.child] : [];
  if (children.length === 0) early?.child.kill("SIGKILL");
  while (children.length < count) children.push(launchUnwatched(options));
  return children;
}

function localLaunch(): Launch {
  return { cwd: process.cwd(), env: withoutOwnVariables(process.env), nodeFlags: [] };
}

/** Whoever takes the process later sees if it could not be started. */
function launchUnwatched(options: Launch): ChildProcessWithoutNullStreams {
  return launch(options).on("error", () => undefined);
}
