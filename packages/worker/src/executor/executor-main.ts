/**
 * Starts an executor process: reads the daemon's address from standard input, and works for the daemon until it is
 * gone.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Worker } from "node:worker_threads";
import { noteOwnResources, provideChains } from "@fanfold/dataflow";
import { setStepProgress } from "@fanfold/job";
import {
  type DaemonToExecutor,
  type ExecutorToDaemon,
  executorCodec,
  frameBytesMax,
} from "@fanfold/protocol";
import { noteGlobals, useTempFolder } from "@fanfold/reuse";
import { provideInputFiles } from "@fanfold/tables";
import { joiningPages, type Link, securedBy, systemSurroundings } from "@fanfold/transport";
import type { PrintedBytes } from "../printed-lines.js";
import { inOwnGroup } from "../process-group.js";
import { startSideThread, watchStorageCalls } from "../watched-files.js";
import { type InspectionOrder, performInspection } from "./code-inspection.js";
import { reportOf } from "./error-report.js";
import { Executor, ownMeans } from "./executor.js";
import type { ExecutorHandshake } from "./executor-handshake.js";
import { HeapCollector } from "./heap-collector.js";
import { type OpeningOrder, performOpening } from "./job-opening.js";
import { limitMemory } from "./memory-guard.js";
import { performSinkStep, type SinkStepOrder } from "./sink-step.js";
import { progressToParent, type UserAnswer } from "./user-process.js";

// Enable source maps, so that errors in user code name the user's own file and line.
process.setSourceMapsEnabled(true);
// Ignore Ctrl-C, which a console on Windows sends to all its processes. The `fanfold` command handles it.
process.on("SIGINT", () => undefined);

const parentCheckMs = 1_000;
/** How often a task asks whether its database is working. All tasks may do so, and each check takes a connection. */
const serverCheckMs = 60_000;

goFirstWhenMemoryRunsOut();
noteWorkingDirectory();
// Every job needs Node's module loader and its clock, so load them while the worker is still starting.
const clockModule: string = "node:perf_hooks";
void import(clockModule);

const input = createInterface({ input: process.stdin });
// The worker is gone, so nobody else may be left to end the programs that user code has started.
input.on("close", () => (inOwnGroup.detached ? process.kill(-process.pid, "SIGKILL") : process.exit(0)));
input.once("line", (line) => {
  const handshake = JSON.parse(line) as ExecutorHandshake | SinkStepOrder | OpeningOrder | InspectionOrder;
  if ("reportsHangs" in handshake && handshake.reportsHangs === true)
    startSideThread({ calls: watchStorageCalls() });
  const tell = (message: object): void => void process.send?.(message);
  if ("sinkStep" in handshake || "opensJob" in handshake)
    setStepProgress(progressToParent(systemSurroundings.clock, tell));
  if ("sinkStep" in handshake) {
    void answer(performSinkStep(handshake, tell));
    return;
  }
  if ("opensJob" in handshake) {
    void answer(performOpening(handshake, (progress) => tell({ progress })));
    return;
  }
  if ("inspects" in handshake) {
    void answer(performInspection(handshake));
    return;
  }
  serve(handshake).catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
});

/**
 * Sends the result of `work` to the parent and exits. For processes that were started for one piece of work.
 */
async function answer(work: Promise<UserAnswer>): Promise<void> {
  watchParent();
  const told = await work.catch((thrown: unknown) => ({ error: reportOf(thrown) }));
  process.send?.(told, () => process.exit(0));
}

/** Node caches the answer of `process.cwd()`, which otherwise throws if the folder is removed while a spare waits. */
function noteWorkingDirectory(): void {
  try {
    process.cwd();
  } catch {
    process.chdir("/");
  }
}

/**
 * Makes this process the preferred victim of Linux's out-of-memory killer. A task can run again, so it should
 * be killed before a daemon.
 */
function goFirstWhenMemoryRunsOut(): void {
  try {
    // The highest value is 1,000, at which a process is killed before all others.
    writeFileSync("/proc/self/oom_score_adj", "500");
  } catch {
    // The system is not Linux, or does not allow it.
  }
}

/**
 * Writes each printed line before the user's code continues, as for a file or a terminal. A pipe would keep it until
 * the next turn of the event loop, and lose it if the process dies.
 */
function blockOnPrinting(): void {
  for (const stream of [process.stdout, process.stderr]) {
    const { _handle: handle } = stream as { readonly _handle?: { setBlocking?(isBlocking: boolean): void } };
    handle?.setBlocking?.(true);
  }
}

/**
 * If user code never returns, this thread cannot notice that the worker is gone. So another thread watches the
 * worker, and ends the process.
 */
function watchParent(): void {
  const source = `
    const { workerData } = require("node:worker_threads");
    setInterval(() => {
      if (process.ppid !== workerData.parent) process.kill(workerData.target, "SIGKILL");
    }, workerData.intervalMs);
  `;
  const workerData = {
    parent: process.ppid,
    target: inOwnGroup.detached ? -process.pid : process.pid,
    intervalMs: parentCheckMs,
  };
  new Worker(source, { eval: true, workerData, resourceLimits: { maxOldGenerationSizeMb: 8 } }).unref();
}

let executor: Executor | undefined;

process.on("unhandledRejection", (thrown) => blame(thrown));
process.on("uncaughtException", (thrown) => blame(thrown));

function blame(thrown: unknown): void {
  if (executor !== undefined) {
    executor.blame(thrown);
    return;
  }
  console.error(thrown);
  process.exit(1);
}

function createTempFolder(dir: string): void {
  useTempFolder(dir);
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
  } catch {
    // The disk may be full. The attempts that need it report that.
  }
}

async function serve(handshake: ExecutorHandshake): Promise<void> {
  const { url, path, token, tlsCa: ca, tempDir, profilerFd } = handshake;
  const calls = profilerFd === undefined ? undefined : watchStorageCalls();
  if (tempDir !== undefined) createTempFolder(tempDir);
  // User code runs in this process. So it gets the certificate authority to verify other nodes, but no
  // private key.
  const { network } = ca === undefined ? systemSurroundings : securedBy({ ca }, systemSurroundings);
  const own = ca === undefined ? {} : { tls: { ca, isSameHost: true } };
  const link: Link<ExecutorToDaemon> = await network.dial<DaemonToExecutor, ExecutorToDaemon>(
    { url, path, token, frameBytesMax, ...own },
    executorCodec,
    joiningPages(
      executorCodec,
      {
        onMessage: (message) => executor?.take(message),
        onClose: (reason) => {
          console.error(`The connection to the worker was closed: ${reason}`);
          process.exit(1);
        },
      },
      (reason) => link.close(reason),
    ),
  );
  blockOnPrinting();
  noteOwnResources();
  // Before the globals are noted, so that it does not count as a change by the job.
  provideInputFiles();
  provideChains();
  setStepProgress({ intervalMs: serverCheckMs, note: () => executor?.showLife() });
  noteGlobals();
  const replaced = (): void => {
    // Exit once the daemon has received the last message. The daemon then starts another executor.
    void link.drained(0).then(() => process.exit(1));
  };
  const heap = new HeapCollector(systemSurroundings.clock);
  // Bun and Deno do not count written bytes.
  const printedBytes = (): PrintedBytes => ({
    stdout: process.stdout.bytesWritten ?? 0,
    stderr: process.stderr.bytesWritten ?? 0,
  });
  executor = new Executor(link, replaced, {
    printedBytes,
    ...ownMeans,
    network,
    tidy: () => heap.tidy(),
    limitMemory,
    recordCode,
    exitsWhenTainted: true,
  });
  link.send({ type: "ready", executorId: handshake.executorId });
  if (calls !== undefined)
    startSideThread({
      calls,
      profiler: { fd: profilerFd!, ownRoot: new URL("../../../../", import.meta.url).href },
    });
  // Start the watcher thread after asking for the first task, because starting a thread is slow.
  if (handshake.isGuarded !== true) setImmediate(watchParent);
}

const recorded = new Set<string>();

/** Keeps the code that V8 has compiled for later executors, unless one has done so after such work. */
function recordCode(use: string): void {
  if (recorded.has(use)) return;
  recorded.add(use);
  (Reflect.get(process, Symbol.for("fanfold.recordCode")) as ((use: string) => void) | undefined)?.(use);
}
