/** The log and signal handling that both daemons share. */
import { FanfoldError } from "@fanfold/job";
import type { RecentLines } from "@fanfold/monitor";
import type { Logger } from "pino";

/**
 * Creates a daemon's log on standard error. It prints readable lines on a terminal unless `isJson` is set,
 * and JSON lines otherwise. `FANFOLD_LOG` sets the level. `lines` keeps the latest lines for the web page.
 */
export async function createLog(name: string, isJson: boolean, lines: RecentLines): Promise<Logger> {
  const { levels, pino } = await import("pino");
  const level = process.env["FANFOLD_LOG"] || "info";
  const known = [...Object.values(levels.labels), "silent"];
  if (!known.includes(level)) {
    throw new FanfoldError(
      "CONFIG_INVALID",
      `FANFOLD_LOG is "${level}"; it must be one of ${known.join(", ")}.`,
    );
  }
  const shown = isJson || !process.stderr.isTTY ? (line: string): string => line : await forPeople();
  const write = (line: string): void => {
    // Write to standard error directly, because pino's own destination does not recover from a full disk.
    process.stderr.write(shown(line));
    lines.write(line);
  };
  return pino({ name, level }, { write });
}

async function forPeople(): Promise<(line: string) => string> {
  const { prettyFactory } = await import("pino-pretty");
  return prettyFactory({ ignore: "pid,hostname", translateTime: "SYS:HH:MM:ss" });
}

/** Resolves at SIGTERM or SIGINT. A second signal ends the process at once. */
export function untilSignalled(): Promise<"SIGTERM" | "SIGINT"> {
  return new Promise((resolve) => {
    for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => resolve(signal));
  });
}
