/**
 * What a process prints, as lines. It comes by pipes, and what the process says of its work by another way; so the
 * process tells how much it has printed, and whoever reads waits for that before they believe that a piece of work is over.
 */
import { StringDecoder } from "node:string_decoder";

/** A line longer than this is cut, so that a program printing without newlines cannot fill the memory. */
const printedCharsMax = 16 * 1024;

export type PrintedStream = "stdout" | "stderr";

/** Since the process began. */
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

  /** Calls `then` once so many bytes have come, and what was printed without a newline is told as a line. */
  await(bytes: PrintedBytes, then: () => void): void {
    this.#awaited = { bytes, then };
    this.#look();
  }

  /** Nothing more will come. */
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
  /** The line that has not ended. */
  #rest = "";

  constructor(take: (line: string) => void) {
    this.#take = take;
  }

  add(chunk: Buffer): void {
    this.bytes += chunk.length;
    const text = this.#rest + this.#decoder.write(chunk);
    // Its line feed may come in the next chunk.
    const whole = text.endsWith("\r") ? text.slice(0, -1) : text;
    const lines = whole.split(/\r\n|\n|\r/);
    const last = lines.pop() ?? "";
    for (const line of lines) this.#tell(line);
    this.#rest = last.slice(0, printedCharsMax + 1) + text.slice(whole.length);
  }

  /** Tells what was printed last without a newline. */
  end(): void {
    const rest = this.#rest + this.#decoder.end();
    this.#rest = "";
    if (rest !== "") this.#tell(rest.replace(/\r$/, ""));
  }

  #tell(line: string): void {
    this.#take(line.length > printedCharsMax ? `${line.slice(0, printedCharsMax)}…` : line);
  }
}
