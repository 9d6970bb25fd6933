/** Keeps the latest lines of a daemon's log, for people who cannot access its standard error. */
import type { DaemonLogEntry, DaemonLogView } from "@fanfold/protocol";

/** The number of lines that are kept. That is about as many as an operator reads at once, and typically takes 200 KB. */
const linesMax = 500;
/** The maximum length of a line. It is enough for an error with the stack traces of its causes. */
const lineCharsMax = 32_768;

/** The numeric levels of pino. */
const levels: Readonly<Record<number, DaemonLogEntry["level"]>> = { 20: "debug", 30: "info", 40: "warn" };

export class RecentLines {
  readonly #lines: string[] = [];

  /** Adds one of pino's JSON lines. */
  write(line: string): void {
    if (line.length > lineCharsMax) return;
    this.#lines.push(line);
    if (this.#lines.length > linesMax) this.#lines.shift();
  }

  view(): DaemonLogView {
    return { entries: this.#lines.map(entryOf) };
  }
}

function entryOf(line: string): DaemonLogEntry {
  const {
    level,
    time,
    msg,
    pid: _pid,
    hostname: _host,
    name: _name,
    ...fields
  } = JSON.parse(line) as {
    readonly level: number;
    readonly time: number;
    readonly msg?: string;
    readonly [field: string]: unknown;
  };
  const text = Object.keys(fields).length === 0 ? "" : JSON.stringify(fields);
  return {
    atMs: time,
    level: levels[level] ?? (level < 20 ? "debug" : "error"),
    message: msg ?? "",
    fields: text,
  };
}
