/**
 * Starts a program that the build has put into one file, with the code that V8 compiled for it when it was built: half
 * of the time that a bundle takes to load is compiling it. The build makes this file one with the program's name in
 * it and puts it beside the program; in a checkout of this file alone it does nothing.
 *
 * V8 takes the code only in the version and with the flags it was made by. Another version of Node compiles anew, and
 * keeps that by itself where it can (`module.enableCompileCache`, since 22.1).
 */
import { closeSync, openSync, readSync, statSync } from "node:fs";
import * as modules from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";

declare const fanfoldProgram: string;

type Program = (
  exports: object,
  require: NodeJS.Require,
  module: { exports: object },
  filename: string,
  dirname: string,
) => void;

/** Given by `record-code.ts` in a build. */
type Recorder = (script: Script, codeFile: string) => void;

/** The flags with which `executor-launch.ts` starts an executor. */
const heapFlag = /^--(?:initial-old|min-semi|max-semi)-space-size=/;
const compilerFlag = /^--no-(?:concurrent-recompilation|flush-bytecode)$/;

const programFile = join(__dirname, fanfoldProgram);
// The executors of a worker daemon have this flag, and so need code of their own.
const variant = process.execArgv.includes("--no-flush-bytecode") ? ".no-flush" : "";
// The program's name has its content in it: V8 itself would only compare the length.
const codeFile = `${programFile}.${process.version}-${process.arch}${variant}.code`;
const recorder = (globalThis as { fanfoldRecordCode?: Recorder }).fanfoldRecordCode;
const require = modules.createRequire(programFile);

forgetHeapSizes();
hideEngineFlags();
const codeSize = statSync(codeFile, { throwIfNoEntry: false })?.size;
if (codeSize === undefined && recorder === undefined) {
  const cache = modules as { enableCompileCache?: () => void; flushCompileCache?: () => void };
  cache.enableCompileCache?.();
  require(programFile);
  // Node would write the cache at the exit, but executors are killed.
  cache.flushCompileCache?.();
} else {
  const [head, tail] = modules.wrap("|").split("|") as [string, string];
  const size = head.length + statSync(programFile).size + tail.length;
  // For one file after the other: memory that is new takes longer than what is read into it.
  const bytes = Buffer.allocUnsafeSlow(Math.max(size, codeSize ?? 0));
  const script = new Script(readWrapped(bytes, head, tail), {
    // Code that was compiled earlier keeps the name it had then, in stacks too: so it is one that names no machine's folder.
    filename: `fanfold/${fanfoldProgram}`,
    cachedData: readCode(bytes),
  });
  const module = { exports: {} };
  (script.runInThisContext() as Program)(module.exports, require, module, programFile, __dirname);
  recorder?.(script, codeFile);
}

/**
 * Resets the flags for the sizes of an executor's heap. V8 has read them by now, and would refuse all precompiled code
 * while they are set, Node's own too.
 */
function forgetHeapSizes(): void {
  for (const flag of process.execArgv.filter((each) => heapFlag.test(each)))
    (require("node:v8") as typeof import("node:v8")).setFlagsFromString(flag.replace(/=.*/, "=0"));
}

/** Removes the executor's V8 flags from `process.execArgv`, because `new Worker()` rejects them in its `execArgv` option. */
function hideEngineFlags(): void {
  process.execArgv = process.execArgv.filter((flag) => !heapFlag.test(flag) && !compilerFlag.test(flag));
}

/** The program as a function of what a CommonJS module gets. Put together here, since V8 would copy joined strings. */
function readWrapped(bytes: Buffer, head: string, tail: string): string {
  bytes.write(head, "latin1");
  const end = readInto(bytes, head.length, programFile);
  return bytes.toString("latin1", 0, end + bytes.write(tail, end, "latin1"));
}

function readCode(bytes: Buffer): Buffer | undefined {
  try {
    return bytes.subarray(0, readInto(bytes, 0, codeFile));
  } catch {
    return undefined;
  }
}

/** Reads a file to `bytes` from `at` on, and returns where it ends there. */
function readInto(bytes: Buffer, at: number, path: string): number {
  const file = openSync(path, "r");
  try {
    let end = at;
    for (let read = -1; read !== 0; end += read)
      read = readSync(file, bytes, end, bytes.length - end, end - at);
    return end;
  } finally {
    closeSync(file);
  }
}
