/**
 * Runs one executor: a child process for user code. It is the only part of a worker that user code can crash.
 *
 * The executor reads the daemon's address and its secret from standard input, so neither appears in its
 * arguments or environment. It exits when standard input closes, which happens when the worker is gone.
 */

import type { ChildProcess, ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import type { Duplex } from "node:stream";
import { systemSurroundings } from "@fanfold/transport";
import type { ExecutorHandshake } from "../executor/executor-handshake.js";
import { listenForHangs } from "../hanging-processes.js";
import { type PrintedBytes, PrintedLines } from "../printed-lines.js";
import { killGroup, whenGroupEnded } from "../process-group.js";
import { ExecutorGuard } from "./executor-guard.js";
import { heapLimitOf, type Launch, launch, launchAhead } from "./executor-launch.js";
import { descendantsOf, rssOf } from "./host-load.js";
import { ProfilerPipe } from "./profiler-pipe.js";

export interface ExecutorProcessOptions extends Launch {
  readonly handshake: Omit<ExecutorHandshake, "isGuarded" | "profilerFd">;
}

export interface ExecutorProcessHandlers {
  /** A line that user code printed. */
  onPrinted(stream: "stdout" | "stderr", line: string): void;
  /** Called repeatedly while the process is within its memory limit, but not together with its programs. */
  onOverLimit?(how: string): void;
  /**
   * Called exactly once, when the process and its output have ended. `how` reads like "exited with code 1".
   */
  onExit(how: string): void;
}

/** The interval between checks of an executor's memory. A loop can fill a gigabyte in this time. */
const memoryCheckMs = 200;
/** The memory that Node itself uses before any user code runs. It is added to the limit. */
const ownBytes: number = 96 * 1024 * 1024;

/** Guards all executors and storage processes of this process. */
export const guard: ExecutorGuard = new ExecutorGuard();
const exits = new Set<Promise<void>>();
/** The longest wait for a killed executor. A process that is blocked on a disk does not exit. */
const exitWaitMs = 1_000;

/**
 * Waits until the executors that this process has killed have exited. Only then does the system count their
 * CPU time as that of this process's children.
 */
export async function executorsEnded(): Promise<void> {
  await Promise.race([Promise.all(exits), once(AbortSignal.timeout(exitWaitMs), "abort")]);
}

export function startExecutorProcess(
  options: ExecutorProcessOptions,
  handlers: ExecutorProcessHandlers,
): ExecutorProcess {
  return new ExecutorProcess(launch(options), options, handlers);
}

const profilerFd = 3;

/** Starts an executor with a sleeping profiler thread. An embedded cluster has no use for one, since nobody can ask it. */
export function startProfilableExecutor(
  options: ExecutorProcessOptions,
  handlers: ExecutorProcessHandlers,
): ExecutorProcess {
  return new ExecutorProcess(launch(options, true), options, handlers);
}

/**
 * Starts executors before their worker listens, and sends them their handshake later. This saves time,
 * because Node takes as long to start as a small cluster does.
 */
export class ExecutorsAhead {
  readonly #children: ChildProcessWithoutNullStreams[];

  constructor(count: number) {
    this.#children = launchAhead(count);
  }

  /**
   * Adopts a process that was started in advance. Use it only for a worker with the default executor options.
   */
  readonly startExecutor = (
    options: ExecutorProcessOptions,
    handlers: ExecutorProcessHandlers,
  ): ExecutorProcess => {
    const child = this.#children.shift();
    // The process failed to start or exited unobserved. Starting another one reveals the reason.
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null)
      return startExecutorProcess(options, handlers);
    return new ExecutorProcess(child, options, handlers);
  };

  /** Kills the processes that no worker has adopted. */
  end(): void {
    for (const child of this.#children.splice(0)) child.kill("SIGKILL");
  }
}

/** Watches the resident size, because V8's heap limit covers neither buffers nor other programs. */
function watchMemory(
  pid: number | undefined,
  bytesMax: number | undefined,
  onOver: Readonly<Record<"alone" | "withPrograms", (how: string) => void>>,
): NodeJS.Timeout | undefined {
  if (pid === undefined || bytesMax === undefined) return undefined;
  const used = (bytes: number): string =>
    `used ${Math.round(bytes / 2 ** 20)} MiB of memory, more than its limit of ${heapLimitOf(bytesMax)} MiB`;
  let earlierBytes = 0;
  return setInterval(() => {
    const bytes = rssOf(pid);
    const allBytes = descendantsOf(pid).reduce((sum, each) => sum + rssOf(each), bytes);
    if (bytes > bytesMax + ownBytes) onOver.alone(used(bytes));
    // One check is not enough: between fork and exec, a child seems as large as its parent.
    else if (Math.min(allBytes, earlierBytes) > bytesMax + ownBytes) onOver.withPrograms(used(allBytes));
    earlierBytes = allBytes;
  }, memoryCheckMs).unref();
}

class ExecutorProcess {
  readonly profiler: ProfilerPipe | undefined;
  readonly #child: ChildProcess;
  readonly #printed: PrintedLines;
  #hasEnded = false;

  constructor(
    child: ChildProcessWithoutNullStreams,
    { bytesMax, handshake }: ExecutorProcessOptions,
    handlers: ExecutorProcessHandlers,
  ) {
    this.#child = child;
    this.#printed = new PrintedLines((stream, line) => handlers.onPrinted(stream, line));
    let wasTooLarge: string | undefined;
    const watch = watchMemory(child.pid, bytesMax, {
      alone: (how) => {
        wasTooLarge = `was killed because it ${how}`;
        this.kill();
      },
      withPrograms: (how) => handlers.onOverLimit?.(how),
    });
    const ended = (how: string): void => {
      if (this.#hasEnded) return;
      this.#hasEnded = true;
      clearInterval(watch);
      this.#printed.end();
      handlers.onExit(wasTooLarge ?? how);
    };
    const { pid } = child;
    if (pid !== undefined) {
      guard.add(pid);
      const exit = new Promise<void>((resolve) => child.once("exit", () => resolve())).then(() => {
        exits.delete(exit);
      });
      exits.add(exit);
      child.once("exit", () => guard.remove(pid));
    }
    child.once("error", (error) => ended(`could not be started: ${error.message}`));
    whenGroupEnded(child, systemSurroundings, ended);
    child.stdin.on("error", () => {
      // Ignore a write error. It means that the executor died before it read its handshake, which the `close`
      // event reports.
    });
    listenForHangs(child);
    const pipe = child.stdio[profilerFd] as Duplex | undefined;
    this.profiler = pipe && new ProfilerPipe(pipe);
    const greeting: ExecutorHandshake = {
      ...handshake,
      isGuarded: guard.isPossible,
      ...(pipe && { profilerFd }),
    };
    child.stdin.write(`${JSON.stringify(greeting)}\n`);
    child.stdout.on("data", (chunk: Buffer) => this.#printed.add("stdout", chunk));
    child.stderr.on("data", (chunk: Buffer) => this.#printed.add("stderr", chunk));
  }

  /** Calls `then` once this many bytes of output have arrived, or the process has ended. */
  whenPrinted(bytes: PrintedBytes, then: () => void): void {
    if (this.#hasEnded) then();
    else this.#printed.await(bytes, then);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  kill(): void {
    killGroup(this.#child);
  }
}
