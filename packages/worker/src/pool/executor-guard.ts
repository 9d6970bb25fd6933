/**
 * Ends executors whose daemon is gone: killed, it could not end them, and user code that never returns keeps them from
 * seeing that their standard input has ended.
 *
 * A shell waits for the end of a pipe that nobody but this process can write to, and kills those of whom it was told
 * last. A thread in each executor that looks for its parent would do as well, for 50 ms of CPU at the start of each.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";

const shellPath = "/bin/sh";
/** Signals for all of a terminal or a service are for the daemon to act on, and for the shell to see the end of it. */
const script =
  'trap "" HUP INT QUIT TERM; while read -r line; do pids=$line; done; [ -z "$pids" ] || kill -9 $pids';
/** A shell that ends by itself so often does not work here, or somebody keeps killing it. */
const startsMax = 5;

export class ExecutorGuard {
  readonly #pids = new Set<number>();
  #shell: ChildProcess | undefined;
  #starts = 0;

  /** Whether there is a shell. Where not, executors have to look themselves. */
  readonly isPossible: boolean = existsSync(shellPath);

  /** Of the shell, while there is one. */
  get pid(): number | undefined {
    return this.#shell?.pid;
  }

  /** From now on, the process ends with this one. */
  add(pid: number): void {
    this.#pids.add(pid);
    this.#tell();
  }

  /** The process has ended: soon, its number may be another's. */
  remove(pid: number): void {
    if (this.#pids.delete(pid)) this.#tell();
  }

  #tell(): void {
    if (this.#pids.size > 0) this.#shell ??= this.#start();
    this.#shell?.stdin?.write(`${[...this.#pids].join(" ")}\n`);
    if (this.#pids.size > 0) return;
    this.#shell?.stdin?.end();
    this.#shell = undefined;
  }

  #start(): ChildProcess | undefined {
    if (!this.isPossible || this.#starts === startsMax) return undefined;
    this.#starts += 1;
    const shell = spawn(shellPath, ["-c", script], {
      cwd: "/",
      env: {},
      stdio: ["pipe", "ignore", "ignore"],
      detached: true,
    });
    const isGone = (): void => {
      if (this.#shell !== shell) return;
      this.#shell = undefined;
      if (this.#pids.size > 0) this.#tell();
    };
    shell.once("exit", isGone);
    shell.once("error", isGone);
    shell.stdin.on("error", () => {
      // It has ended, which its other events tell.
    });
    // It is no reason for this process to stay.
    shell.unref();
    (shell.stdin as unknown as { unref?(): void }).unref?.();
    return shell;
  }
}
