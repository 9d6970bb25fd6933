/**
 * Where user code was when its process died: noted in a file before each record, and read by the daemon afterwards.
 * The file is written by plain system calls, so that what was noted outlives a crash of the process. Done only when an
 * earlier attempt has died without a word, since it costs a system call a record. (The "last gasp" packet of Dean and
 * Ghemawat, OSDI 2004, section 4.6, for processes that have no time to gasp.)
 */
import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { type AttemptOptions, printKey } from "@fanfold/dataflow";
import type { ErrorDetails, MapContext } from "@fanfold/job";

const fileName = "at-record";

type UserFunction = (...given: readonly unknown[]) => unknown;

/** The executor's end: returns the task with a `map` or `reduce` that notes what it is about to be given. */
export function traced<Task extends Pick<AttemptOptions, "program" | "workDir">>(task: Task): Task {
  const { program, workDir } = task;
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
    // Without its mapper, a program is not left to kernels.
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

/** An executor runs one attempt at a time, and one trace. */
let openFile: number | undefined;

/** Writes each note over the one before, with what is left of that blanked out. */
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

/** The daemon's end; `undefined` when nothing was noted, or not to the end. */
export function readRecordTrace(workDir: string): ErrorDetails | undefined {
  try {
    return JSON.parse(readFileSync(join(workDir, fileName), "utf8")) as ErrorDetails;
  } catch {
    return undefined;
  }
}

/** For the end of a message. */
export function recordText(details: ErrorDetails | undefined): string {
  if (details === undefined) return "";
  const { path, offset, key } = details as { readonly [name: string]: unknown };
  return path === undefined ? `, at key ${key}` : `, at record ${path} byte ${offset}`;
}
