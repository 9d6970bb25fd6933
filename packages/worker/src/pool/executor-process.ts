/**
 * One executor: a child process that runs user code, and the only thing of a worker that user code can take down.
 *
 * It is told by its standard input where to dial and with which secret; neither is in its arguments or environment.
 * When the worker is gone, its standard input ends, and it exits.
 */
import type { ChildProcess, ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import type { Duplex } from "node:stream";
import { type PrintedBytes, PrintedLines } from "../printed-lines.js";
import { ExecutorGuard } from "./executor-guard.js";
import { heapLimitOf, type Launch, launch, launchAhead } from "./executor-launch.js";
import { rssOf } from "./host-load.js";
import { ProfilerPipe } from "./profiler-pipe.js";

/** What an executor reads from its standard input, as one line of JSON. */
export interface ExecutorHandshake {
  readonly url: string;
  readonly path: string;
  readonly token: string;
  readonly executorId: string;
  /** The authority of the cluster's certificates, where links are encrypted. */
  readonly tlsCa?: string;
  /** It is ended with its worker, also when that is killed, and need not look for it. */
  readonly isGuarded?: boolean;
  /** The file descriptor of the pipe for its profiler; without one it starts no profiler. */
  readonly profilerFd?: number;
  /** Its folder for temporary files, of user code too. */
  readonly tempDir?: string | undefined;
}

export interface ExecutorProcessOptions extends Launch {
  readonly handshake: Omit<ExecutorHandshake, "isGuarded" | "profilerFd">;
}

export interface ExecutorProcessHandlers {
  /** A line that user code printed. */
  onPrinted(stream: "stdout" | "stderr", line: string): void;
  /** Exactly once, when the process and its output have ended. `how` reads like "exited with code 1". */
  onExit(how: string): void;
}

/** How often an executor's memory is looked at: a loop can fill a gigabyte in this time. */
const memoryCheckMs = 200;
/** What Node itself takes, before user code has done anything. */
const ownBytes: number = 96 * 1024 * 1024;

/** Of all executors of this process. */
const guard: ExecutorGuard = new ExecutorGuard();
const exits = new Set<Promise<void>>();
/** A killed process that waits for a disk does not end. */
const exitWaitMs = 1_000;

/** Waits for the executors that this process has killed. Their CPU time counts as that of its children only then. */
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
 * Executors that start before their worker listens, and get their handshake from it: Node takes as long to start as a small cluster.
 */
export class ExecutorsAhead {
  readonly #children: ChildProcessWithoutNullStreams[];

  constructor(count: number) {
    this.#children = launchAhead(count);
  }

  /** For a worker whose options say nothing of its executors' processes. */
  readonly startExecutor = (
    options: ExecutorProcessOptions,
    handlers: ExecutorProcessHandlers,
  ): ExecutorProcess => {
    const child = this.#children.shift();
    // It could not be started, or has ended while nobody listened: another try tells why.
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null)
      return startExecutorProcess(options, handlers);
    return new ExecutorProcess(child, options, handlers);
  };

  /** Ends those that no worker has taken. */
  end(): void {
    for (const child of this.#children.splice(0)) child.kill("SIGKILL");
  }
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
    // The limit of the heap knows nothing of buffers, so the whole is watched as well.
    const watch =
      bytesMax === undefined
        ? undefined
        : setInterval(() => {
            const bytes = rssOf(child.pid ?? 0);
            if (bytes <= bytesMax + ownBytes) return;
            wasTooLarge = `was killed because it used ${Math.round(bytes / 2 ** 20)} MiB of memory, more than its limit of ${heapLimitOf(bytesMax)} MiB`;
            this.kill();
          }, memoryCheckMs);
    watch?.unref();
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
    child.once("close", (code, signal) =>
      ended(signal === null ? `exited with code ${code}` : endedBy(signal)),
    );
    child.stdin.on("error", () => {
      // The executor died before it read its handshake; `close` tells.
    });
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

  /** Calls `then` once so many bytes have come, or the process has ended. */
  whenPrinted(bytes: PrintedBytes, then: () => void): void {
    if (this.#hasEnded) then();
    else this.#printed.await(bytes, then);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Ends it at once. User code gets no say: it may be the reason. */
  kill(): void {
    if (!this.#hasEnded) this.#child.kill("SIGKILL");
  }
}

/** Whoever is killed cannot say by whom. */
function endedBy(signal: NodeJS.Signals): string {
  const why = signal === "SIGKILL" ? " (possibly by the system's out-of-memory killer)" : "";
  return `was killed by ${signal}${why}`;
}
