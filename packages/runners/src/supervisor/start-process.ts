/** Runs one command of an engine, and keeps the errors that it prints. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { EngineEnd, EngineRun } from "../engine.js";
import { type EngineLine, parseLine } from "../engine-lines.js";

/** The number of characters kept from the program's output. */
const printedCharsMax = 16_000;
const linesMax = 20;
/** Matches log lines that report no error, and stack frames. */
const isChatter =
  /\b(?:INFO|DEBUG|WARN)\b|^WARNING: |^Using Spark's default|^packageJobJar: |^\s+at |^\s+\.\.\. \d+ more$/;
/** How long the command may take to cancel its job before it is killed. */
const stopGraceMs = 10_000;

/** Returns the last lines of an engine's output that report an error. */
export function errorLines(text: string): string {
  return text.split("\n").flatMap(errorIn).slice(-linesMax).join("\n");
}

function errorIn(line: string): string[] {
  return line === "" || isChatter.test(line) ? [] : [line.slice(0, printedCharsMax / linesMax)];
}

interface Listeners {
  /** Gets the end of all output so far, since a chunk may stop in the middle of a word. */
  readonly onPrinted?: (printed: string) => void;
  readonly onLine?: (line: EngineLine) => void;
}

export function startProcess(
  [program = "", ...args]: readonly string[],
  { onPrinted, onLine }: Listeners = {},
): EngineRun {
  // Start the command in a process group of its own, since it may be a script that starts the real one.
  const child = spawn(program, args, { detached: true, stdio: ["ignore", "pipe", "pipe"] });
  let printed = "";
  // Lines are filtered as they arrive, because the frames of one stack trace can be longer than all that is kept.
  const told: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8");
    createInterface({ input: stream }).on("line", (line) => {
      const own = parseLine(line);
      if (own === undefined) told.push(...errorIn(line));
      else onLine?.(own);
      if (told.length > linesMax) told.shift();
    });
    stream.on("data", (text: string) => {
      printed = (printed + text).slice(-printedCharsMax);
      onPrinted?.(printed);
    });
  }
  const ended = new Promise<EngineEnd>((resolve) => {
    child.once("error", (error) => resolve({ isDone: false, how: `${program}: ${error.message}` }));
    child.once("close", (code, signal) => {
      const how =
        signal === null ? `${program} ended with exit code ${code}` : `${program} was killed by ${signal}`;
      resolve({ isDone: code === 0, how: [how, ...told].join("\n") });
    });
  });
  let hasEnded = false;
  child.once("close", () => {
    hasEnded = true;
  });
  const signalAll = (signal: NodeJS.Signals): void => {
    try {
      if (!hasEnded && child.pid !== undefined) process.kill(-child.pid, signal);
    } catch {
      // The process group is gone, or the system has no process groups, so signal the child alone.
      child.kill(signal);
    }
  };
  const stop = async (): Promise<void> => {
    signalAll("SIGTERM");
    const kill = setTimeout(() => signalAll("SIGKILL"), stopGraceMs);
    await ended;
    clearTimeout(kill);
  };
  return { ended, stop };
}
