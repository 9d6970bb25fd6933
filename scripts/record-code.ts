/**
 * Loaded by the build ahead of a program (`--require`) that runs a small job: writes down what V8 has compiled for it by
 * then. Executors are killed when they are done, so it is written again and again.
 */
import childProcess, { type SpawnOptions } from "node:child_process";
import { renameSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import v8 from "node:v8";
import type { Script } from "node:vm";

/** Short: the last tasks of a small job take milliseconds. */
const writeEveryMs = 5;

const { setFlagsFromString } = v8;

const startedWithoutFlushing = process.execArgv.includes("--no-flush-bytecode");

/**
 * V8 drops bytecode that has not run for a few collections. That would lose the code of the jobs recorded earlier, and
 * the program's outermost function, without which V8 parses the whole file again.
 */
function keepUnusedCode(isKept: boolean): void {
  if (!startedWithoutFlushing) setFlagsFromString(isKept ? "--no-flush-bytecode" : "--flush-bytecode");
}

// V8 takes code only with the flags that it was made by, and a program is loaded before it can set its own.
// Only the loader's resets go through.
Object.assign(v8, { setFlagsFromString: (flag: string) => flag.endsWith("=0") && setFlagsFromString(flag) });

// For the code of a daemon's executors, those of `fanfold run` get their flag. Node does not take it from `NODE_OPTIONS`.
const executorFlag = process.env["RECORD_EXECUTOR_FLAG"];
if (executorFlag !== undefined) {
  const { spawn } = childProcess;
  Object.assign(childProcess, {
    spawn: (file: string, args: readonly string[], options: SpawnOptions) =>
      spawn(file, file === process.execPath ? [executorFlag, ...args] : args, options),
  });
}

Object.assign(globalThis, {
  fanfoldRecordCode(script: Script, codeFile: string): void {
    const write = (): void => {
      const own = `${codeFile}.${process.pid}`;
      // The code is marked with the current flags, which must be those that the program starts with.
      keepUnusedCode(false);
      const code = script.createCachedData();
      keepUnusedCode(true);
      writeFileSync(own, code);
      renameSync(own, codeFile);
    };
    keepUnusedCode(true);
    // The command ends by itself, and writing takes longer than the time between two writes.
    if (basename(codeFile).startsWith("executor")) setInterval(write, writeEveryMs).unref();
    process.on("exit", write);
  },
});
