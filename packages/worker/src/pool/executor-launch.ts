/** Spawns executor processes. The command loads this file before its other code, so it imports almost nothing. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { withoutOwnVariables } from "../executor-environment.js";
import { executorMain, existingFolder } from "../executor-program.js";
import { inOwnGroup } from "../process-group.js";

export interface Launch {
  /** Working directory of user code. */
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Extra flags for Node, e.g. `--max-old-space-size=4096`. */
  readonly nodeFlags: readonly string[];
  /** The memory limit, including heap and buffers. */
  readonly bytesMax?: number | undefined;
}

/** Returns V8's heap limit in megabytes. Near this limit, V8 collects more aggressively before it fails. */
export function heapLimitOf(bytesMax: number): number {
  return Math.max(16, Math.floor(bytesMax / 2 ** 20));
}

/** Bun and Deno do not take V8's flags. */
const isNode: boolean = (process.versions["bun"] ?? process.versions["deno"]) === undefined;

export function launch(
  { nodeFlags, bytesMax, cwd, env }: Launch,
  hasProfiler = false,
): ChildProcessWithoutNullStreams {
  const hasOwnSizes = /(?:space|heap).size/.test(`${nodeFlags} ${env["NODE_OPTIONS"]}`);
  // With the default size of the young generation, an executor takes 100 MiB more. The program's loader resets the flag.
  const young = isNode && !hasOwnSizes ? ["--max-semi-space-size=16"] : [];
  const sizes = bytesMax === undefined ? young : [`--max-old-space-size=${heapLimitOf(bytesMax)}`];
  // V8 aborts the process if a running collection flushes bytecode while a profile starts.
  const profiling = isNode && hasProfiler ? ["--no-flush-bytecode"] : [];
  return spawn(process.execPath, [...profiling, ...nodeFlags, ...sizes, executorMain], {
    ...inOwnGroup,
    cwd: existingFolder(cwd),
    env,
    stdio: hasProfiler ? ["pipe", "pipe", "pipe", "pipe", "pipe"] : ["pipe", "pipe", "pipe"],
  });
}

interface EarlyExecutor {
  readonly child: ChildProcessWithoutNullStreams;
  /** The options that the process was launched with, as JSON. */
  readonly launched: string;
}

/**
 * Holds the executor that was started early. It is a global, because one bundle starts the executor and
 * another adopts it, and each has its own copy of this module.
 */
const shared = globalThis as { fanfoldEarlyExecutor?: EarlyExecutor };

/**
 * Starts one executor for the next call of `launchAhead` to adopt. If none does, it ends with this process.
 */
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
  // The early executor is unusable if an option or a configuration file has changed the directory or
  // environment since.
  const children = count > 0 && early?.launched === JSON.stringify(options) ? [early.child] : [];
  if (children.length === 0) early?.child.kill("SIGKILL");
  while (children.length < count) children.push(launchUnwatched(options));
  return children;
}

function localLaunch(): Launch {
  return { cwd: process.cwd(), env: withoutOwnVariables(process.env), nodeFlags: [] };
}

/** Starts a process and ignores spawn errors. The code that adopts it later detects a failed start. */
function launchUnwatched(options: Launch): ChildProcessWithoutNullStreams {
  return launch(options).on("error", () => undefined);
}
