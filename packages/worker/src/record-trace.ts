/**
 * Finds out which records user code was processing when its process died. The executor notes each record in a
 * file before the call, and the daemon reads the file afterwards. Writes are unbuffered, so that they survive
 * a crash. Since that costs two system calls per record, only async steps are always traced; other tasks are
 * traced after a death. (Compare the "last gasp" packet of Dean and Ghemawat, OSDI 2004, section 4.6, which
 * needs a process that can still send one.)
 */
import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { type AttemptOptions, printKey, printRow, type RowNote } from "@fanfold/dataflow";
import type { ErrorDetails, MapContext } from "@fanfold/job";
import { recordPlace } from "@fanfold/job";

const fileName = "at-record";
const slotBytesLeast = 128;

/** The file of an attempt's notes. Each has a line of its own, which is reused once the note is erased. */
export class RecordTrace {
  #file: number | undefined;
  #end = 0;
  /** The positions of the blank lines, by their length. */
  readonly #free = new Map<number, number[]>();

  constructor(workDir: string) {
    this.#file = openSync(join(workDir, fileName), "w");
  }

  /** Writes a note, and returns a function that erases it. */
  readonly begin = (note: RowNote): (() => void) => {
    const text = JSON.stringify(note);
    const length = Math.max(slotBytesLeast, 2 ** Math.ceil(Math.log2(Buffer.byteLength(text) + 1)));
    const free = this.#free.getOrInsert(length, []);
    const at = free.pop() ?? this.#end;
    this.#end = Math.max(this.#end, at + length);
    this.#write(text, at, length);
    return () => {
      this.#write("", at, length);
      free.push(at);
    };
  };

  /** Calls that outlive their attempt may still erase their notes, which then has no effect. */
  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #write(text: string, at: number, length: number): void {
    if (this.#file === undefined) return;
    const line = Buffer.allocUnsafe(length).fill(" ");
    line.write(text);
    line.write("\n", length - 1);
    try {
      writeSync(this.#file, line, 0, length, at);
    } catch {
      // On a full disk, the task's own files report the error.
    }
  }
}

type UserFunction = (...given: readonly unknown[]) => unknown;

/**
 * Wraps a task's functions so that they note each record, key or row before the call. It serves to name the
 * record in a job that cannot skip it.
 */
export function traced<Task extends Pick<AttemptOptions, "program">>(task: Task, trace: RecordTrace): Task {
  const { program } = task;
  let erase: (() => void) | undefined;
  const noting = <F>(f: F, placeOf: (...given: readonly unknown[]) => ErrorDetails): F => {
    const noted: UserFunction = (...given) => {
      erase?.();
      erase = trace.begin({ ids: [], place: placeOf(...given) });
      return (f as UserFunction)(...given);
    };
    return f === undefined ? f : (noted as F);
  };
  if (program.kind === "map") {
    const open: typeof program.open = (running) => {
      const { loopFor: _, ...chain } = program.open(running);
      const map = noting(chain.map, (_record, _emit, context) => {
        const { path, offset } = (context as MapContext<unknown>).split;
        return { function: "map", path, offset };
      });
      return { ...chain, map };
    };
    // Removing `map` keeps the program from running in kernels, which would bypass the wrapper.
    return { ...task, program: { ...program, map: undefined, open } };
  }
  const atKey = (key: unknown): ErrorDetails => ({ function: "reduce", key: printKey(key) });
  const open: typeof program.open = (running) => {
    const chain = program.open(running);
    const { reduce, push, take, takeShared } = chain;
    if (reduce !== undefined) return { ...chain, reduce: noting(reduce, atKey) };
    return {
      ...chain,
      // Rows that wait in columns would bypass the wrappers.
      pendingObjects: undefined,
      ...(push && { push: noting(push, (row) => ({ function: "reduce", row: printRow(row) })) }),
      ...(take && { take: noting(take, atKey), takeShared: noting(takeShared, atKey) }),
    };
  };
  return { ...task, program: { ...program, open } };
}

/** Returns the notes of an attempt; `undefined` if it has no trace file. */
export function readRecordTrace(workDir: string): readonly RowNote[] | undefined {
  try {
    return readFileSync(join(workDir, fileName), "utf8").split("\n").flatMap(noteIn);
  } catch {
    return undefined;
  }
}

function noteIn(line: string): RowNote | [] {
  try {
    const note = line.startsWith("{") ? (JSON.parse(line) as RowNote) : undefined;
    return Array.isArray(note?.ids) ? note : [];
  } catch {
    // The line was being written.
    return [];
  }
}

/** Formats the record, key or row as a suffix for an error message. */
export function recordText(details: ErrorDetails | undefined): string {
  if (details === undefined) return "";
  const { path, offset, key, row } = details as { readonly [name: string]: unknown };
  if (path !== undefined) return `, at record ${recordPlace(String(path), String(offset))}`;
  return row === undefined ? `, at key ${key}` : `, at row ${row}`;
}
