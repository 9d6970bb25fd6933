/**
 * Starts the command or an executor. The build makes this file one with the program's name in it, and puts it beside the
 * program.
 */
import { join } from "node:path";
import { runCached } from "./cached-program.js";

declare const fanfoldProgram: string;

/** The flags with which `executor-launch.ts` starts an executor. */
const heapFlag = /^--max-semi-space-size=/;
const compilerFlag = /^--no-flush-bytecode$/;

const path = join(__dirname, fanfoldProgram);
const imports = (name: string): Promise<unknown> => import(name);

if ("bun" in process.versions || "deno" in process.versions) {
  Object.defineProperty(globalThis, "fanfoldImport", { value: imports });
  require(path);
} else {
  forgetHeapSizes();
  hideEngineFlags();
  // The name has no folder, so that all installations of a build share their code.
  runCached({ path, filename: `fanfold/${fanfoldProgram}`, imports }, (value) =>
    Object.defineProperty(process, Symbol.for("fanfold.recordCode"), { value }),
  );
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
