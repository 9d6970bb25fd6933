/**
 * Splits a process's standard output and standard error into lines. Output arrives over pipes and task
 * results over a separate link, so the two can overtake each other. The process therefore reports how many
 * bytes it has printed, and the reader waits for them before it treats a task as finished.
 */
import { StringDecoder } from "node:string_decoder";

/** A line longer than this is cut, so that a program printing without newlines cannot fill the memory. */
const printedCharsMax = 16 * 1024;

export type PrintedStream = "stdout" | "stderr";

/** The bytes printed to each stream since the process started. */
export type PrintedBytes = Readonly<Record<PrintedStream, number>>;

export class PrintedLines {
  readonly #streams: Readonly<Record<PrintedStream, StreamLines>>;
  #awaited: { readonly bytes: PrintedBytes; readonly then: () => void } | undefined;

  constructor(take: (stream: PrintedStream, line: string) => void) {
    this.#streams = {
      stdout: new StreamLines((line) => take("stdout", line)),
      stderr: new StreamLines((line) => take("stderr", line)),
    };
  }

  add(stream: PrintedStream, chunk: Buffer): void {
    this.#streams[stream].add(chunk);
    this.#look();
  }

  /** Calls `then` once this many bytes have arrived. An unterminated last line is delivered first. */
  await(bytes: PrintedBytes, then: () => void): void {
    this.#awaited = { bytes, then };
    this.#look();
  }

  /** Call it when both streams have ended. It delivers unterminated lines and ends any wait. */
  end(): void {
    this.#finish();
  }

  #look(): void {
    if (this.#awaited === undefined) return;
    const { stdout, stderr } = this.#awaited.bytes;
    if (this.#streams.stdout.bytes >= stdout && this.#streams.stderr.bytes >= stderr) this.#finish();
  }

  #finish(): void {
    this.#streams.stdout.end();
    this.#streams.stderr.end();
    const awaited = this.#awaited;
    this.#awaited = undefined;
    awaited?.then();
  }
}

class StreamLines {
  bytes = 0;
  readonly #take: (line: string) => void;
  readonly #decoder = new StringDecoder("utf8");
  /** The incomplete last line. */
  #rest = "";

  constructor(take: (line: string) => void) {
    this.#take = take;
  }

  add(chunk: Buffer): void {
    this.bytes += chunk.length;
    const text = this.#rest + this.#decoder.write(chunk);
    // Hold back a final carriage return, because its line feed may arrive in the next chunk.
    const whole = text.endsWith("\r") ? text.slice(0, -1) : text;
    const lines = whole.split(/\r\n|\n|\r/);
    const last = lines.pop() ?? "";
    for (const line of lines) this.#tell(line);
    this.#rest = last.slice(0, printedCharsMax + 1) + text.slice(whole.length);
  }

  /** Delivers the last line if it has no newline. */
  end(): void {
    const rest = this.#rest + this.#decoder.end();
    this.#rest = "";
    if (rest !== "") this.#tell(rest.replace(/\r$/, ""));
  }

  #tell(line: string): void {
    this.#take(line.length > printedCharsMax ? `${line.slice(0, printedCharsMax)}…` : line);
  }
}
