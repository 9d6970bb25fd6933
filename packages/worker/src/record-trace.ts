/**
 * Finds out which record user code was processing when its process died. The executor notes each record in a
 * file before the call, and the daemon reads the file afterwards. Writes are unbuffered, so that they survive
 * a crash. Since that costs one system call per record, tracing is used only after an earlier attempt has
 * died without a report. (Compare the "last gasp" packet of Dean and Ghemawat, OSDI 2004, section 4.6, which
 * needs a process that can still send one.)
 */
import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { type AttemptOptions, printKey } from "@fanfold/dataflow";
import type { ErrorDetails, MapContext } from "@fanfold/job";

const fileName = "at-record";

type UserFunction = (...given: readonly unknown[]) => unknown;

/**
 * Wraps the task's `map` or `reduce` so that it notes each record or key before the call. Runs in the
 * executor.
 */
export function traced<Task extends Pick<AttemptOptions, "program">>(task: Task, workDir: string): Task {
  const { program } = task;
  const note = notesIn(join(workDir, fileName));
  if (program.kind === "map") {
    const open: typeof program.open = (running) => {
      const chain = program.open(running);
      const map: UserFunction = (record, emit, context) => {
        const { path, offset } = (context as MapContext<unknown>).split;
        note({ function: "map", path, offset });
        return (chain.map as UserFunction)(record, emit, context);
      };
      return { ...chain, map: map as typeof chain.map };
    };
    // Removing `map` keeps the program from running in kernels, which would bypass the wrapper.
    return { ...task, program: { ...program, map: undefined, open } };
  }
  const open: typeof program.open = (running) => {
    const chain = program.open(running);
    const reduce: UserFunction = (key, ...rest) => {
      note({ function: "reduce", key: printKey(key) });
      return (chain.reduce as UserFunction)(key, ...rest);
    };
    return chain.reduce === undefined ? chain : { ...chain, reduce };
  };
  return { ...task, program: { ...program, open } };
}

/** The current trace file. An executor runs one attempt at a time, so one is enough. */
let openFile: number | undefined;

/** Returns a function that overwrites the previous note, padding with spaces if the new one is shorter. */
function notesIn(path: string): (note: ErrorDetails) => void {
  if (openFile !== undefined) closeSync(openFile);
  const file = openSync(path, "w");
  openFile = file;
  let length = 0;
  return (note) => {
    const text = JSON.stringify(note);
    const before = length;
    length = Buffer.byteLength(text);
    const bytes = Buffer.alloc(Math.max(length, before), " ");
    bytes.write(text);
    writeSync(file, bytes, 0, bytes.length, 0);
  };
}

/**
 * Returns the record or key that a dead executor last noted in its trace file; `undefined` if there is none
 * or the entry is incomplete. Runs in the daemon.
 */
export function readRecordTrace(workDir: string): ErrorDetails | undefined {
  try {
    return JSON.parse(readFileSync(join(workDir, fileName), "utf8")) as ErrorDetails;
  } catch {
    return undefined;
  }
}

/** Formats the record or key as a suffix for an error message. */
export function recordText(details: ErrorDetails | undefined): string {
  if (details === undefined) return "";
  const { path, offset, key } = details as { readonly [name: string]: unknown };
  return path === undefined ? `, at key ${key}` : `, at record ${path} byte ${offset}`;
}
